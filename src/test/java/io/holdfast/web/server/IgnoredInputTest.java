package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Api;
import io.holdfast.web.ApiAnswers;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.JsonNode;

/** Every operation refuses headers and bodies that the API document does not declare for it. */
@EdgeTest
class IgnoredInputTest {

    private static final Map<String, String> HEADERS = Map.of(
            "If-Match",
            "\"1\"",
            "If-None-Match",
            "*",
            "If-Fence",
            "lock=a;token=1",
            "Cache-Tag",
            "a",
            "Fill-Lease",
            "1.1.1",
            "Holdfast-Delay",
            "1h",
            "Holdfast-Group",
            "a",
            "Holdfast-Dely",
            "1h",
            "If-Unmodified-Since",
            "Tue, 01 Dec 2026 08:00:00 GMT");

    private record Documented(String id, String method, String path, Set<String> headers, boolean hasBody) {}

    private final InMemoryCoordinationGroup consensus;
    private final Http http;
    private final List<Documented> operations = new ArrayList<>();

    IgnoredInputTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        this.consensus = consensus;
        http = new Http(port);
        var document = http.get("/v3/api-docs").json();
        document.path("paths")
                .properties()
                .forEach(path -> path.getValue()
                        .properties()
                        .forEach(method -> operations.add(
                                documented(document, path.getKey(), method.getKey(), method.getValue()))));
    }

    private static Documented documented(JsonNode document, String path, String method, JsonNode operation) {
        var headers = ApiAnswers.parameters(document, operation).stream()
                .filter(parameter -> parameter.path("in").asString().equals("header"))
                .map(parameter -> parameter.path("name").asString())
                .collect(Collectors.toSet());
        return new Documented(
                operation.path("operationId").asString(),
                method.toUpperCase(Locale.ROOT),
                path.replaceAll("\\{[a-z]+}", "1"),
                headers,
                operation.has("requestBody"));
    }

    @BeforeEach
    void lead() {
        consensus.lead();
    }

    private Stream<DynamicTest> forEachOperation(Consumer<Documented> check) {
        assertThat(operations).hasSizeGreaterThanOrEqualTo(99);
        return operations.stream()
                .map(operation -> DynamicTest.dynamicTest(operation.id(), () -> check.accept(operation)));
    }

    @TestFactory
    Stream<DynamicTest> aHeaderIsRefusedUnlessItIsDocumented() {
        return forEachOperation(operation -> HEADERS.forEach((name, value) -> {
            boolean isTaken = operation.headers().contains(name)
                    || (operation.method().equals("GET") && name.equals("If-None-Match"));
            var answer = send(operation, "", name, value);

            assertThat(answer.status() == 400
                            && answer.detail()
                                    .toLowerCase(Locale.ROOT)
                                    .startsWith("this operation would ignore the header \""
                                            + name.toLowerCase(Locale.ROOT)))
                    .as("%s is refused: %s", name, answer.text())
                    .isEqualTo(!isTaken);
        }));
    }

    @TestFactory
    Stream<DynamicTest> aBodyIsRefusedUnlessItIsDocumented() {
        return forEachOperation(operation -> {
            if (!operation.hasBody()) {
                assertThat(send(operation, "{\"tags\":[\"x\"]}").detail())
                        .startsWith("there is no field \"tags\" here");
                assertThat(send(operation, "tags=x").detail()).startsWith("this operation takes no body");
            }
        });
    }

    @TestFactory
    Stream<DynamicTest> headersAddedByClientsAndProxiesAreAccepted() {
        return forEachOperation(operation -> assertThat(send(
                                operation,
                                " { }\n",
                                "Cache-Control",
                                "max-age=0, no-cache",
                                "Expires",
                                "0",
                                "Holdfast-Routing",
                                "Forward",
                                "X-Forwarded-For",
                                "10.0.0.1",
                                "X-Forwarded-Prefix",
                                "/a/")
                        .text())
                .doesNotContain("would ignore", "takes no body"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST  | /queues/q/messages | Holdfast-Dely | 1h | {} | did you mean Holdfast-Delay?",
                "POST  | /locks/a/acquire | Holdfast-Routing | forwrad | {} | must be one of redirect, forward",
                "POST  | /caches/c/entries/batch-put | Cache-Control | max-age=60 | {} | would ignore the header",
                "PATCH | /caches/c/entries/k | Expires | Thu, 31 Jan 2999 08:00:00 GMT | {} | would ignore the header",
                "GET   | /locks | X-Forwarded-Prefix | //other.example | {} | must be a path",
                "POST  | /caches/c/tags/x/purge | Accept | */* | '{\"mode\":\"soft\"}' | it is a query parameter: ?mode=",
                "PUT   | /queues/q | Accept | */* | '{\"visibilty\":\"1s\"}' | did you mean visibility?",
                "PUT   | /queues/q | Accept | */* | '{\"onFailure\":1}' | skip or bury-group",
                "GET   | /locks?prefx=a | Accept | */* | {} | did you mean prefix?"
            })
    void refusalNamesTheRemedy(String method, String path, String header, String value, String body, String remedy) {
        var answer = send(new Documented("", method, Api.V1 + path, Set.of(), false), body, header, value);

        assertThat(answer.status()).as(answer.text()).isEqualTo(400);
        assertThat(answer.detail()).contains(remedy);
    }

    /** Local copies of cache entries are served before the framework looks up the operation. */
    @Test
    void refusalChangesNothingAndAppliesToCacheHits() {
        var cache = "/api/v1/caches/" + UUID.randomUUID();
        http.put(cache, "{}");
        http.put(cache + "/entries/k", "1");

        assertThat(http.post(cache + "/clear", "{\"tags\":[\"x\"]}").status()).isEqualTo(400);

        for (int i = 0; i < 3; i++) {
            assertThat(http.get(cache + "/entries/k").status()).isEqualTo(200);
            assertThat(http.get(cache + "/entries/k", "If-Match", "\"0\"").status())
                    .isEqualTo(400);
        }
    }

    private Http.Answer send(Documented operation, String body, String... headers) {
        return http.send(http.request(operation.path(), headers)
                .header("Content-Type", "application/json")
                .method(operation.method(), BodyPublishers.ofString(body)));
    }
}
