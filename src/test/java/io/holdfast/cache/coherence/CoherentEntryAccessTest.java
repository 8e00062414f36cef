package io.holdfast.cache.coherence;

import static io.holdfast.cache.coherence.CoherentCluster.NODES;
import static io.holdfast.cache.coherence.CoherentCluster.await;
import static io.holdfast.cache.coherence.CoherentCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheResult.StoreAttached;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.CoherenceInspector.AtNode;
import io.holdfast.cache.access.CoherenceInspector.RefreshCounts;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult.Source;
import io.holdfast.cache.access.ReadResult.State;
import io.holdfast.cache.protocol.HomeCopyView;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.unit.DataSize;

@Slow
class CoherentEntryAccessTest {

    private static final DataSize NEAR_BYTES = DataSize.ofMegabytes(4);
    private static final Duration SHORT_LEASE = Duration.ofSeconds(1);
    private static final Duration LONG_LEASE = Duration.ofSeconds(30);

    /** Rules out waiting until the node answers. {@code HomeAgentTest} checks the exact times with a manual clock. */
    private static final Duration LEASE_WAIT_MAX = Duration.ofSeconds(15);

    private static final ReadConsistency ONLY_IF_CACHED =
            new ReadConsistency(false, true, Duration.ZERO, Duration.ZERO);

    @TempDir
    private static Path sharedData;

    private static CoherentCluster shared;

    @TempDir
    private Path data;

    private CoherentCluster cluster;
    private boolean ownsCluster;

    @AfterAll
    static void stopShared() {
        if (shared != null) {
            shared.close();
            shared = null;
        }
    }

    @BeforeEach
    void start() throws IOException {
        // A later home assumes that the leases it inherited cover all entries, and sends more invalidations.
        if (shared == null || !shared.hasItsFirstHome()) {
            stopShared();
            shared = new CoherentCluster(Files.createTempDirectory(sharedData, "cluster"), NEAR_BYTES, LONG_LEASE);
        }
        cluster = shared;
        cluster.beginTest();
    }

    /** For tests that stop nodes, count all copies, or need other settings. */
    private void useOwnCluster(DataSize nearBytes, Duration lease) throws IOException {
        cluster = new CoherentCluster(data, nearBytes, lease);
        ownsCluster = true;
        cluster.beginTest();
    }

    @AfterEach
    void stop() {
        if (ownsCluster) {
            cluster.close();
        }
    }

    private CacheKey key(String key) {
        return cluster.key(key);
    }

