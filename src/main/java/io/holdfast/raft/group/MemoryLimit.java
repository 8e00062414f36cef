package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.StateMemory;
import io.holdfast.cluster.UsageTally;
import io.holdfast.core.FanOutCommand;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Request;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.DiskSpace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the state to the memory of the nodes that hold it. A leader refuses requests that add state while any member
 * of the group, itself included, has no memory for them ({@link MemoryShares}); requests
 * that read or free state are still accepted. Replicas may
 * have heaps of different sizes, so this is decided before a request is logged, never when it is applied, and nodes
 * report to one another how much they can hold.
 */
public final class MemoryLimit implements StateMemory, UsageSource {

    /**
     * The state is guaranteed a quarter of its configured share, even if cached copies, the log and requests fill the
     * heap, because those can shrink.
     */
    private static final int GUARANTEED_DIVISOR = 4;

    /** A node that has not answered this many requests in a row counts as unreachable. */
    private static final int UNANSWERED_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(MemoryLimit.class);

    private final PeerDirectory peerDirectory;
    private final Supplier<List<LocalGroup>> groups;
    private final Supplier<DiskSpace.Room> disk;
    private final LongSupplier share;
    private final LongAdder refusals = new LongAdder();
    private final Map<String, Report> reports = new ConcurrentHashMap<>();
    private final HeapMeasurement heap = new HeapMeasurement();
    private final MemoryShares shares = new MemoryShares();
    private volatile long maxBytes;
    private volatile long usedBytes;
    private volatile List<PeerResponse.Capacity> capacities = List.of();
    /** The nodes whose memory is short enough for consumers to be tracked. */
    private volatile List<PeerResponse.Capacity> tracked = List.of();
    /** The nodes for which some requests are rejected. */
    private volatile Set<String> full = Set.of();

    /**
     * The last report of another node.
     *
     * @param bytesMaxSeen the highest limit for its state that it has reported
     * @param unanswered how many requests it has not answered since
     */
    private record Report(PeerResponse.Capacity capacity, long bytesMaxSeen, int unanswered) {

        private static Report first(PeerResponse.Capacity capacity) {
            return new Report(capacity, capacity.stateBytesMax(), 0);
        }

        private Report then(PeerResponse.Capacity next) {
            return isAway() ? first(next) : new Report(next, Math.max(bytesMaxSeen, next.stateBytesMax()), 0);
        }

        private Report withoutAnswer() {
            return new Report(capacity, bytesMaxSeen, unanswered + 1);
        }

        private boolean isAway() {
            return unanswered >= UNANSWERED_MAX;
        }

        /**
         * The node's estimated current capacity. An unreachable or lagging node must have room for the state that it
         * has yet to receive. Its last reported usage is irrelevant, because it restarts with an empty heap and
         * receives the current state.
         *
         * @param due the size of the groups that it is a member of
         */
        private PeerResponse.Capacity with(long due) {
            return isAway()
                    ? new PeerResponse.Capacity(capacity.node(), due, bytesMaxSeen, capacity.disk())
                    : new PeerResponse.Capacity(
                            capacity.node(),
                            Math.max(due, capacity.stateBytes()),
                            capacity.stateBytesMax(),
                            capacity.disk());
        }
    }

    /**
     * @param groups this node's replicas
     * @param disk the room on this node's disk, which is reported to the others as well
     * @param share the bytes of the heap that the state may use
     */
    public MemoryLimit(
            PeerDirectory peerDirectory,
            Supplier<List<LocalGroup>> groups,
            Supplier<DiskSpace.Room> disk,
            LongSupplier share) {
        this.peerDirectory = peerDirectory;
        this.groups = groups;
        this.disk = disk;
        this.share = share;
        this.maxBytes = share.getAsLong();
    }

    /** Measures the state, and compares it with the capacity of each node; called about every second. */
    public void tick() {
        var sizes = new HashMap<LocalGroup, Long>();
        for (var group : groups.get()) {
            sizes.put(group, group.state().heapBytes());
        }
        usedBytes = sizes.values().stream().mapToLong(Long::longValue).sum();
        long shareBytes = share.getAsLong();
        maxBytes = heap.stateBytesMax(usedBytes, shareBytes / GUARANTEED_DIVISOR, shareBytes);
        var others = peerDirectory.others();
        reports.keySet().retainAll(others.stream().map(ClusterNode::node).collect(Collectors.toSet()));

        var known = new ArrayList<>(List.of(own()));
        reports.forEach((node, other) -> {
            long due = sizes.entrySet().stream()
                    .filter(size -> isIn(size.getKey(), node))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            known.add(other.with(due));
        });
        capacities = List.copyOf(known);
        var tally = new UsageTally();
        var pressed = reaching(MemoryShares.TRACKED_PERCENT);
        if (!pressed.isEmpty()) {
            reportUsage(tally);
        }
        shares.update(tally);
        tracked = pressed;
        updateFull(tally);
    }

    private List<PeerResponse.Capacity> reaching(int percent) {
        return capacities.stream()
                .filter(node -> excessBytes(node, percent) >= 0)
                .toList();
    }

