package io.holdfast.cache.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.web.EdgeTest;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.web.server.LocalServerPort;

/** Runs the contract on in-memory groups, and adds the tests that control their time, failures or contents. */
@EdgeTest
class BatchControllerTest extends BatchApiContract {

    private final ReplicaDataGroups groups;

    BatchControllerTest(
            @Autowired InMemoryCoordinationGroup consensus,
            @Autowired ReplicaDataGroups groups,
            @LocalServerPort int port) {
        super(port, HitSource.HOME);
        consensus.lead();
        this.groups = groups;
    }

    @Test
    void patchDoesNotExtendTheStaleWindow() {
        http.put(cache + "/entries/alice", "{}", "Cache-Control", "max-age=10, stale-while-revalidate=60");
        pass(Duration.ofSeconds(40));

        var patched = patch("alice", "{\"age\": 7}");
        pass(Duration.ofSeconds(20));
        var stale = http.get(cache + "/entries/alice");
        pass(Duration.ofSeconds(15));

        assertThat(patched.status()).isEqualTo(204);
        assertThat(stale.text()).isEqualTo("{\"age\":7}");
        assertThat(stale.header("Cache-Status")).contains("detail=stale");
        assertThat(http.get(cache + "/entries/alice").status()).isEqualTo(404);
    }

    private void pass(Duration time) {
        for (int i = 0; i < groups.count(); i++) {
            groups.group(i).pass(time);
        }
    }

    /**
     * The patch's first attempt conflicts with another client's write. Server-generated idempotency keys are covered
     * too, because a client is told to retry with such a key after an unknown outcome.
     */
    @ParameterizedTest
    @ValueSource(strings = {"overtaken-", "~overtaken-"})
    void retriedPatchDoesNotOverwriteLaterWrites(String prefix) {
        var key = prefix + name;
        http.put(cache + "/entries/alice", "{}");
        var home = groups.group(new EntryRouter(groups).of(new CacheKey(new CacheName(name), "alice")));
        // A patch makes three requests: it looks up the stored result, reads the entry, and writes it.
        home.beforeNext(() -> {});
        home.beforeNext(() -> {});
        home.beforeNext(() -> write(home, "{\"b\": 1}"));
        var first = patch("alice", "{\"a\": 1}", "Idempotency-Key", key);
        http.put(cache + "/entries/alice", "{\"a\": 2}");

        var again = patch("alice", "{\"a\": 1}", "Idempotency-Key", key);

        assertThat(first.status()).isEqualTo(204);
        assertThat(again.status()).as(again.text()).isEqualTo(204);
        assertThat(http.get(cache + "/entries/alice").json().at("/a").asInt()).isEqualTo(2);
    }

    private void write(ReplicaDataGroups.InMemory home, String json) {
        var content = new EntryContent("application/json", false, new Payload(json.getBytes(StandardCharsets.UTF_8)));
        var newEntry = new CacheCommand.NewEntry(content, Freshness.NEVER_EXPIRES, List.of());
        var key = new CacheKey(new CacheName(name), "alice");
        var command = new CacheCommand.Write(key, newEntry, CacheCommand.ANY_VERSION, null);
        var unused = home.submit(new Request(null, 0, null, command));
    }

    /** In this test, the node that has the lease does not answer. */
    @Test
    void nodeLocalFieldsAreNullUntilTheNodeResponds() {
        groups.group(1).submit(new Request(null, 0, null, new CacheCommand.OpenNode("n7", 5, 3_000)));

        var node = http.get("/api/v1/cache-nodes").json().at("/nodes/0");

        groups.group(1).submit(new Request(null, 0, null, new CacheCommand.ExpireNode("n7", 5, 0)));
        assertThat(node.toString())
                .isEqualTo("{\"node\":\"n7\",\"group\":\"data-1\",\"incarnation\":\"5\",\"renewal\":0,"
                        + "\"leaseMillis\":null,\"lines\":null}");
    }
}
