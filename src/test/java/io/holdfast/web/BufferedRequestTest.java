package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.web.routing.BufferedRequestReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.springframework.mock.web.MockHttpServletRequest;

class BufferedRequestTest {

    private static final int BODY_MAX = 64;

    private final RandomIds randomIds = new RandomIds();

    @Test
    void theFingerprintCoversMethodPathQueryAndBody() throws IOException {
        long fingerprint = bufferedRequest("POST", "/api/v1/locks/a/acquire", "poll=1s", "{}")
                .fingerprint("");

        assertThat(bufferedRequest("POST", "/api/v1/locks/a/acquire", "poll=1s", "{}")
                        .fingerprint(""))
                .isEqualTo(fingerprint);
        assertThat(bufferedRequest("PUT", "/api/v1/locks/a/acquire", "poll=1s", "{}")
                        .fingerprint(""))
                .isNotEqualTo(fingerprint);
        assertThat(bufferedRequest("POST", "/api/v1/locks/b/acquire", "poll=1s", "{}")
                        .fingerprint(""))
                .isNotEqualTo(fingerprint);
        assertThat(bufferedRequest("POST", "/api/v1/locks/a/acquire", "poll=2s", "{}")
                        .fingerprint(""))
                .isNotEqualTo(fingerprint);
        assertThat(bufferedRequest("POST", "/api/v1/locks/a/acquire", "poll=1s", "{ }")
                        .fingerprint(""))
                .isNotEqualTo(fingerprint);
    }

    @Test
    void parallelPartsShareOneCanonicalForm() {
        var request = withKey("{ }");
        var computations = new AtomicInteger();
        request.fingerprintBy(() -> {
            computations.incrementAndGet();
            return "{}".getBytes(StandardCharsets.UTF_8);
        });

        try (var calls = new ParallelCalls()) {
            assertThat(calls.all(Collections.nCopies(8, ""), request::fingerprint))
                    .containsOnly(withKey("{}").fingerprint(""));
        }
        assertThat(computations).hasValue(1);
    }

    @Test
    void theFingerprintFollowsLaterOptionsAndTheCanonicalForm() {
        var request = withKey("{ }");
        long raw = request.fingerprint("");

        request.fingerprintBy(() -> "{}".getBytes(StandardCharsets.UTF_8));

        assertThat(request.fingerprint("")).isEqualTo(withKey("{}").fingerprint(""));
        assertThat(request.fingerprint("option")).isEqualTo(withKey("{}").fingerprint("option"));
        assertThat(request.alternativeFingerprint("")).isEqualTo(raw);
    }

    @Test
    void theBodyCanBeReadAgain() throws IOException {
        var bufferedRequest = bufferedRequest("POST", "/api/v1/sessions", null, "{\"name\":\"ä\"}");

        assertThat(bufferedRequest.getReader().readLine()).isEqualTo("{\"name\":\"ä\"}");
        assertThat(new String(bufferedRequest.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .isEqualTo("{\"name\":\"ä\"}");
        assertThat(bufferedRequest.target()).isEqualTo("/api/v1/sessions");
    }

    @Test
    void aBodyOfExactlyTheLimitIsRead() throws IOException {
        assertThat(bufferedRequest("POST", "/api/v1/sessions", null, "x".repeat(BODY_MAX))
                        .body())
                .hasSize(BODY_MAX);
        assertThatThrownBy(() -> bufferedRequest("POST", "/api/v1/sessions", null, "x".repeat(BODY_MAX + 1)))
                .hasMessageContaining("body-too-large");
    }

    @Test
    void keysAreGeneratedIfNoneIsSent() throws IOException {
        var first =
                bufferedRequest("POST", "/api/v1/sessions", null, "{}").key().key();
        var second =
                bufferedRequest("POST", "/api/v1/sessions", null, "{}").key().key();

        assertThat(first).hasSize(23).startsWith("~").isNotEqualTo(second);
    }

    private static BufferedRequest withKey(String body) {
        var request = new MockHttpServletRequest("POST", "/api/v1/sessions");
        return new BufferedRequest(request, body.getBytes(StandardCharsets.UTF_8), new IdempotencyKey("", "key"), null);
    }

    private BufferedRequest bufferedRequest(String method, String path, String query, String body) throws IOException {
        var request = new MockHttpServletRequest(method, path);
        request.setQueryString(query);
        request.setContent(body.getBytes(StandardCharsets.UTF_8));
        return new BufferedRequestReader(BODY_MAX, randomIds, List.of()).read(request, path);
    }
}