    @Test
    void nodesOfThePreviousReleaseGetNoNewMessages() {
        cluster.featureLevel = FeatureBound.SAFE_DEFAULTS - 1;
        var groups = cluster.node("n1");
        var relay = groups.relay(new CoherentEntryAccess(groups, SuspendAwareClock.of(InstantSource.system())));
        long version = cluster.write("n1", "a", "one").version();

        assertThat(cluster.look("n1", "a").nodes()).allMatch(one -> one.recording() == null);
        assertThat(CoherentCluster.await(() -> relay.read("n1", key("a")), _ -> true)
                        .version())
                .isEqualTo(version);
        assertThatThrownBy(() -> relay.read("n2", key("a"))).isInstanceOf(FeatureMissingException.class);
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void everyNodeServesItsLocalCopyUntilTheEntryIsWritten() {
        cluster.store(key("a"), "red");
        NODES.forEach(node -> assertThat(text(cluster.cached(node, "a"))).isEqualTo("red"));

        cluster.write("n2", "a", "blue");

        NODES.forEach(node -> assertThat(text(cluster.read(node, "a"))).as(node).isEqualTo("blue"));
    }

    @Test
    void usedCopyIsRefreshedWithoutARemoteRead() {
        cluster.store(key("a"), "red");

        writeUntilRefreshed(List.of("n1", "n3"), value -> cluster.store(key("a"), value));

        assertThat(cluster.read("n2", "a", ONLY_IF_CACHED).state()).isEqualTo(State.UNKNOWN);
        assertThat(cluster.refreshCounts("n2")).isEqualTo(new RefreshCounts(0, 0));
    }

    /**
     * Writes entry "a" until one write refreshes the copies of all holders, and checks their values. A node abandons a
     * refresh that takes more than a second.
     */
    private void writeUntilRefreshed(List<String> holders, Consumer<String> write) {
        var writes = new AtomicLong();
        Eventually.until(
                () -> {
                    holders.forEach(node -> cluster.cached(node, "a"));
                    // A writer that still takes its copy for exclusive replaces it without a refresh.
                    holders.forEach(node -> await(() -> cluster.cached(node, "a"), copy -> copy.copyState() == 'S'));
                    var before = holders.stream().map(cluster::refreshCounts).toList();
                    var expected = before.stream()
                            .map(counts -> new RefreshCounts(counts.kept() + 1, counts.vain()))
                            .toList();
                    write.accept("blue-" + writes.incrementAndGet());
                    long end = System.nanoTime() + Duration.ofSeconds(2).toNanos();
                    var after = await(
                            () -> holders.stream().map(cluster::refreshCounts).toList(),
                            counts -> counts.equals(expected) || System.nanoTime() - end > 0);
                    return after.equals(expected);
                },
                "no write refreshes all copies");
        for (var node : holders) {
            assertThat(text(cluster.read(node, "a", ONLY_IF_CACHED))).as(node).isEqualTo("blue-" + writes.get());
        }
    }

    /** The holders according to the current home. */
    private List<String> holders(String key) {
        return cluster.atHome(key(key)).holders();
    }

    @Test
    void writerReplacesItsCopyWithTheWrittenValue() {
        cluster.store(key("a"), "red");
        cluster.cached("n2", "a");
        var home = cluster.ports.leader();

        cluster.write("n2", "a", "blue");

        var kept = cluster.read("n2", "a", ONLY_IF_CACHED);
        assertThat(text(kept)).isEqualTo("blue");
        assertThat(kept.copyState()).isEqualTo('E');
        assertThat(cluster.invalidationCounts(home).sent()).isZero();
        assertThat(cluster.part(home).home().view(key("a")).holders()).containsExactly("n2");
    }

    @Test
    void writersCopyIsInvalidatedLikeAnyOther() {
        cluster.store(key("a"), "red");
        cluster.cached("n2", "a");
        cluster.write("n2", "a", "blue");

        cluster.write("n3", "a", "green");

        assertThat(text(cluster.read("n2", "a"))).isEqualTo("green");
    }

    @Test
    void writerOfASharedEntryIsRefreshedLikeOtherHolders() {
        cluster.store(key("a"), "red");

        writeUntilRefreshed(NODES, value -> cluster.write("n2", "a", value));

        Eventually.until(() -> cluster.read("n2", "a", ONLY_IF_CACHED).copyState() == 'S', "n2's copy is not shared");
    }

    @Test
    void writerOfAnUncachedEntryReadsItLocally() {
        cluster.store(key("other"), "red");
        cluster.cached("n2", "other");

        cluster.write("n2", "a", "blue");

        assertThat(text(cluster.read("n2", "a", ONLY_IF_CACHED))).isEqualTo("blue");
    }

    @Test
    void refusedWriteLeavesNoCopy() {
        long version = cluster.store(key("a"), "red").version();
        cluster.cached("n2", "a");
        var newEntry = CoherentCluster.write(key("a"), "blue", Freshness.NEVER_EXPIRES, List.of())
                .draft();

        var refused = cluster.change("n2", new Write(key("a"), newEntry, version + 1, null));

        assertThat(refused).isNotInstanceOf(Written.class);
        assertThat(text(cluster.read("n2", "a"))).isEqualTo("red");
    }

    @Test
    void failedConditionalWriteInvalidatesNoCopy() {
        long version = cluster.store(key("a"), "red").version();
        NODES.forEach(node -> cluster.cached(node, "a"));
        var home = cluster.ports.leader();
        long before = cluster.invalidationCounts(home).sent();
        var newEntry = CoherentCluster.write(key("a"), "blue", Freshness.NEVER_EXPIRES, List.of())
                .draft();

        var refused = cluster.change(home, new Write(key("a"), newEntry, version + 1, null));

        assertThat(refused).isEqualTo(new Refused(Reason.VERSION_DIFFERS, version));
        assertThat(cluster.invalidationCounts(home).sent()).isEqualTo(before);
    }

    @Test
    void homeCountsInvalidatedCopies() {
        cluster.store(key("a"), "red");
        NODES.forEach(node -> cluster.cached(node, "a"));

        cluster.write("n2", "a", "blue");

        var home = cluster.ports.leader();
        Eventually.until(
                () -> cluster.invalidationCounts(home).acknowledged() >= 2, "not all copies were acknowledged");
        assertThat(cluster.invalidationCounts(home).sent()).isGreaterThanOrEqualTo(2);
        assertThat(cluster.invalidationCounts(home).meanMillis()).isPositive();
        assertThat(NODES)
                .filteredOn(node -> !node.equals(home))
                .allSatisfy(node -> assertThat(cluster.invalidationCounts(node))
                        .isEqualTo(new CoherenceInspector.InvalidationCounts(0, 0, 0, 0)));
    }

    @Test
    void soleHolderIsExclusiveAndTheHomeTracksHolders() {
        cluster.store(key("a"), "red");
        var alone = cluster.cached("n2", "a");
        cluster.cached("n3", "a");
        var home = cluster.part(cluster.ports.leader()).home();

        Eventually.until(() -> cluster.read("n2", "a").copyState() == 'S', "n2 does not hear that n3 has a copy too");

        assertThat(alone.copyState()).isEqualTo('E');
        assertThat(home.view(key("a")).holders()).containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void inspectionReportsEachCopyAndTheHomesDirectory() {
        long version = cluster.store(key("a"), "red").version();
        cluster.cached("n2", "a");
        cluster.cached("n3", "a");

        Eventually.until(() -> state("n2").equals("S"), "n2 does not say that it shares its copy");
        var views = cluster.look("n1", "a");

        assertThat(views.nodes()).extracting(AtNode::state).containsExactly("I", "S", "S");
        assertThat(views.nodes()).extracting(AtNode::version).containsExactly(0L, version, version);
        assertThat(views.nodes().getLast().readable()).isTrue();
        assertThat(views.home().node()).isEqualTo(cluster.ports.leader());
        assertThat(views.home().holders()).containsExactlyInAnyOrder("n2", "n3");
    }

    @Test
    void everyNodeReportsItsNumberOfCopies() throws IOException {
        useOwnCluster(NEAR_BYTES, LONG_LEASE);
        cluster.store(key("a"), "red");

        // Nodes that take more than half a second to answer are left out.
        var copyCountsByNode = await(
                () -> {
                    cluster.cached("n2", "a");
                    cluster.cached("n3", "a");
                    return cluster.copyCountsByNode("n1", Set.of("n2", "n3", "n9"));
                },
                answers -> answers.size() >= 2);

        assertThat(copyCountsByNode).containsOnlyKeys("n2", "n3");
        var copyCounts = copyCountsByNode.get("n3").getFirst();
        assertThat(copyCounts.group()).isEqualTo("data-0");
        assertThat(copyCounts.shared() + copyCounts.exclusive()).isOne();
        assertThat(copyCounts.leaseMillis()).isBetween(1L, LONG_LEASE.toMillis());
    }

    private String state(String node) {
        return cluster.look("n1", "a").nodes().stream()
                .filter(one -> one.node().equals(node))
                .map(AtNode::state)
                .findFirst()
                .orElse("");
    }

    @Test
    void unresponsiveNodeIsReported() throws IOException {
        useOwnCluster(NEAR_BYTES, LONG_LEASE);
        var gone = NODES.stream()
                .filter(node -> !node.equals(cluster.ports.leader()))
                .findFirst()
                .orElseThrow();
        cluster.stop(gone);

        var views = cluster.look(cluster.ports.leader(), "a");

        assertThat(views.nodes())
                .filteredOn(node -> !node.answered())
                .extracting(AtNode::node)
                .containsExactly(gone);
    }

    @Test
    void modifiedCopyBecomesExclusiveAfterWriteBack() {
        var stored = new CacheKey(new CacheName("stored"), "a");
        var settings = new CacheSettings(1 << 20, Freshness.NEVER_EXPIRES, 0, 1_000, Backing.REDIS);
        cluster.change("n1", new CacheCommand.Configure(stored.cache(), 1, 1, settings, 1 << 20));
        var written = cluster.store(stored, "red");
        Eventually.until(() -> cluster.read("n2", stored).copyState() == 'M', "n2 does not know that it alone has it");
        var met = (StoreAttached) cluster.change("n1", new CacheCommand.AttachStore(stored.cache(), 1, 0, "run", 0));

        var rows = List.of(new CacheCommand.Victim("a", written.version()));
        cluster.change("n1", new CacheCommand.Clean(stored.cache(), met.store().life(), 1, rows));

        Eventually.until(() -> cluster.read("n2", stored).copyState() == 'E', "n2 does not hear that the store has it");
    }

    @Test
    void missIsCachedUntilTheEntryIsWritten() {
        assertThat(cluster.cached("n3", "none").state()).isEqualTo(State.MISSING);

        cluster.write("n1", "none", "now");

        assertThat(text(cluster.read("n3", "none"))).isEqualTo("now");
    }

    @Test
    void purgeInvalidatesEveryTaggedCopy() {
        cluster.store(key("a"), "red", "warm");
        cluster.store(key("b"), "blue", "cold");
        NODES.forEach(node -> List.of("a", "b").forEach(key -> cluster.cached(node, key)));

        cluster.change("n2", new CacheCommand.Purge(cluster.cache(), List.of("warm"), false));

        for (var node : NODES) {
            assertThat(cluster.read(node, "a").state()).isEqualTo(State.MISSING);
            assertThat(cluster.read(node, "b").source()).isEqualTo(Source.LOCAL);
        }
    }

    @Test
    void clearInvalidatesEveryCopy() {
        cluster.store(key("a"), "red");
        NODES.forEach(node -> cluster.cached(node, "a"));

        cluster.change("n3", new CacheCommand.Clear(cluster.cache()));

        NODES.forEach(
                node -> assertThat(cluster.read(node, "a").state()).as(node).isEqualTo(State.MISSING));
    }

    @Test
    void noNodeServesAnExpiredEntry() {
        cluster.change("n1", CoherentCluster.write(key("a"), "red", new Freshness(700, 0, 0), List.of()));
        cluster.read("n2", "a");
        cluster.read("n3", "a");

        Eventually.until(() -> cluster.read("n1", "a").state() == State.MISSING, "it does not end");

        NODES.forEach(
                node -> assertThat(cluster.read(node, "a").state()).as(node).isEqualTo(State.MISSING));
    }

    @Test
    void writeWaitsAtMostOneLeaseForAnUnreachableNode() throws IOException {
        useOwnCluster(NEAR_BYTES, SHORT_LEASE);
        cluster.store(key("a"), "red");
        var leader = cluster.ports.leader();
        var gone =
                NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        cluster.cached(gone, "a");
        cluster.stop(gone);

        long began = System.nanoTime();
        cluster.write(leader, "a", "blue");

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LEASE_WAIT_MAX);
        assertThat(text(cluster.read(leader, "a"))).isEqualTo("blue");
    }

    /** The unreachable node keeps renewing its lease for as long as the home allows. */
    @Test
    void writeWaitsAtMostTwoLeasesForANodeThatSendsButCannotReceive() throws IOException {
        useOwnCluster(NEAR_BYTES, SHORT_LEASE);
        cluster.store(key("a"), "red");
        var leader = cluster.ports.leader();
        var unreachable = follower(leader);
        cluster.cached(unreachable, "a");
        cluster.dropMessagesTo(unreachable);

        long began = System.nanoTime();
        cluster.write(leader, "a", "blue");

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LEASE_WAIT_MAX);
        assertThat(text(cluster.read(unreachable, "a"))).isEqualTo("blue");
        assertThat(holders("a")).as("the nodes that the next write waits for").doesNotContain(unreachable);
        cluster.write(leader, "a", "green");
        assertThat(text(cluster.read(unreachable, "a"))).isEqualTo("green");
    }

