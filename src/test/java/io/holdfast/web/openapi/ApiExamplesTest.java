package io.holdfast.web.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.ApiAnswers;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.QueryParameter;
import io.swagger.v3.oas.annotations.Operation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.web.method.HandlerMethod;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Compares the examples and parameters of the OpenAPI document with the code. {@code ApiStoryTest} runs the steps. */
@EdgeTest
class ApiExamplesTest {

    private final JsonNode document;

    ApiExamplesTest(@LocalServerPort int port) {
        document = new Http(port).get("/v3/api-docs").json();
    }

    @Test
    void everyExampleMatchesItsSchema() {
        var contract = new ApiAnswers(document);
        var violations = new ArrayList<String>();
        var bodies = document.findParents("schema").stream()
                .filter(body -> body.has("examples"))
                .toList();
        for (var body : bodies) {
            for (var reference : body.path("examples")) {
                var example = ApiAnswers.resolve(document, reference);
                contract.violations(body.path("schema"), example.path("value"))
                        .forEach(violation -> violations.add(example.path("summary") + ": " + violation));
            }
        }
        for (var described : document.findParents("example")) {
            var schema = described.has("schema") ? described.path("schema") : described;
            if (schema.has("type")) {
                contract.violations(schema, described.path("example"))
                        .forEach(violation -> violations.add(described + ": " + violation));
            }
        }

        assertThat(bodies).hasSizeGreaterThan(200);
        assertThat(violations).isEmpty();
    }

    @Test
    void everyExampleIsAStepOrStatesWhatItNeeds() {
        var steps = new ArrayList<Integer>();
        for (var id : document.findValuesAsString("operationId")) {
            var examples = OperationText.read(id, JsonMapper.shared()).examples();
            assertThat(examples)
                    .as(id)
                    .allMatch(example -> (example.step() == null) != (example.needs() == null))
                    .extracting(OperationText.Sample::name)
                    .doesNotHaveDuplicates();
            examples.stream()
                    .map(OperationText.Sample::step)
                    .filter(Objects::nonNull)
                    .forEach(steps::add);
        }

        assertThat(steps).isNotEmpty().doesNotHaveDuplicates();
    }

    /** OpenAPI cannot declare a family of names such as {@code attribute.NAME}. */
    @Test
    void everyAcceptedQueryParameterIsDeclared(@Autowired List<RequestMappingHandlerMapping> mappings) {
        var declared = new HashSet<String>();
        for (var operation : document.findParents("operationId")) {
            ApiAnswers.parameters(document, operation)
                    .forEach(parameter ->
                            declared.add(operation.path("operationId").asString() + "?"
                                    + parameter.path("name").asString()));
        }

        var accepted = mappings.stream()
                .flatMap(mapping -> mapping.getHandlerMethods().values().stream())
                .flatMap(ApiExamplesTest::queryParameters);

        assertThat(accepted).contains("sendMessage?group").isSubsetOf(declared);
    }

    private static Stream<String> queryParameters(HandlerMethod method) {
        var operation = method.getMethodAnnotation(Operation.class);
        return operation == null || operation.operationId().isEmpty()
                ? Stream.empty()
                : Stream.of(method.getMethodParameters())
                        .flatMap(argument -> QueryParameter.of(argument).stream())
                        .filter(parameter -> parameter.type() != Map.class)
                        .map(parameter -> operation.operationId() + "?" + parameter.name());
    }
}
