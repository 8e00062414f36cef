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
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Sends the examples of one file in order, and stores the responses of named examples. */
public final class ExampleClient implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(75);
    private static final Pattern REFERENCE = Pattern.compile("\\{\\{\\s*([^{}]+?)\\s*}}");

    private final HttpClient following =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NORMAL).build();
    private final HttpClient plain =
            HttpClient.newBuilder().followRedirects(HttpClient.Redirect.NEVER).build();
    private final Map<String, String> variables = new HashMap<>();
    private final Map<String, Answer> named = new HashMap<>();
    private String key = "";
    private @Nullable ApiAnswers contract;

    /** Creates a client for a file's examples; the given variables override those that the file declares. */
    public ExampleClient(HttpFile file, Map<String, String> given) {
        variables.putAll(given);
        file.variables().forEach((name, value) -> variables.put(name, substitute(given.getOrDefault(name, value))));
    }

    /** Authenticates subsequent requests with this key. */
    public ExampleClient with(String token) {
        key = token;
        return this;
    }

    /** Validates subsequent responses against the OpenAPI document, if one is given. */
    ExampleClient under(@Nullable ApiAnswers promised) {
        contract = promised;
        return this;
    }

    /** Sends an example, and returns its failed expectations. */
    public List<String> run(HttpExample example) throws IOException, InterruptedException {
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
        var wrong = new ArrayList<String>();
        for (var expectation : example.expectations()) {
            expectation.violatedBy(answer, this::substitute).ifPresent(wrong::add);
        }
        if (contract != null) {
            var response = answer.response();
            wrong.addAll(contract.violations(
                    example.method(),
                    response.uri().getRawPath(),
                    answer.status(),
                    response.headers().map(),
                    response.body()));
        }
        if (!wrong.isEmpty()) {
            wrong.add("the answer was %d %s"
                    .formatted(answer.status(), answer.response().body()));
        }
        return wrong;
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
                    .orElseThrow(() -> new IllegalArgumentException("{{" + reference + "}} is not in the response"));
        }
        throw new IllegalArgumentException("{{" + reference + "}} is undefined");
    }

    @Override
    public void close() {
        following.close();
        plain.close();
    }
}
