package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * Runs the numbered examples of the OpenAPI document in order. Generated values, such as sessions and tokens, are taken from
 * the responses and replace those in later examples.
 */
public final class ApiStory {

    private record Step(
            String method, String path, List<JsonNode> parameters, JsonNode request, int status, JsonNode answer) {}

    private static final Pattern QUOTED = Pattern.compile("\"([0-9A-Za-z_-]+)\"");

    /** Examples that list resources which this application does not have. */
    private static final Set<String> NOTHING_HERE = Set.of("step-001", "step-014", "step-110");

    private static final int POLLS_MAX = 100;
    private static final long POLL_MILLIS = 100;

    private final Http http;
    private final Map<String, String> real = new LinkedHashMap<>();

    public ApiStory(int port) {
        http = new Http(port);
    }

    /**
     * Sends every example, and checks the response against the example and the schema.
     *
     * @param pause the time between a request that waits and the poll of its ticket
     */
    public void follow(Duration pause) throws InterruptedException {
        var document = http.get("/v3/api-docs").json();
        var contract = new ApiAnswers(document);
        var story = story(document);
        assertThat(story.keySet())
                .as("steps are numbered without a gap")
                .containsExactlyElementsOf(IntStream.rangeClosed(1, story.size())
                        .mapToObj("step-%03d"::formatted)
                        .toList())
                .hasSizeGreaterThan(100);
        var undeclared = new ArrayList<String>();
        for (var one : story.entrySet()) {
            var name = one.getKey();
            var step = one.getValue();
            if (step.path().contains("{ticket}")) {
                Thread.sleep(pause);
            }
            var answer = settled(step);

            assertThat(answer.status()).as("%s: %s", name, answer.text()).isEqualTo(step.status());
            compare(name, step.answer(), answer.json());
            contract.violations(
                            step.method(),
                            path(step),
                            answer.status(),
                            answer.headers().map(),
                            answer.text())
                    .forEach(violation -> undeclared.add(name + ": " + violation));
        }
        assertThat(undeclared).isEmpty();
    }

    /** Repeats a read until it matches the example: earlier steps may still take effect in the background. */
    private Http.Answer settled(Step step) throws InterruptedException {
        var answer = send(step);
        for (int looks = 1; looks < POLLS_MAX && isRead(step) && answer.status() != step.status(); looks++) {
            Thread.sleep(POLL_MILLIS);
            answer = send(step);
        }
        return answer;
    }

    private static boolean isRead(Step step) {
        return step.method().equals("get");
    }

    private Http.Answer send(Step step) {
        var request = http.request(path(step))
                .method(
                        step.method().toUpperCase(Locale.ROOT),
                        step.request().isMissingNode()
                                ? BodyPublishers.noBody()
                                : BodyPublishers.ofString(put(step.request().toString())));
        return http.send(request.header("Content-Type", "application/json"));
    }

    private String path(Step step) {
        var path = step.path();
        var query = new StringBuilder();
        for (var parameter : step.parameters()) {
            var example = parameter.path("example").asString(null);
            if (example == null) {
                continue;
            }
            var name = parameter.path("name").asString();
            if (parameter.path("in").asString().equals("path")) {
                path = path.replace("{" + name + "}", put(example));
            } else {
                query.append(query.isEmpty() ? '?' : '&')
                        .append(name)
                        .append('=')
                        .append(put(example));
            }
        }
        return path + query;
    }

    /** Replaces the generated values in the examples with those that the node actually returned. */
    private String put(String text) {
        if (real.containsKey(text)) {
            return real.get(text);
        }
        return QUOTED.matcher(text)
                .replaceAll(quoted ->
                        Matcher.quoteReplacement('"' + real.getOrDefault(quoted.group(1), quoted.group(1)) + '"'));
    }

    /**
     * The response must have the fields of the example, and equal values unless they are generated. Further fields must be
     * declared.
     */
    private void compare(String name, JsonNode example, JsonNode actual) {
        if (example.isObject()) {
            var fields = new TreeSet<>(actual.propertyNames());
            assertThat(fields).as(name).containsAll(example.propertyNames());
            example.propertyStream().forEach(field -> {
                learn(field.getKey(), field.getValue(), actual.get(field.getKey()));
                compare(name, field.getValue(), actual.get(field.getKey()));
            });
        } else if (example.isArray() && !NOTHING_HERE.contains(name)) {
            assertThat(actual.size()).as(name).isGreaterThanOrEqualTo(example.size());
            if (!example.isEmpty()) {
                compare(name, example.get(0), actual.get(0));
            }
        } else {
            assertThat(actual.getNodeType()).as(name).isEqualTo(example.getNodeType());
        }
    }

    private void learn(String field, JsonNode example, JsonNode actual) {
        switch (field) {
            case "session", "token", "term", "ticket", "id", "receipt", "key" ->
                real.putIfAbsent(example.asString(), actual.asString());
            case "state", "code", "mode" -> assertThat(actual).isEqualTo(example);
            default -> {
                // compared by format only
            }
        }
    }

    private static Map<String, Step> story(JsonNode document) {
        var story = new TreeMap<String, Step>();
        document.path("paths")
                .propertyStream()
                .forEach(path -> path.getValue().propertyStream().forEach(method -> {
                    var operation = method.getValue();
                    var parameters = ApiAnswers.parameters(document, operation);
                    operation
                            .path("responses")
                            .propertyStream()
                            .forEach(response -> response.getValue()
                                    .path("content")
                                    .forEach(content -> content.path("examples")
                                            .propertyStream()
                                            .filter(example -> example.getKey().startsWith("step-"))
                                            .forEach(example -> story.put(
                                                    example.getKey(),
                                                    new Step(
                                                            method.getKey(),
                                                            path.getKey(),
                                                            parameters,
                                                            operation.at(
                                                                    "/requestBody/content/application~1json/examples/"
                                                                            + example.getKey() + "/value"),
                                                            Integer.parseInt(response.getKey()),
                                                            example.getValue().path("value"))))));
                }));
        return story;
    }
}