    private static String follower(String leader) {
        return NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
    }

    @Test
    void infrequentReaderStillGetsACopy() throws IOException {
        useOwnCluster(NEAR_BYTES, SHORT_LEASE);
        cluster.store(key("a"), "red");
        var seldom = follower(cluster.ports.leader());
        cluster.read(seldom, "a");

        // A late renewal can cost the copy of any one read.
        var copy = await(
                () -> {
                    sleep(SHORT_LEASE.multipliedBy(2));
                    cluster.read(seldom, "a");
                    return cluster.read(seldom, "a", ONLY_IF_CACHED);
                },
                result -> result.state() != State.UNKNOWN);

        assertThat(text(copy)).isEqualTo("red");
    }

    @Test
    void staleTolerantReadIsServedFromTheLocalReplica() throws IOException {
        useOwnCluster(NEAR_BYTES, LONG_LEASE);
        cluster.store(key("a"), "red");
        var left = follower(cluster.ports.leader());
        Eventually.until(
                () -> cluster.part(left)
                                .node()
                                .group()
                                .askLocal(new CacheQuery.OfEntry(key("a")))
                                .version()
                        != 0,
                left + " does not follow");
        NODES.stream().filter(node -> !node.equals(left)).forEach(cluster::stop);

        var readResult =
                cluster.read(left, "a", new ReadConsistency(false, false, Duration.ZERO, Duration.ofMinutes(1)));

        assertThat(text(readResult)).isEqualTo("red");
        assertThat(readResult.source()).isEqualTo(Source.SUSPECT);
    }

