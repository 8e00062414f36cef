package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.json.JsonMapper;

/** The caching headers of responses (RFC 9111). */
@EdgeTest
class CacheControlTest {

    private static final String ENTRY = "/api/v1/caches/pages/entries/home";

    private final Http http;

    CacheControlTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @TestFactory
    Stream<DynamicTest> readsMustBeRevalidated() throws IOException {
        var paths = JsonMapper.shared()
                .readTree(Files.readString(Path.of("docs/openapi.json")))
                .path("paths");
        var others = List.of("/livez", "/actuator/info", "/v3/api-docs", "/nothing");
        return Stream.concat(
                        paths.propertyStream()
                                .filter(path -> path.getValue().has("get"))
                                .map(path -> path.getKey().replaceAll("\\{[a-z]+}", "1")),
                        others.stream())
                .map(path -> DynamicTest.dynamicTest(path, () -> {
                    var answer = http.get(path);
                    assertThat(answer.header("Cache-Control"))
                            .as("%s %s", answer.status(), answer.text())
                            .isEqualTo("no-cache");
                }));
    }

    @Test
    void authenticatedResponseIsPrivate() {
        for (var header : List.of("Authorization", "X-Api-Key")) {
            var answer = http.get("/api/v1/locks/1", header, "Bearer key");

            assertThat(answer.header("Cache-Control")).isEqualTo("private, no-cache");
            assertThat(answer.header("Vary")).contains(header);
        }
    }

    @Test
    void entryIsRevalidatedByItsEtag() {
        http.put("/api/v1/caches/pages", "{\"ttl\": \"5m\"}");
        http.put(ENTRY, "1", "Cache-Control", "max-age=300, stale-while-revalidate=60, stale-if-error=600");

        var read = http.get(ENTRY);
        var same = http.get(ENTRY, "If-None-Match", read.header("ETag"));
        var head = http.send(http.request(ENTRY).method("HEAD", BodyPublishers.noBody()));

        assertThat(List.of(read.status(), same.status(), head.status())).containsExactly(200, 304, 200);
        for (var answer : List.of(read, same, head)) {
            assertThat(answer.headers().allValues("Cache-Control")).containsExactly("no-cache");
            assertThat(answer.headers().allValues("Vary"))
                    .containsExactly("Accept, Authorization, X-Api-Key, Holdfast-Routing, Prefer");
            assertThat(answer.header("ETag")).isEqualTo(read.header("ETag"));
        }
    }
}
