package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;
import tools.jackson.databind.json.JsonMapper;

/** Any text is a valid key, and identifies the same entry in a path and in a batch. */
@EdgeTest
class EntryKeysTest {

    private static final String ENTRIES = "/api/v1/caches/keys/entries/";

    private final Http http;

    EntryKeysTest(@Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        http = new Http(port);
    }

    @BeforeEach
    void create() {
        http.put("/api/v1/caches/keys", "{}");
    }

    static Stream<String> keys() {
        var written = Stream.of(
                "C:\\temp\\a.txt",
                "\\",
                "/",
                "//a//b/",
                "a/../b",
                "%",
                "%2F",
                "%5C",
                "100 %",
                " a b ",
                "a+b",
                "a;b=c",
                "a?b#c&d",
                "\"quoted\"",
                "<b>",
                "M\u00fcller",
                "Mu\u0308ller",
                "\u6ce8\u6587",
                "\ud83d\udc69\u200d\ud83d\udcbb",
                "two\r\nlines\t",
                "\u007f\u0085",
                "...",
                "line",
                "x/line",
                "batch-get",
                "{\"id\":7}",
                "x".repeat(512));
        var random = new Random(7);
        var drawn = IntStream.range(0, 50)
                .mapToObj(_ -> random.ints(8, 1, 0x250)
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString());
        return Stream.concat(written, drawn);
    }

    private static String path(String key) {
        return ENTRIES + URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    }

    @ParameterizedTest
    @MethodSource("keys")
    void keyMayContainArbitraryText(String key) {
        var written = http.put(path(key), "{\"n\":1}");
        var patched = http.send(http.request(path(key))
                .header("Content-Type", "application/merge-patch+json")
                .method("PATCH", BodyPublishers.ofString("{\"m\":2}")));
        var read = http.get(path(key));
        var line = http.get(path(key) + "/line");
        var batch = http.post(
                ENTRIES + "batch-get", "{\"keys\": [" + JsonMapper.shared().writeValueAsString(key) + "]}");
        var deleted = http.delete(path(key));

        assertThat(written.status()).as(written.text()).isEqualTo(201);
        assertThat(written.string("key")).isEqualTo(key);
        assertThat(URI.create(written.header("Location")).getPath()).isEqualTo(ENTRIES + key);
        assertThat(patched.status()).as(patched.text()).isEqualTo(204);
        assertThat(read.text()).isEqualTo("{\"n\":1,\"m\":2}");
        assertThat(line.string("key")).isEqualTo(key);
        assertThat(batch.json().at("/items/0/value/m").asInt()).isEqualTo(2);
        assertThat(deleted.status()).isEqualTo(204);
        assertThat(http.get(path(key)).status()).isEqualTo(404);
    }

    @Test
    void keysNotUsableInAPathAreRefusedEverywhere() {
        for (var key : List.of(".", "..", "x".repeat(513))) {
            var body = "{\"items\": [{\"key\": " + JsonMapper.shared().writeValueAsString(key) + ", \"value\": 1}]}";

            assertThat(http.post(ENTRIES + "batch-put", body)
                            .json()
                            .at("/items/0/status")
                            .asInt())
                    .isEqualTo(400);
        }
        assertThat(http.put(path("x".repeat(513)), "1").status()).isEqualTo(400);
    }

    /** Servers normalise such a path, so the request never reaches this operation. */
    @Test
    void keyWithANullCharacterWorksOnlyInBatches() {
        var written = http.post(ENTRIES + "batch-put", "{\"items\": [{\"key\": \"a\\u0000\", \"value\": 1}]}");
        var read = http.post(ENTRIES + "batch-get", "{\"keys\": [\"a\\u0000\"]}");

        assertThat(written.json().at("/items/0/status").asInt()).isIn(200, 201);
        assertThat(read.json().at("/items/0/value").asInt()).isEqualTo(1);
        assertThat(http.get(path("a\0")).status()).isEqualTo(400);
    }
}