    @Test
    void writeDoesNotWaitForANodeThatReleasedItsLease() throws IOException {
        useOwnCluster(NEAR_BYTES, SHORT_LEASE);
        cluster.store(key("a"), "red");
        var leader = cluster.ports.leader();
        var parting =
                NODES.stream().filter(node -> !node.equals(leader)).findFirst().orElseThrow();
        cluster.cached(parting, "a");

        cluster.giveUpLeases(parting);

        var home = cluster.part(leader).home();
        assertThat(holders("a")).doesNotContain(parting);
        assertThat(home.leases()).extracting(HomeCopyView.Lease::node).doesNotContain(parting);
        assertThat(text(cluster.read(parting, "a"))).isEqualTo("red");
        sleep(SHORT_LEASE);
        assertThat(cluster.read(parting, "a", ONLY_IF_CACHED).state()).isEqualTo(State.UNKNOWN);
        assertThat(home.leases()).extracting(HomeCopyView.Lease::node).doesNotContain(parting);
    }

    @Test
    void newHomeInvalidatesCopiesGrantedByTheOldOne() {
        cluster.store(key("a"), "red");
        NODES.forEach(node -> cluster.cached(node, "a"));
        var next = NODES.stream()
                .filter(node -> !node.equals(cluster.ports.leader()))
                .findFirst()
                .orElseThrow();

        cluster.ports.handOver(next);
        cluster.write(next, "a", "blue");

        NODES.forEach(node -> assertThat(text(cluster.read(node, "a"))).as(node).isEqualTo("blue"));
    }

