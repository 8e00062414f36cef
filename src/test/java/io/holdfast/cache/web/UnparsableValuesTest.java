package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.net.http.HttpRequest.BodyPublishers;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class UnparsableValuesTest {

    private static final String CACHE = "/api/v1/caches/unparsable";

    @Test
    void numberBeyondTheRangeOfTheParserIsTreatedAsText(
            @Autowired InMemoryCoordinationGroup consensus, @LocalServerPort int port) {
        consensus.lead();
        var http = new Http(port);
        http.put(CACHE, "{}");
        http.put(CACHE + "/entries/a", "[1e9999999999]");
        http.put(CACHE + "/entries/b", "1");

        var read = http.post(CACHE + "/entries/batch-get", "{\"keys\": [\"a\", \"b\"]}");
        var patched = http.send(http.request(CACHE + "/entries/a", "Content-Type", "application/merge-patch+json")
                .method("PATCH", BodyPublishers.ofString("{}")));

        assertThat(read.json().findValuesAsString("value")).containsExactly("[1e9999999999]", "1");
        assertThat(patched.code()).contains("not-json");
    }
}
