package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Tests how the console's files are served, and which clients are redirected to it. */
@EdgeTest
class ConsoleControllerTest {

    private static final String BROWSER = "text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,*/*;q=0.8";

    private final Http http;

    ConsoleControllerTest(@LocalServerPort int port) {
        http = new Http(port);
    }

    @ParameterizedTest
    @CsvSource({
        "/console/, text/html;charset=UTF-8",
        "/console/index.html, text/html;charset=UTF-8",
        "/console/main.js, text/javascript;charset=UTF-8",
        "/console/pages/locks.js, text/javascript;charset=UTF-8",
        "/console/vendor/preact.mjs, text/javascript;charset=UTF-8",
        "/console/console.css, text/css;charset=UTF-8",
        "/console/icon.svg, image/svg+xml"
    })
    void eachFileIsServedWithItsContentTypeAndSecurityPolicy(String path, String type) {
        var answer = http.get(path);

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.header("Content-Type")).isEqualTo(type);
        assertThat(answer.header("X-Content-Type-Options")).isEqualTo("nosniff");
        var policy = Arrays.asList(answer.header("Content-Security-Policy").split("; "));
        assertThat(policy)
                .contains("default-src 'none'", "script-src 'self'", "style-src 'self'", "connect-src 'self'")
                .contains("frame-ancestors 'none'", "require-trusted-types-for 'script'")
                .noneMatch(rule -> rule.contains("unsafe") || rule.contains("*") || rule.contains("data:"));
    }

    @Test
    void fileIsRevalidatedByItsEtag() {
        var first = http.get("/console/main.js");
        var same = http.get("/console/main.js", "If-None-Match", "W/" + first.header("ETag"));
        var other = http.get("/console/main.js", "If-None-Match", "\"another\"");

        assertThat(first.header("Cache-Control")).isEqualTo("no-cache");
        assertThat(List.of(same.status(), other.status())).containsExactly(304, 200);
        assertThat(same.text()).isEmpty();
        assertThat(same.header("ETag")).isEqualTo(first.header("ETag"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/console/nothing.js",
                "/console/pages",
                "/console/vendor/",
                "/console/application.yaml",
                "/console/..%2Fapplication.yaml",
                "/console/%2e%2e/application.yaml",
                "/console/pages/..%2F..%2Fapplication.yaml",
                "/console/a/b/c.js"
            })
    void unknownFilesAreNotServed(String path) {
        var answer = http.get(path);

        assertThat(answer.status()).as(answer.text()).isIn(400, 404);
        assertThat(answer.header("Content-Type")).isEqualTo("application/problem+json");
    }

    @Test
    void browserIsRedirectedToTheConsole() {
        for (var path : List.of("/", "/console")) {
            var answer = http.get(path, "Accept", BROWSER);

            assertThat(answer.status()).isEqualTo(302);
            assertThat(answer.header("Location")).isEqualTo("console/");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*/*",
                "application/json",
                "application/json, text/html;q=0.5",
                "application/json, */*",
                "text",
                "text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2"
            })
    void nonBrowserClientsGetTheLinks(String accept) {
        var answer = http.get("/", "Accept", accept);

        assertThat(answer.status()).isEqualTo(200);
        assertThat(answer.string("name")).isEqualTo("Holdfast");
        assertThat(answer.json().propertyNames()).containsExactly("name", "node", "leader", "links");
        assertThat(answer.json().at("/links/cluster").asString()).isEqualTo("/api/v1/cluster");
    }
}
