package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.Http;
import io.holdfast.web.InMemoryClientLeases;
import io.holdfast.web.InMemoryCoordinationGroup;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

@EdgeTest
class CacheClientControllerTest {

    private static final AtomicInteger NAMES = new AtomicInteger();

    private final InMemoryClientLeases leases;
    private final Http http;
    private final String name = "copied-" + NAMES.incrementAndGet();
    private final String cache = "/api/v1/caches/" + name;
    private final String client = "/api/v1/cache-clients/" + name;
    private final String lease;

    CacheClientControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired InMemoryClientLeases leases,
            @LocalServerPort int port) {
        consensus.lead();
        this.leases = leases;
        http = new Http(port);
        http.put(cache, "{\"clientCopies\": true}");
        lease = http.post(client + "/leases", "").string("lease");
    }

    private Http.Answer read(String keys) {
        return http.post(cache + "/entries/batch-get", """
                {"keys": %s, "base64": true, "client": "%s", "lease": "%s"}""".formatted(keys, name, lease));
    }

    private Http.Answer poll(long confirmed) {
        return http.post(client + "/leases/" + lease + "/poll", "{\"confirmed\": " + confirmed + "}");
    }

    @Test
    void presentAbsentAndMissingEntriesAreGrantedWithTheirExactBytes() {
        http.put(cache + "/entries/a", "{ \"n\": 1.50 }");
        http.put(cache + "/entries/b?absent=true", "");

        var items = read("[\"a\", \"b\", \"c\"]").json().get("items");

        assertThat(items).hasSize(3).allMatch(item -> item.get("copyMillis").asLong() > 0);
        assertThat(new String(
                        Base64.getDecoder().decode(items.get(0).get("value").asString()), StandardCharsets.UTF_8))
                .isEqualTo("{ \"n\": 1.50 }");
        assertThat(http.get("/api/v1/cache-clients").json().get("clients"))
                .anyMatch(one -> one.get("client").asString().equals(name)
                        && one.get("copies").asInt() == 3);
    }

    @Test
    void invalidationIsRepeatedUntilItIsConfirmed() {
        read("[\"a\"]");
        leases.invalidate(new CacheKey(new CacheName(name), "a"));

        var expected = "[{\"sequence\":1,\"cache\":\"" + name + "\",\"key\":\"a\"}]";
        assertThat(poll(0).json().get("invalidations")).hasToString(expected);
        assertThat(poll(0).json().get("invalidations")).hasToString(expected);
        assertThat(poll(2).detail()).contains("beyond the last invalidation");
        assertThat(poll(1).json().get("invalidations")).isEmpty();
    }

    @Test
    void closedLeaseIsGoneAndGetsValuesWithoutCopies() {
        assertThat(http.delete(client + "/leases/" + lease).status()).isEqualTo(204);
        assertThat(http.delete(client + "/leases/" + lease).status()).isEqualTo(204);

        assertThat(poll(0).code()).isEqualTo("cache-lease-gone");
        assertThat(read("[\"a\"]").json().get("items").get(0).has("copyMillis")).isFalse();
    }

    @Test
    void slowClientIsToldHowLongItIsRefused() {
        read("[\"a\"]");
        leases.invalidate(new CacheKey(new CacheName(name), "a"));
        leases.advance(400);

        var refused = poll(1);

        assertThat(refused.code()).isEqualTo("cache-lease-refused");
        assertThat(refused.header("Retry-After")).isEqualTo("15");
        assertThat(http.post(client + "/leases", "").status()).isEqualTo(429);
    }

    @Test
    void cachesDoNotAllowCopiesByDefault() {
        assertThat(http.put(cache, "{}").json().get("clientCopies").asBoolean()).isFalse();

        assertThat(read("[\"a\"]").code()).isEqualTo("client-copies-disabled");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "client": "c"                 | "lease"
            "lease": "n1.0"               | "client"
            "client": "c", "lease": "abc" | is not a lease
            """)
    void incompleteOrMalformedLeaseIsRejected(String members, String detail) {
        var answer = http.post(cache + "/entries/batch-get", "{\"keys\": [\"a\"], " + members + "}");

        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.detail()).contains(detail);
    }

    @Test
    void pollRequiresAValidSequence() {
        assertThat(http.post(client + "/leases/" + lease + "/poll", "{}").detail())
                .contains("\"confirmed\"");
        assertThat(poll(-1).detail()).contains("at least 0");
    }
}