    @Test
    void exclusiveCopyOfTheOldHomeDoesNotStayBesideASharedOne() {
        cluster.store(key("a"), "red");
        var writer = follower(cluster.ports.leader());
        var reader = cluster.ports.leader();
        assertThat(cluster.cached(writer, "a").copyState()).isEqualTo('E');

        cluster.ports.handOver(writer);
        cluster.cached(reader, "a");

        await(() -> state(writer) + state(reader), "SS"::equals);
    }

    @Test
    void idleNodesLetTheirLeasesExpireAndAppendNothing() throws IOException {
        useOwnCluster(NEAR_BYTES, SHORT_LEASE);
        cluster.store(key("a"), "red");
        NODES.forEach(node -> cluster.cached(node, "a"));

        Eventually.until(
                () -> NODES.stream().allMatch(node -> cluster.part(node).node().incarnation() == 0)
                        && cluster.part(cluster.ports.leader()).home().leases().isEmpty(),
                "leases do not end");

        // Late requests and elections may still append entries; renewals would do so every second.
        Eventually.until(this::isIdle, "the log keeps growing");
        assertThat(text(cluster.read("n2", "a"))).isEqualTo("red");
    }

    private boolean isIdle() {
        long before = cluster.ports.logLength(cluster.ports.leader());
        sleep(Duration.ofSeconds(2));
        return cluster.ports.logLength(cluster.ports.leader()) == before;
    }