    private static long excessBytes(PeerResponse.Capacity node, int percent) {
        return node.stateBytes() - node.stateBytesMax() / 100 * percent;
    }

    /** Records the outcome of a request for the node's capacity; null if it has failed. */
    public void heard(String node, PeerResponse.@Nullable Capacity capacity) {
        if (capacity != null && capacity.node().equals(node)) {
            reports.merge(node, Report.first(capacity), (known, _) -> known.then(capacity));
        } else {
            reports.computeIfPresent(node, (_, known) -> known.withoutAnswer());
        }
    }

    private static boolean isIn(LocalGroup group, String node) {
        var here = group.division();
        return here != null
                && NodeRegistry.peers(here).stream().map(PeerDirectory::nodeOf).anyMatch(node::equals);
    }

    private static String describe(PeerResponse.Capacity node) {
        return "node %s has no memory for more state: its state uses %d MB of heap, and the limit is %d MB"
                .formatted(node.node(), node.stateBytes() >> 20, node.stateBytesMax() >> 20);
    }

    private void updateFull(UsageTally tally) {
        var nodes = new HashSet<String>();
        for (var node : fullNodes()) {
            nodes.add(node.node());
            if (!full.contains(node.node())) {
                LOG.warn(
                        "{}; large consumers cannot grow until data is removed; largest here: {}",
                        describe(node),
                        tally.largest());
            }
        }
        full.stream()
                .filter(node -> !nodes.contains(node))
                .forEach(node -> LOG.info("node {} is below its memory limit again", node));
        full = nodes;
    }

    /** The capacity that this node reports to the others. */
    public PeerResponse.Capacity own() {
        return new PeerResponse.Capacity(peerDirectory.self().node(), usedBytes, maxBytes, disk.get());
    }

    /** The nodes that lack the memory for some requests, as far as this one knows. */
    public List<PeerResponse.Capacity> fullNodes() {
        return reaching(MemoryShares.SHARED_PERCENT);
    }

    /** Whether any node lacks the memory for some requests, as far as this one knows. */
    public boolean isFull() {
        return !full.isEmpty();
    }

    /** The room on another node's disk, as last reported. */
    DiskSpace.Room disk(String node) {
        var known = reports.get(node);
        return known == null ? DiskSpace.Room.AMPLE : known.capacity().disk();
    }

    /** Whether another node has reported its capacity. */
    public boolean knows(String node) {
        return reports.containsKey(node);
    }

    /**
     * Checks whether all members of the group have memory for a request.
     *
     * @throws NoRoomException if the request adds state, and a member of the group has no memory for it
     */
    void require(LocalGroup group, Request request) {
        if (tracked.isEmpty()
                || !request.command().needsRoom()
                || !group.state().read(replica -> replica.growsBy(request))) {
            return;
        }
        var consumers = group.state().read(replica -> replica.consumersOf(request.command()));
        for (var node : tracked) {
            var reason = shares.refusal(request, consumers, node.stateBytes(), node.stateBytesMax());
            if (reason != null && holds(node, group)) {
                refusals.increment();
                throw new NoRoomException(NoRoomException.Resource.MEMORY, describe(node) + "; " + reason);
            }
        }
        shares.admitted(request, consumers);
    }

    /** Returns a request that skips the subscribers for which a member lacks memory; null if there are none. */
    @Nullable
    Request withoutLargeSubscribers(LocalGroup group, Request request) {
        if (tracked.isEmpty() || !MemoryShares.canSkip(request)) {
            return null;
        }
        var command = (FanOutCommand) request.command();
        var members = tracked.stream().filter(node -> holds(node, group)).toList();
        var skipping = group.state().read(replica -> replica.consumersOf(command)).stream()
                .filter(consumer -> members.stream()
                        .anyMatch(node -> shares.mustSkip(request, consumer, node.stateBytes(), node.stateBytesMax())))
                .toList();
        shares.admitted(request, Set.copyOf(skipping));
        return skipping.isEmpty() ? null : request.withCommand(command.skipping(skipping));
    }

    private boolean holds(PeerResponse.Capacity node, LocalGroup group) {
        return node.node().equals(peerDirectory.self().node()) || isIn(group, node.node());
    }

    @Override
    public void identifySubscribers(Function<LimitConsumer, @Nullable Subscriber> subscribers) {
        shares.identifySubscribers(subscribers);
    }

    /** Reports this node's memory, and the tables of its replicas. */
    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.STATE_MEMORY, usedBytes, maxBytes);
        groups.get().forEach(group -> group.state().reportUsage(report));
    }

    @Override
    public long usedBytes() {
        return usedBytes;
    }

    @Override
    public long maxBytes() {
        return maxBytes;
    }

    @Override
    public long refusals() {
        return refusals.sum();
    }

    @Override
    public long excessBytes(String group, int percent) {
        var here = groups.get().stream().filter(one -> one.name().equals(group)).findAny();
        return capacities.stream()
                .filter(node -> here.isEmpty() || isIn(here.get(), node.node()))
                .mapToLong(node -> excessBytes(node, percent))
                .max()
                .orElse(-maxBytes);
    }
}
