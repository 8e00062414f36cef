package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.CoherenceInspector;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.cluster.ProposalGates;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.raft.LocalDataGroups;
import io.holdfast.testing.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.springframework.util.unit.DataSize;

/** Three nodes in this JVM that keep copies of one cache's entries. */
final class CoherentCluster implements AutoCloseable {

    static final CacheName CACHE = new CacheName("things");
    static final Duration LEASE = Duration.ofSeconds(1);

    private final Map<String, CoherentGroups> groups = new ConcurrentHashMap<>();
    private final Map<String, CoherentEntryAccess> lines = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();
    /** Nodes that receive no messages from others, except through the log. */
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    private final DataSize nearBytes;
    final LocalDataGroups ports;

    CoherentCluster(Path root, DataSize nearBytes) throws IOException {
        this.nearBytes = nearBytes;
        this.ports = new LocalDataGroups(root, 3, List.of(CachePrimitive.CACHE), this::moveIn).startAll();
        ports.leader();
        change("n1", new CacheCommand.Configure(CACHE, 1, 1, CacheSettings.DEFAULT, 1 << 20));
    }

    private void moveIn(String node, DataGroups data, NodeMessenger nodeMessenger, ProposalGates gates) {
        var properties = new CoherenceProperties(nearBytes, LEASE, Duration.ofSeconds(3), 1_000, 1_000, LEASE);
        var clock = SuspendAwareClock.ofThisMachine();
        var registry = new SimpleMeterRegistry();
        var part = new CoherentGroups(new CoherentGroups.Dependencies(
                new EntryRouter(data),
                new LossyMessenger(nodeMessenger, unreachable),
                gates,
                properties,
                clock,
                new HomeMeters(registry),
                new RefreshMeters(registry)));
        groups.put(node, part);
        lines.put(node, new CoherentEntryAccess(part, clock));
        part.start();
    }

    /** Drops messages to unreachable nodes. Their outgoing messages and log replication are unaffected. */
    private record LossyMessenger(NodeMessenger nodeMessenger, Set<String> unreachable) implements NodeMessenger {

        @Override
        public String self() {
            return nodeMessenger.self();
        }

        @Override
        public CompletableFuture<Payload> ask(String node, Payload question, Duration timeout) {
            return unreachable.contains(node)
                    ? new CompletableFuture<Payload>().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    : nodeMessenger.ask(node, question, timeout);
        }

        @Override
        public void receive(UnaryOperator<Payload> answers) {
            nodeMessenger.receive(answers);
        }
    }

    void dropMessagesTo(String node) {
        unreachable.add(node);
    }

    static CacheKey key(String key) {
        return new CacheKey(CACHE, key);
    }

    ReadResult read(String node, String key) {
        return lines.get(node).read(key(key), ReadConsistency.LINEARIZABLE);
    }

    ReadResult read(String node, String key, ReadConsistency readConsistency) {
        return lines.get(node).read(key(key), readConsistency);
    }

    ReadResult read(String node, CacheKey key) {
        return lines.get(node).read(key, ReadConsistency.LINEARIZABLE);
    }

    /** Inspects the entry on all nodes, from the given node. */
    CoherenceInspector.Views look(String node, String key) {
        return new ClusterInspection(groups.get(node)).of(key(key), List.of("n1", "n2", "n3"));
    }

    /** Collects the number of copies on all nodes, from the given node. */
    Map<String, List<CoherenceInspector.CopyCounts>> copyCountsByNode(String node, Set<String> nodes) {
        return new ClusterInspection(groups.get(node)).copyCountsByNode(nodes);
    }

    /** Returns the node's counters for the invalidations that it sent as a home. */
    CoherenceInspector.InvalidationCounts invalidationCounts(String node) {
        return new ClusterInspection(groups.get(node)).invalidationCounts(CACHE);
    }

    /** The refresh counters of the node. */
    CoherenceInspector.RefreshCounts refreshCounts(String node) {
        return new ClusterInspection(groups.get(node)).refreshCounts(CACHE);
    }

    static String text(ReadResult readResult) {
        var content = readResult.content();
        return content == null ? "" : new String(content.value().bytes(), StandardCharsets.UTF_8);
    }

    Result change(String node, CacheCommand command) {
        long number = requests.incrementAndGet();
        var request = new Request(
                new IdempotencyKey("tests", IdempotencyKey.MINTED + "request-" + number), number, null, command);
        return lines.get(node).change(0, request).result();
    }

    CacheResult.Written write(String node, String key, String text, String... tags) {
        return (CacheResult.Written) change(node, write(key, text, Freshness.NEVER_EXPIRES, List.of(tags)));
    }

    static CacheCommand.Write write(String key, String text, Freshness freshness, List<String> tags) {
        var content = new EntryContent("text/plain", false, new Payload(text.getBytes(StandardCharsets.UTF_8)));
        return new CacheCommand.Write(
                key(key), new CacheCommand.NewEntry(content, freshness, tags), CacheCommand.ANY_VERSION, null);
    }

    CoherentGroups.Part part(String node) {
        return groups.get(node).parts().getFirst();
    }

    /** Repeats the read until the node serves it from a local copy, and returns that result. */
    ReadResult cached(String node, String key) {
        Eventually.until(() -> read(node, key).source() == ReadResult.Source.LOCAL, node + " keeps no copy of " + key);
        return read(node, key);
    }

    /** Releases the leases, as a node does before it stops. */
    void giveUpLeases(String node) {
        groups.get(node).giveUpLeases(Duration.ofSeconds(30));
    }

    /** Resets the node's coherence state, as a restart would. */
    void stop(String node) {
        ports.stop(node);
        groups.remove(node).close();
        lines.remove(node);
    }

    @Override
    public void close() {
        ports.close();
        groups.values().forEach(CoherentGroups::close);
    }
}
