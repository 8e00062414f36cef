package io.holdfast.web.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Slow;
import io.holdfast.web.EdgeApplication;
import io.holdfast.web.Http;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;

/** Starts the HTTP server with springdoc's settings that select a part of the API. */
@Slow
class PartialDocumentTest {

    @ParameterizedTest
    @CsvSource({
        "/api/v1/locks, true",
        "/api/v1/events, true",
        "/api/v1/me, true",
        "/api/v1/unknown, false",
        "/actuator, true",
        "'', true"
    })
    void documentHasTheSelectedPathsAndTheirSchemas(String prefix, boolean exists) {
        try (var context = SpringApplication.run(
                EdgeApplication.class,
                "--server.port=0",
                "--springdoc.show-actuator=true",
                "--springdoc.paths-to-match=" + prefix + "/**")) {
            var http = new Http(context.getEnvironment().getRequiredProperty("local.server.port", Integer.class));

            var response = http.get("/v3/api-docs");

            assertThat(response.status()).isEqualTo(200);
            var document = response.json();
            assertThat(document.path("paths").isEmpty()).isNotEqualTo(exists);
            assertThat(document.path("paths").propertyNames()).allMatch(path -> path.startsWith(prefix));
            assertThat(document.findValuesAsString("$ref"))
                    .noneMatch(reference -> document.at(reference.substring(1)).isMissingNode());
        }
    }
}
