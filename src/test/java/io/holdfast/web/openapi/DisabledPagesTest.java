package io.holdfast.web.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Slow;
import io.holdfast.web.EdgeApplication;
import io.holdfast.web.Http;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;

/** Starts the HTTP server without the OpenAPI document, without Swagger UI, and without both. */
@Slow
class DisabledPagesTest {

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false"})
    void serverNeitherServesNorLinksToDisabledPages(boolean document, boolean swaggerUi) {
        try (var context = SpringApplication.run(
                EdgeApplication.class,
                "--server.port=0",
                "--springdoc.api-docs.enabled=" + document,
                "--springdoc.swagger-ui.enabled=" + swaggerUi)) {
            var http = new Http(context.getEnvironment().getRequiredProperty("local.server.port", Integer.class));

            assertThat(http.get("/api/v1/locks").status()).isEqualTo(200);
            assertThat(http.get("/swagger-ui.html").status()).isEqualTo(404);
            assertThat(http.get("/swagger-ui/index.html").status()).isEqualTo(404);
            for (var unknown : List.of("/api/v1/unknown", "/api/v1/unknown/a/b")) {
                assertThat(http.get(unknown).string("detail"))
                        .startsWith("no operation has this path")
                        .doesNotContain("swagger-ui");
            }
            assertThat(http.get("/v3/api-docs").status()).isEqualTo(document ? 200 : 404);
            var links = http.get("/").json().path("links");
            assertThat(links.has("explore")).isFalse();
            assertThat(links.has("openapi")).isEqualTo(document);
        }
    }
}
