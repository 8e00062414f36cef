package io.holdfast.web.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.Api;
import io.holdfast.web.ApiAnswers;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springdoc.core.service.OpenAPIService;
import org.springdoc.webmvc.api.OpenApiResource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.mock.web.MockHttpServletRequest;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The OpenAPI document is complete and equal to the one that is checked in. {@code -Dholdfast.update=true} writes it again. */
@EdgeTest
class OpenApiCustomizationTest {

    private static final Path CHECKED_IN = Path.of("docs/openapi.json");

    private record Operation(String method, String path, JsonNode node) {

        String id() {
            return node.path("operationId").asString("");
        }
    }

    private final Http http;
    private final JsonNode document;

    OpenApiCustomizationTest(@LocalServerPort int port, @Autowired OpenApiResource springdoc) throws IOException {
        http = new Http(port);
        var request = new MockHttpServletRequest("GET", "/v3/api-docs");
        document = JsonMapper.shared().readTree(springdoc.openapiJson(request, "/v3/api-docs", Locale.getDefault()));
    }

    @Test
    void checkedInDocumentMatchesTheGeneratedDocument() throws IOException {
        var generated = ReadableJson.of(document);
        if (Boolean.getBoolean("holdfast.update")) {
            Files.createDirectories(CHECKED_IN.getParent());
            Files.writeString(CHECKED_IN, generated);
        }

        assertThat(CHECKED_IN)
                .content()
                .as("write it anew with -Dholdfast.update=true")
                .isEqualTo(generated);
    }

    @Test
    void checkedInDocumentIsServed() throws IOException {
        assertThat(http.get("/v3/api-docs").text())
                .isEqualTo(Files.readString(CHECKED_IN).replaceAll("\n *", ""));
    }

    @TestFactory
    Stream<DynamicTest> everyOperationIsDescribed() {
        return operations().stream().map(operation -> DynamicTest.dynamicTest(operation.id(), () -> check(operation)));
    }

    @Test
    void operationIdsAreUnique() {
        var ids = operations().stream().map(Operation::id).toList();

        assertThat(ids).hasSize(139).doesNotHaveDuplicates().allMatch(id -> id.matches("[a-z][A-Za-z]+"));
    }

    @Test
    void everyOperationHasAFileAndEveryFileAnOperation() throws IOException {
        try (var files = Files.list(Path.of("src/main/resources/openapi"))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .containsExactlyInAnyOrderElementsOf(operations().stream()
                            .map(operation -> operation.id() + ".json")
                            .toList());
        }
    }

    @Test
    void problemCodesAreConsistentAcrossOperations() {
        var titles = new HashSet<String>();
        var codes = new HashSet<String>();
        for (var operation : operations()) {
            operation
                    .node()
                    .path("responses")
                    .forEach(response -> resolve(response)
                            .at("/content/application~1problem+json/examples")
                            .propertyStream()
                            .filter(example -> !example.getKey().startsWith("step-"))
                            .forEach(example -> {
                                var problem = resolve(example.getValue()).path("value");
                                codes.add(example.getKey());
                                titles.add(example.getKey()
                                        + problem.path("title").asString()
                                        + problem.path("status").asInt());
                            }));
        }

        assertThat(codes).contains("not-leader", "lock-held", "session-gone", "outcome-unknown");
        assertThat(titles).hasSameSizeAs(codes);
    }

    @Test
    void documentIsNotGeneratedAgainForAnotherLanguage(@Autowired OpenAPIService generator) {
        assertThat(http.get("/v3/api-docs.yaml", "Accept-Language", "eo").status())
                .isEqualTo(200);

        assertThat(Stream.of(Locale.getDefault(), Locale.of("eo")))
                .filteredOn(locale -> generator.getCachedOpenAPI(locale) != null)
                .containsExactly(Locale.getDefault());
    }

    @Test
    void documentIsCompressedIfTheClientAcceptsGzip() {
        var small = http.get("/v3/api-docs", "Accept-Encoding", "deflate, gzip;q=0.8");

        assertThat(small.header("Content-Encoding")).isEqualTo("gzip");
        assertThat(Integer.parseInt(small.header("Content-Length"))).isLessThan(84_000);
        assertThat(http.get("/v3/api-docs", "Accept-Encoding", "gzip;q=0").header("Content-Encoding"))
                .isNull();
        assertThat(document.toString()).hasSizeLessThan(620_000);
    }

    @Test
    void everyReferenceResolves() {
        var references = document.findValuesAsString("$ref");

        assertThat(references)
                .hasSizeGreaterThan(500)
                .allMatch(reference -> !document.at(reference.substring(1)).isMissingNode());
    }

