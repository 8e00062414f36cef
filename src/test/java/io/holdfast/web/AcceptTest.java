package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.web.servlet.mvc.method.annotation.RequestMappingHandlerMapping;

/** The values of {@code Accept} that the server supports. */
@EdgeTest
class AcceptTest {

    private static final String PROBLEM = "application/problem+json";

    private final Http http;
    private final RequestMappingHandlerMapping operations;

    AcceptTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired @Qualifier("requestMappingHandlerMapping") RequestMappingHandlerMapping operations,
            @LocalServerPort int port) {
        consensus.lead();
        this.operations = operations;
        http = new Http(port);
    }

    /**
     * Clients generated from the OpenAPI document send this header for operations whose success response has no body.
     */
    @TestFactory
    Stream<DynamicTest> everyOperationAllowsAcceptingOnlyProblemJson() {
        return operations.getHandlerMethods().entrySet().stream()
                .filter(operation ->
                        operation.getValue().getBeanType().getName().startsWith("io.holdfast."))
                .map(operation -> DynamicTest.dynamicTest(operation.getKey().toString(), () -> {
                    var request = new MockHttpServletRequest();
                    request.addHeader("Accept", PROBLEM);
                    assertThat(operation.getKey().getProducesCondition().getMatchingCondition(request))
                            .isNotNull();
                }));
    }

    @Test
    void acceptingProblemJsonStillYieldsNormalResponses() {
        var lock = http.get("/api/v1/locks/accepted", "Accept", PROBLEM);
        var created = http.put("/api/v1/caches/accepted", "{}", "Accept", PROBLEM);
        var deleted = http.delete("/api/v1/caches/accepted/entries/x", "Accept", PROBLEM);
        var unknown = http.get("/api/v1/caches/accepted/entries/x", "Accept", PROBLEM + ", application/json");

        assertThat(lock.status()).as(lock.text()).isEqualTo(200);
        assertThat(lock.header("Content-Type")).isEqualTo("application/json");
        assertThat(created.status()).isIn(200, 201);
        assertThat(deleted.status()).isEqualTo(204);
        assertThat(unknown.code()).isEqualTo("entry-unknown");
    }

    @Test
    void unsupportedTypesAreRejected() {
        assertThat(http.get("/api/v1/locks/accepted", "Accept", "image/png").status())
                .isEqualTo(406);
    }
}