    @Test
    void evictedCopiesAreReportedToTheHome() throws IOException {
        useOwnCluster(DataSize.ofKilobytes(16), LONG_LEASE);
        for (int i = 0; i < 100; i++) {
            cluster.write("n1", "k" + i, "x".repeat(500));
        }
        cluster.cached("n2", "k0");
        for (int i = 0; i < 300; i++) {
            cluster.read("n2", "k" + i % 100);
        }

        assertThat(cluster.part("n2").node().bytes()).isLessThanOrEqualTo(16 * 1_024);
        Eventually.until(
                () -> java.util.stream.IntStream.range(0, 100)
                                .filter(i -> holders("k" + i).contains("n2"))
                                .count()
                        < 40,
                "the home takes n2 for a holder of what it has dropped");
    }

    /** All nodes increment a counter; no reader may see it decrease, whatever happens to its home. */
    @Test
    void readsNeverReturnAValueOlderThanTheLastWrite() throws Exception {
        useOwnCluster(NEAR_BYTES, SHORT_LEASE);
        var newest = new AtomicLong();
        var stop = new AtomicBoolean();
        var wrong = new ConcurrentLinkedQueue<String>();
        var reads = new AtomicLong();
        var local = new AtomicLong();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var readers = new ArrayList<CompletableFuture<?>>();
            for (var node : NODES) {
                for (int i = 0; i < 3; i++) {
                    readers.add(CompletableFuture.runAsync(
                            () -> {
                                while (!stop.get()) {
                                    sleep(Duration.ofMillis(1));
                                    long before = newest.get();
                                    var readResult = cluster.read(node, "count");
                                    long seen = text(readResult).isEmpty() ? 0 : Long.parseLong(text(readResult));
                                    reads.incrementAndGet();
                                    if (readResult.source() == Source.LOCAL) {
                                        local.incrementAndGet();
                                    }
                                    if (seen < before) {
                                        wrong.add(node + " saw " + seen + " after " + before + " from "
                                                + readResult.source());
                                    }
                                }
                            },
                            threads));
                }
            }
            try {
                for (int i = 1; i <= 300; i++) {
                    cluster.write(NODES.get(i % 3), "count", Integer.toString(i));
                    newest.set(i);
                    if (i % 60 == 0) {
                        var leader = cluster.ports.leader();
                        cluster.ports.handOver(NODES.get((NODES.indexOf(leader) + 1) % 3));
                    }
                    Thread.sleep(5);
                }
            } finally {
                // Stop the readers even on failure, or the failure would not be reported until they finish.
                stop.set(true);
            }
            CompletableFuture.allOf(readers.toArray(CompletableFuture[]::new)).get();
        }

        assertThat(wrong).isEmpty();
        // The share of local reads depends on how long leases lapse; one per write shows that copies were tested.
        assertThat(local.get()).as("of " + reads.get() + " reads").isGreaterThan(newest.get());
    }
}
