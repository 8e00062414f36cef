package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.CopyScope;
import io.holdfast.cache.CacheSettings.EvictionOrder;
import io.holdfast.cache.ClientIdentity;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.unit.DataSize;

/** The settings {@code eviction} and {@code copies}, on three nodes with real consensus. */
@Slow
class CacheTuningTest {

    private static final int ROOM = 10;
    private static final long BYTES = ROOM * (CacheLimits.ENTRY_OVERHEAD + 10);

    private static CoherentCluster cluster;

    private String home;
    private String near;
    private String far;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException {
        cluster = new CoherentCluster(data, DataSize.ofMegabytes(4), Duration.ofSeconds(30));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void giveEveryNodeALease() {
        cluster.beginTest();
        CoherentCluster.NODES.forEach(node -> cluster.cached(node, "missing"));
        home = cluster.ports.leader();
        var others = CoherentCluster.NODES.stream()
                .filter(node -> !node.equals(home))
                .toList();
        near = others.getFirst();
        far = others.getLast();
    }

    private static void configure(EvictionOrder eviction, CopyScope copies) {
        cluster.configure(
                new CacheSettings(
                        BYTES, Freshness.NEVER_EXPIRES, 0, 1_000, CacheSettings.Backing.NONE, true, eviction, copies),
                BYTES);
    }

    /** The writer keeps a copy of each cold entry, which must not count as use. */
    private void writeCold(int count, String... readMeanwhile) {
        var node = cluster.node(near);
        for (int i = 0; i < count; i++) {
            List.of(readMeanwhile).forEach(key -> cluster.read(far, key));
            cluster.write(near, "cold" + i, "x");
            var victims = CoherentCluster.await(() -> node.selectVictims(node.group(0), cluster.cache(), 0), _ -> true);
            if (!victims.isEmpty()) {
                cluster.change(near, new CacheCommand.Evict(cluster.cache(), victims));
            }
        }
        assertThat(value(home, "cold0")).isEmpty();
    }

    private static String value(String node, String key) {
        return CoherentCluster.text(cluster.read(node, key));
    }

    /** The only read is a hit in the writer's copy, which the home does not see. */
    private void writeHot(EvictionOrder eviction) {
        configure(eviction, CopyScope.ALL);
        // After a change of home, the first change of a key invalidates even the copy of its writer.
        cluster.change(home, new CacheCommand.Delete(cluster.key("hot"), CacheCommand.ANY_VERSION));
        cluster.write(far, "hot", "blue");
        assertThat(cluster.read(far, "hot").source()).isEqualTo(ReadResult.Source.LOCAL);
    }

    @Test
    void entryHitOnlyInANodeCopyOutlastsColdWrites() {
        writeHot(EvictionOrder.USE);

        writeCold(10 * ROOM, "hot");

        assertThat(value(home, "hot")).isEqualTo("blue");
    }

    @Test
    void entryHeldOnlyByAClientOutlastsColdWrites() throws InterruptedException {
        writeHot(EvictionOrder.USE);
        var client = new ClientIdentity("app", "", "");
        var leases = new RoutedClientLeases(cluster.node(far));
        var lease = CoherentCluster.await(
                () -> leases.open(client).lease(),
                id -> leases.grant(id, client, List.of(cluster.key("hot"))).getFirst() > 0);
        var poller = Thread.ofVirtual()
                .start(() ->
                        Eventually.until(() -> leases.poll(lease, client, 0).refusal() != null));
        // Discards the hits on the node.
        cluster.part(far).node().takeUses(cluster.cache(), List.of("hot"));

        try {
            writeCold(10 * ROOM);
        } finally {
            leases.close(lease, client);
            poller.join();
        }

        assertThat(value(home, "hot")).isEqualTo("blue");
    }

    @Test
    void newHomeLearnsOfHitsInInheritedCopies() {
        writeHot(EvictionOrder.USE);

        cluster.ports.handOver(near);
        writeCold(ROOM + 2, "hot");

        assertThat(value(home, "hot")).isEqualTo("blue");
    }

    @Test
    void evictionByWriteOrderDisregardsUse() {
        writeHot(EvictionOrder.WRITTEN);

        writeCold(ROOM + 2);

        assertThat(value(far, "hot")).isEmpty();
    }

    @Test
    void nodeOutsideTheLeaderRegionGetsNoCopyByRefreshWriteOrRead() {
        cluster.regions.putAll(Map.of(home, "eu", near, "eu", far, "us"));
        cluster.write(home, "a", "red");
        cluster.cached(far, "a");

        configure(EvictionOrder.USE, CopyScope.LEADER_REGION);

        for (var writer : List.of(home, far)) {
            cluster.write(writer, "a", writer);
            assertThat(value(far, "a")).isEqualTo(writer);
            assertThat(cluster.read(far, "a").source()).isEqualTo(ReadResult.Source.HOME);
            assertThat(CoherentCluster.text(cluster.cached(near, "a"))).isEqualTo(writer);
            Eventually.until(() -> !cluster.atHome(cluster.key("a")).holders().contains(far));
        }
    }
}
