package io.holdfast.api;

import io.holdfast.web.ApiAnswers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends the examples of one file in order, and stores the responses of named examples. */
public final class ExampleClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(75);
    private static final Pattern REFERENCE = Pattern.compile("\\{\\{\\s*([^{}]+?)\\s*}}");
    private static final Pattern COMPARISON = Pattern.compile("(\\S+) (==|!=) (\\d+)");

    private final HttpClient following =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();
    private final HttpClient plain =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NEVER).build();
    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, Answer> named = new HashMap<>();
    private final HttpFile file;
    private String key = "";
    private @Nullable ApiAnswers contract;
    private @Nullable Breaks breaks;

    /** Creates a client for a file's examples; the given variables override those that the file declares. */
    public ExampleClient(HttpFile file, Map<String, String> given) {
        this.file = file;
        variables.putAll(given);
        file.variables().forEach((name, value) -> variables.put(name, substitute(given.getOrDefault(name, value))));
    }

    /** Authenticates subsequent requests with this key. */
    public ExampleClient with(String token) {
        key = token;
        return this;
    }

    /** Validates subsequent responses against the OpenAPI document. */
    ExampleClient under(ApiAnswers promised) {
        contract = promised;
        return this;
    }

    /** Requires that exactly the listed expectations fail from now on. */
    ExampleClient permitting(Breaks listed) {
        breaks = listed;
        return this;
    }

    /** Sends an example unless it is disabled, and returns its failures. */
    public List<String> run(HttpExample example) throws IOException, InterruptedException {
        var wrong = new ArrayList<String>();
        var failed = new ArrayList<Expectation>();
        var details = new ArrayList<String>();
        try {
            if (!isDisabled(example)) {
                var answer = send(example);
                for (var expectation : example.expectations()) {
                    expectation.violatedBy(answer, this::substitute).ifPresent(violation -> {
                        failed.add(expectation);
                        details.add(violation);
                    });
                }
                wrong.addAll(contractViolations(example, answer));
                details.add("the answer was %d %s"
                        .formatted(answer.status(), answer.response().body()));
            }
        } catch (NoSuchElementException missing) {
            // An earlier response lacks a value that this example uses.
            failed.addAll(example.expectations());
            details.add(missing.getMessage());
        }
        if (breaks != null) {
            wrong.addAll(breaks.mismatches(
                    file.breakPrefix(example),
                    failed.stream().map(Expectation::text).toList()));
        }
        if (!wrong.isEmpty() || (breaks == null && !failed.isEmpty())) {
            wrong.addAll(details);
        }
        return wrong;
    }

    private boolean isDisabled(HttpExample example) {
        if (example.disabled().isEmpty()) {
            return false;
        }
        var comparison = COMPARISON.matcher(example.disabled());
        if (!comparison.matches()) {
            throw new IllegalArgumentException("@disabled must compare a value with a number: " + example.disabled());
        }
        return valueOf(comparison.group(1)).equals(comparison.group(3))
                == comparison.group(2).equals("==");
    }

    private Answer send(HttpExample example) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(substitute(example.url())))
                .timeout(TIMEOUT)
                .method(example.method(), BodyPublishers.ofString(substitute(example.body())));
        example.headers().forEach((name, value) -> request.header(name, substitute(value)));
        if (!key.isEmpty()) {
            request.header("Authorization", "Bearer " + key);
        }
        var client = example.followsRedirects() ? following : plain;
        var answer = Answer.of(client.send(request.build(), BodyHandlers.ofString()));
        if (!example.name().isEmpty()) {
            named.put(example.name(), answer);
        }
        return answer;
    }

    private List<String> contractViolations(HttpExample example, Answer answer) {
        var response = answer.response();
        return contract == null
                ? List.of()
                : contract.violations(
                        example.method(),
                        response.uri().getRawPath(),
                        answer.status(),
                        response.headers().map(),
                        response.body());
    }

    private String substitute(String text) {
        return REFERENCE.matcher(text).replaceAll(found -> Matcher.quoteReplacement(valueOf(found.group(1))));
    }

    private String valueOf(String reference) {
        if (reference.equals("$uuid")) {
            return UUID.randomUUID().toString();
        }
        if (reference.equals("$timestamp")) {
            return Long.toString(System.currentTimeMillis());
        }
        int dot = reference.indexOf('.');
        if (dot < 0 && variables.containsKey(reference)) {
            return variables.get(reference);
        }
        if (dot > 0 && named.containsKey(reference.substring(0, dot))) {
            String path = reference.substring(dot + 1).replaceFirst("^response\\.body\\.", "");
            return named.get(reference.substring(0, dot))
                    .text(path)
                    .orElseThrow(() -> new NoSuchElementException("{{" + reference + "}} is not in the response"));
        }
        throw new NoSuchElementException("{{" + reference + "}} is undefined");
    }

    @Override
    public void close() {
        following.close();
        plain.close();
    }
}
