package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Api;
import io.holdfast.web.ApiAnswers;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** All operations of the application reject unknown query parameters. */
@EdgeTest
class QueryParameterCheckTest {

    private record Operation(String method, String path) {}

    private final InMemoryCoordinationGroup consensus;
    private final Http http;
    private final List<Operation> operations;

    QueryParameterCheckTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired @Qualifier("requestMappingHandlerMapping") RequestMappingHandlerMapping mapping,
            @LocalServerPort int port) {
        this.consensus = consensus;
        http = new Http(port);
        operations = mapping.getHandlerMethods().keySet().stream()
                .flatMap(info -> info.getPatternValues().stream()
                        .filter(path -> path.startsWith(Api.V1))
                        .flatMap(path -> info.getMethodsCondition().getMethods().stream()
                                .map(method -> new Operation(method.name(), path.replaceAll("\\{[a-z]+}", "1")))))
                .toList();
    }

    @BeforeEach
    void lead() {
        consensus.lead();
    }

    @TestFactory
    Stream<DynamicTest> everyOperationRefusesUnknownParameters() {
        assertThat(operations).hasSizeGreaterThanOrEqualTo(99);
        return operations.stream()
                .map(operation -> DynamicTest.dynamicTest(operation.method() + " " + operation.path(), () -> {
                    var answer = send(operation, "?misspelt=1");
                    assertThat(answer.status()).as(answer.text()).isEqualTo(400);
                    assertThat(answer.code()).isEqualTo("bad-request");
                    assertThat(answer.detail()).startsWith("there is no query parameter \"misspelt\" here; ");
                }));
    }

    @TestFactory
    Stream<DynamicTest> documentedParametersAreAccepted() {
        var document = http.get("/v3/api-docs").json();
        return document.path("paths")
                .propertyStream()
                .flatMap(path -> path.getValue()
                        .propertyStream()
                        .flatMap(method -> ApiAnswers.parameters(document, method.getValue()).stream()
                                .filter(parameter ->
                                        parameter.path("in").asString("").equals("query"))
                                .map(parameter -> parameter.path("name").asString(""))
                                .map(name -> DynamicTest.dynamicTest(
                                        method.getKey() + " " + path.getKey() + " " + name, () -> {
                                            var operation = new Operation(
                                                    method.getKey().toUpperCase(java.util.Locale.ROOT),
                                                    path.getKey().replaceAll("\\{[a-z]+}", "1"));
                                            assertThat(send(operation, "?" + name + "=1")
                                                            .text())
                                                    .doesNotContain("no query parameter");
                                        }))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "POST | /queues/q/purge?states=dead           | it is a member of the JSON body: {\"states\": ...}",
                "POST | /queues/q/redrive?group=a             | it is a member of the JSON body: {\"group\": ...}",
                "POST | /queues/q/pause?for=1s                | it is a member of the JSON body: {\"for\": ...}",
                "POST | /caches/c/entries/x/increment?by=5    | it is a member of the JSON body: {\"by\": ...}",
                "POST | /locks/x/acquire?ttl=10m              | it is a member of the JSON body: {\"ttl\": ...}",
                "POST | /locks/acquire-all?ttl=10m            | it is a member of the JSON body: {\"ttl\": ...}",
                "PUT  | /caches/c/entries/x?tll=5s            | this operation takes absent",
                "POST | /queues/q/messages?dely=1h            | this operation takes attribute.NAME, deduplicationId, delay, deliverAt, group, priority, ttl",
                "GET  | /locks?Prefix=a                       | this operation takes contended, cursor, heldLongerThan, limit, owner, prefix, session",
                "GET  | /me?verbose                           | this operation takes none",
                "GET  | /locks?prefix=a&prefix=b              | the query has \"prefix\" more than once",
            })
    void refusalNamesTheRemedy(String method, String path, String remedy) {
        var answer = send(new Operation(method, Api.V1 + path), "");

        assertThat(answer.status()).as(answer.text()).isEqualTo(400);
        assertThat(answer.detail()).contains(remedy);
    }

    @Test
    void parametersWithoutEffectAreAccepted() {
        assertThat(http.get("/api/v1/locks?_=1766397600123&limit=5&limit=5").status())
                .isEqualTo(200);
    }

    /** Local copies of cache entries are served before the framework looks up the operation. */
    @Test
    void cacheHitDoesNotBypassTheCheck() {
        assertThat(http.put("/api/v1/caches/strict", "{}").status()).isIn(200, 201);
        assertThat(http.put("/api/v1/caches/strict/entries/x", "1").status()).isIn(201, 204);
        for (int i = 0; i < 3; i++) {
            assertThat(http.get("/api/v1/caches/strict/entries/x").status()).isEqualTo(200);
            assertThat(http.get("/api/v1/caches/strict/entries/x?tll=5s").status())
                    .isEqualTo(400);
        }
    }

    private Http.Answer send(Operation operation, String query) {
        return http.send(http.request(operation.path() + query, "Content-Type", "application/json")
                .method(
                        operation.method(),
                        operation.method().equals("GET") ? BodyPublishers.noBody() : BodyPublishers.ofString("{}")));
    }
}
