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
import io.holdfast.cache.catalog.CacheDefinition;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cache.protocol.HomeCopyView;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.ProposalGates;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.placement.Placement;
import io.holdfast.raft.LocalDataGroups;
import io.holdfast.testing.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.springframework.util.unit.DataSize;

/** Three nodes in this JVM that keep copies of one cache's entries. */
final class CoherentCluster implements AutoCloseable {

    static final List<String> NODES = List.of("n1", "n2", "n3");

    private final Map<String, CoherentGroups> groups = new ConcurrentHashMap<>();
    private final Map<String, CoherentEntryAccess> lines = new ConcurrentHashMap<>();
    private final AtomicLong requests = new AtomicLong();
    /** Nodes that receive no messages from others, except through the log. */
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    private final DataSize nearBytes;
    private final Duration lease;
    private volatile CacheDefinition definition;
    private CacheName cache;
    private int caches;
    private long firstTerm;
    final LocalDataGroups ports;
    final Map<String, String> regions = new ConcurrentHashMap<>();
    volatile int featureLevel;

    CoherentCluster(Path root, DataSize nearBytes, Duration lease) throws IOException {
        this.nearBytes = nearBytes;
        this.lease = lease;
        this.ports = new LocalDataGroups(root, 3, List.of(CachePrimitive.CACHE), this::moveIn).startAll();
    }

    /** Switches to a new cache. Its home is the preferred leader, from which the leader balancer does not move it. */
    void beginTest() {
        ports.handOver(Placement.onAll(1, NODES).leaders().getFirst());
        if (caches == 0) {
            firstTerm = term();
        }
        cache = new CacheName("things-" + ++caches);
        featureLevel = FeatureBound.CURRENT;
        regions.clear();
        configure(CacheSettings.DEFAULT, 1 << 20);
    }

    void configure(CacheSettings settings, long bytesMax) {
        definition = new CacheDefinition(cache, settings, 1, requests.incrementAndGet());
        change("n1", new CacheCommand.Configure(cache, 1, definition.version(), settings, bytesMax));
    }

    CoherentGroups node(String node) {
        return groups.get(node);
    }

    boolean hasItsFirstHome() {
        return term() == firstTerm;
    }

    private long term() {
        return atHome(new CacheKey(new CacheName("any"), "any")).term();
    }

    /** The entry according to the current home. */
    HomeCopyView atHome(CacheKey key) {
        return await(() -> part(ports.leader()).home().view(key), Objects::nonNull);
    }

    /** Repeats the call until its result meets the condition, and after the failures that clients may retry. */
    static <T> T await(Supplier<T> call, Predicate<T> condition) {
        var result = new AtomicReference<T>();
        var failure = new AtomicReference<RuntimeException>();
        Eventually.until(
                () -> {
                    try {
                        result.set(call.get());
                        return condition.test(result.get());
                    } catch (NoLeaderException | OutcomeUnknownException | FeatureMissingException e) {
                        failure.set(e);
                        return false;
                    }
                },
                () -> "last result: " + result.get() + "; last failure: " + failure.get());
        return result.get();
    }

    private static <T> T retrying(Supplier<T> call) {
        return await(call, _ -> true);
    }

    private void moveIn(String node, DataGroups data, NodeMessenger nodeMessenger, ProposalGates gates) {
        var properties = new CoherenceProperties(nearBytes, lease, lease.multipliedBy(3), 1_000, 1_000, lease);
        var clock = SuspendAwareClock.of(InstantSource.system());
        var registry = new SimpleMeterRegistry();
        var part = new CoherentGroups(new CoherentGroups.Dependencies(
                new EntryRouter(data),
                new LossyMessenger(nodeMessenger, unreachable),
                gates,
                () -> featureLevel,
                CopyPolicy.byRegion(node, other -> regions.getOrDefault(other, ""), _ -> definition),
                properties,
                clock,
                1L << 30,
                new HomeMeters(registry),
                new RefreshMeters(registry),
                () -> false,
                new PeriodicScheduler()));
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

    CacheName cache() {
        return cache;
    }

    CacheKey key(String key) {
        return new CacheKey(cache, key);
    }

    ReadResult read(String node, String key) {
        return read(node, key(key));
    }

    ReadResult read(String node, String key, ReadConsistency readConsistency) {
        return lines.get(node).read(key(key), readConsistency);
    }

    ReadResult read(String node, CacheKey key) {
        return retrying(() -> lines.get(node).read(key, ReadConsistency.LINEARIZABLE));
    }

    /** Inspects the entry from the given node, until all running nodes answer within the inspection's timeout. */
    CoherenceInspector.Views look(String node, String key) {
        return await(
                () -> new ClusterInspection(groups.get(node)).of(key(key), NODES),
                views -> views.nodes().stream().allMatch(one -> one.answered() || !groups.containsKey(one.node())));
    }

    /** Collects the number of copies on all nodes, from the given node. */
    Map<String, List<CoherenceInspector.CopyCounts>> copyCountsByNode(String node, Set<String> nodes) {
        return new ClusterInspection(groups.get(node)).copyCountsByNode(nodes);
    }

    /** Returns the node's counters for the invalidations that it sent as a home. */
    CoherenceInspector.InvalidationCounts invalidationCounts(String node) {
        return new ClusterInspection(groups.get(node)).invalidationCounts(cache);
    }

    /** The refresh counters of the node. */
    CoherenceInspector.RefreshCounts refreshCounts(String node) {
        return new ClusterInspection(groups.get(node)).refreshCounts(cache);
    }

    static String text(ReadResult readResult) {
        var content = readResult.content();
        return content == null ? "" : new String(content.value().bytes(), StandardCharsets.UTF_8);
    }

    private Request request(CacheCommand command) {
        long number = requests.incrementAndGet();
        return new Request(
                new IdempotencyKey("tests", IdempotencyKey.MINTED + "request-" + number), number, null, command);
    }

    Result change(String node, CacheCommand command) {
        var request = request(command);
        return retrying(() -> lines.get(node).change(0, request)).result();
    }

    /** Writes as a node without a lease does: the writer keeps no copy. */
    CacheResult.Written store(CacheKey key, String text, String... tags) {
        var request = request(write(key, text, Freshness.NEVER_EXPIRES, List.of(tags)));
        return (CacheResult.Written)
                retrying(() -> ports.group("n2").submit(request)).result();
    }

    CacheResult.Written write(String node, String key, String text) {
        return (CacheResult.Written) change(node, write(key(key), text, Freshness.NEVER_EXPIRES, List.of()));
    }

    static CacheCommand.Write write(CacheKey key, String text, Freshness freshness, List<String> tags) {
        var content = new EntryContent("text/plain", false, new Payload(text.getBytes(StandardCharsets.UTF_8)));
        return new CacheCommand.Write(
                key, new CacheCommand.NewEntry(content, freshness, tags), CacheCommand.ANY_VERSION, null);
    }

    CoherentGroups.Part part(String node) {
        return groups.get(node).parts().getFirst();
    }

    /** Repeats the read until the node serves it from a local copy, and returns that result. */
    ReadResult cached(String node, String key) {
        return await(() -> read(node, key), result -> result.source() == ReadResult.Source.LOCAL);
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
