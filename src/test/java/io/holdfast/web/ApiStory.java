package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.web.util.UriComponentsBuilder;
import tools.jackson.databind.JsonNode;

/**
 * Runs the numbered examples of the OpenAPI document in order, with the values that Swagger UI prefills. Generated
 * values, such as sessions and tokens, are taken from the responses and replace those in later examples.
 */
public final class ApiStory {

    /** @param name the key of the example, in the request as well as in the response */
    private record Step(String name, String method, String path, JsonNode operation, int status, JsonNode example) {

        /** Swagger UI preselects the first media type. */
        Optional<Map.Entry<String, JsonNode>> requestType() {
            return operation.at("/requestBody/content").propertyStream().findFirst();
        }
    }

    private static final Pattern QUOTED = Pattern.compile("\"([0-9A-Za-z_-]+)\"");

    /** A query parameter that the title of a step asks the reader to enter. */
    private static final Pattern ENTERED = Pattern.compile("`(\\w+)=([^`]+)`");

    /** Operations whose values depend on the installation or its load, and are checked only by their schema. */
    private static final Set<String> VARYING = Set.of(
            "getCaller",
            "getCluster",
            "getClusterCapacity",
            "getClusterDiagnosis",
            "getClusterHistory",
            "getClusterLoad",
            "getPlacement",
            "verifyCluster",
            "getQueueHistory",
            "getCacheHistory",
            "listSessions",
            "listCacheNodes",
            "listCacheClients");

    private static final int POLLS_MAX = 100;
    private static final long POLL_MILLIS = 100;

    private final Http http;
    private final JsonNode document;
    private final Map<String, String> real = new LinkedHashMap<>();

    public ApiStory(int port) {
        http = new Http(port);
        document = http.get("/v3/api-docs").json();
    }

    /**
     * Sends every example, and checks the response against the example and the schema.
     *
     * @param pause the time between a request that waits and the poll of its ticket
     */
    public void follow(Duration pause) {
        var story = story();
        assertThat(story.keySet())
                .as("steps are numbered without a gap")
                .containsExactlyElementsOf(IntStream.rangeClosed(1, story.size())
                        .mapToObj("step-%03d"::formatted)
                        .toList())
                .hasSizeGreaterThan(100);
        assertAll(story.values().stream().map(step -> () -> check(step, pause)));
    }

    private void check(Step step, Duration pause) throws InterruptedException {
        if (step.path().contains("{ticket}")) {
            Thread.sleep(pause);
        }
        var answer = settled(step);
        var name = step.example().path("summary").asString() + ": " + answer.text();
        assertThat(answer.status()).as(name).isEqualTo(step.status());
        var expected = step.example().path("value");
        if (VARYING.contains(step.operation().path("operationId").asString())) {
            assertThat(answer.json().propertyNames()).as(name).containsAll(expected.propertyNames());
        } else {
            compare(name, expected, answer.json());
        }
        var violations = new ApiAnswers(document)
                .violations(
                        step.method(),
                        path(step),
                        answer.status(),
                        answer.headers().map(),
                        answer.text());
        assertThat(violations).as(name).isEmpty();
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
        var request = http.request(path(step));
        var body = BodyPublishers.noBody();
        if (step.requestType().isPresent()) {
            var type = step.requestType().orElseThrow();
            var example = type.getValue().path("examples").path(step.name()).path("value");
            assertThat(example.isMissingNode())
                    .withFailMessage("%s has no request of the type %s", step.name(), type.getKey())
                    .isFalse();
            request.header("Content-Type", type.getKey());
            body = BodyPublishers.ofString(put(example.toString()));
        }
        prefilled(step, "header").forEach(request::header);
        return http.send(request.method(step.method().toUpperCase(Locale.ROOT), body));
    }

    private String path(Step step) {
        var query = prefilled(step, "query");
        ENTERED.matcher(step.example().path("summary").asString())
                .results()
                .forEach(entered -> query.put(entered.group(1), put(entered.group(2))));
        var uri = UriComponentsBuilder.fromPath(step.path());
        query.forEach(uri::queryParam);
        return uri.build(prefilled(step, "path")).toString();
    }

    /** The parameters in this part of the request that have an example or a default. */
    private Map<String, String> prefilled(Step step, String location) {
        var values = new LinkedHashMap<String, String>();
        for (var parameter : ApiAnswers.parameters(document, step.operation())) {
            var value = parameter.has("example") ? parameter.path("example") : parameter.at("/schema/default");
            if (parameter.path("in").asString().equals(location)
                    && !value.asString("").isEmpty()) {
                values.put(parameter.path("name").asString(), put(value.asString()));
            }
        }
        return values;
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
        } else if (example.isArray()) {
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
            case "state", "code", "mode" -> {
                boolean isDigest = example.asString().matches("\\p{XDigit}{32}");
                if (!isDigest) {
                    assertThat(actual).isEqualTo(example);
                }
            }
            default -> {
                // compared by format only
            }
        }
    }

    private Map<String, Step> story() {
        var story = new TreeMap<String, Step>();
        for (var path : document.path("paths").properties()) {
            for (var method : path.getValue().properties()) {
                addSteps(story, method.getKey(), path.getKey(), method.getValue());
            }
        }
        return story;
    }

    private static void addSteps(Map<String, Step> story, String method, String path, JsonNode operation) {
        for (var response : operation.path("responses").properties()) {
            int status = Integer.parseInt(response.getKey());
            for (var content : response.getValue().path("content")) {
                content.path("examples").forEachEntry((name, example) -> {
                    if (name.startsWith("step-")) {
                        story.put(name, new Step(name, method, path, operation, status, example));
                    }
                });
            }
        }
    }
}