    @Test
    void responsesOfAnOperationShareOneSchema() {
        for (var operation : operations()) {
            var schemas = new HashSet<String>();
            operation.node().path("responses").properties().stream()
                    .filter(response -> response.getKey().startsWith("2"))
                    .map(response -> response.getValue().at("/content/application~1json/schema/$ref"))
                    .filter(JsonNode::isString)
                    .forEach(schema -> schemas.add(schema.asString()));

            assertThat(schemas).as(operation.id()).hasSizeLessThanOrEqualTo(1);
        }
    }

    @Test
    void startPageLinksToSwaggerUi() {
        assertThat(http.get("/").json().at("/links/explore").asString()).isEqualTo("/swagger-ui.html");
    }

    @Test
    void swaggerUiAsksForForwarding() {
        assertThat(http.get("/swagger-ui.html").header("Location")).isEqualTo("/swagger-ui/index.html");
        assertThat(http.get("/swagger-ui/index.html").status()).isEqualTo(200);
        assertThat(http.get("/swagger-ui/swagger-initializer.js").text())
                .contains("request.headers['Holdfast-Routing'] ??= 'forward'")
                .doesNotContain("petstore");
    }

    private void check(Operation operation) {
        var node = operation.node();
        assertThat(node.path("summary").asString("")).isNotBlank();
        assertThat(node.path("description").asString("")).isNotBlank();
        assertThat(node.path("tags").size()).isEqualTo(1);
        node.path("parameters")
                .forEach(parameter -> assertThat(
                                resolve(parameter).path("description").asString(""))
                        .as(parameter.path("name").asString())
                        .isNotBlank());
        if (node.has("requestBody")) {
            assertThat(node.at("/requestBody/content/application~1json/examples")
                            .size())
                    .isPositive();
            assertThat(node.at("/requestBody/content/application~1json/schema/$ref")
                            .asString(""))
                    .isNotBlank();
        }
        int examples = 0;
        for (var response : node.path("responses").properties()) {
            examples += checkResponse(Integer.parseInt(response.getKey()), resolve(response.getValue()));
        }
        assertThat(examples).as("examples of success").isPositive();
        // Leases for client copies are kept in a node's memory, so their operations write nothing to a log.
        if (!operation.method().equals("get") && !operation.path().startsWith("/api/v1/cache-clients/")) {
            assertThat(node.path("responses").propertyNames()).contains("400", "413", "429", "503");
            assertThat(node.path("responses").propertyNames().containsAll(List.of("422", "504")))
                    .as("what is changed can be asked for again, and what became of it can be unknown")
                    .isNotEqualTo(operation.id().equals("getCacheEntries"));
            // Any node handles writes to the subresources of a queue, topic or cache, so they are never redirected.
            assertThat(node.path("responses").has("307"))
                    .isNotEqualTo(
                            operation.path().matches("/api/v1/(queues/.queue.|topics/.topic.|caches/.cache.)/.*"));
        }
    }

    private JsonNode resolve(JsonNode node) {
        return ApiAnswers.resolve(document, node);
    }

    private int checkResponse(int status, JsonNode response) {
        assertThat(response.path("description").asString("")).isNotBlank();
        assertThat(response.path("headers").has(Api.NODE))
                .as("%s names the node", status)
                .isTrue();
        if (status == 204 || status == 304) {
            assertThat(response.has("content")).isFalse();
            return status == 204 ? 1 : 0;
        }
        if (status < 300 && !response.path("content").has("application/json")) {
            assertThat(response.path("content").valueStream())
                    .isNotEmpty()
                    .allMatch(type -> type.at("/schema/format").asString("").equals("binary"));
            return 1;
        }
        if (status < 300) {
            assertThat(response.at("/content/application~1json/schema/$ref").asString(""))
                    .isNotBlank();
            return response.at("/content/application~1json/examples").size();
        }
        var body = response.at("/content/application~1problem+json");
        assertThat(body.at("/schema/$ref").asString("")).isEqualTo("#/components/schemas/Problem");
        assertThat(body.path("examples").size()).as("codes of %s", status).isPositive();
        body.path("examples")
                .forEach(example ->
                        assertThat(resolve(example).at("/value/status").asInt()).isEqualTo(status));
        return 0;
    }

    private List<Operation> operations() {
        var operations = new ArrayList<Operation>();
        document.path("paths")
                .propertyStream()
                .forEach(path -> path.getValue()
                        .propertyStream()
                        .forEach(method ->
                                operations.add(new Operation(method.getKey(), path.getKey(), method.getValue()))));
        return operations;
    }
}
