package io.holdfast.raft.group;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.StateMemory;
import io.holdfast.core.Request;
import io.holdfast.raft.config.MemoryProperties;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.storage.DiskSpace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the state to the memory of the nodes that hold it. A leader refuses requests that add state while any member
 * of the group, itself included, has no memory left; requests that read or free state are still accepted. Replicas may
 * have heaps of different sizes, so this is decided before a request is logged, never when it is applied, and nodes
 * report to one another how much they can hold.
 */
public final class MemoryLimit implements StateMemory {

    /**
     * The state is guaranteed a quarter of its configured share, even if cached copies, the log and requests fill the
     * heap, because those can shrink.
     */
    private static final int GUARANTEED_DIVISOR = 4;

    private static final long RPC_TIMEOUT_MILLIS = 2_000;

    /** A node that has not answered this many requests in a row counts as unreachable. */
    private static final int UNANSWERED_MAX = 3;

    private static final Logger LOG = LoggerFactory.getLogger(MemoryLimit.class);

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Supplier<List<LocalGroup>> groups;
    private final Supplier<DiskSpace.Room> disk;
    private final LongAdder refusals = new LongAdder();
    private final Map<String, Report> reports = new ConcurrentHashMap<>();
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final HeapMeasurement heap = new HeapMeasurement();
    private volatile long share = maxBytesOf(MemoryProperties.PERCENT_DEFAULT);
    private volatile long maxBytes = share;
    private volatile long usedBytes;
    private volatile List<PeerResponse.Capacity> capacities = List.of();
    /** The nodes that have no memory left, each with the message for clients and the log. */
    private volatile Map<String, String> full = Map.of();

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
     */
    public MemoryLimit(
            PeerDirectory peerDirectory,
            PeerClients peerClients,
            Supplier<List<LocalGroup>> groups,
            Supplier<DiskSpace.Room> disk) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.groups = groups;
        this.disk = disk;
    }

    public static long maxBytesOf(int heapPercent) {
        return Runtime.getRuntime().maxMemory() / 100 * heapPercent;
    }

    /** Sets the memory limit of the state; must be called before the node starts. */
    public void allow(long bytes) {
        share = bytes;
        maxBytes = bytes;
    }

    /** Measures the state, and asks the other nodes for their capacity; called about every second. */
    public void tick() {
        var sizes = new HashMap<LocalGroup, Long>();
        for (var group : groups.get()) {
            sizes.put(group, group.state().heapBytes());
        }
        usedBytes = sizes.values().stream().mapToLong(Long::longValue).sum();
        maxBytes = heap.stateBytesMax(usedBytes, share / GUARANTEED_DIVISOR, share);
        var others = peerDirectory.others();
        others.forEach(this::ask);
        reports.keySet().retainAll(others.stream().map(ClusterNode::node).collect(Collectors.toSet()));

        var without = new HashMap<String, String>();
        var known = new ArrayList<>(List.of(own()));
        reports.forEach((node, other) -> {
            long due = sizes.entrySet().stream()
                    .filter(size -> isIn(size.getKey(), node))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            known.add(other.with(due));
        });
        known.forEach(capacity -> note(without, capacity));
        capacities = List.copyOf(known);
        logChanges(without);
        full = Map.copyOf(without);
    }

    private void ask(ClusterNode other) {
        if (asked.add(other.node())) {
            var unused = peerClients
                    .ask(other.address(), new PeerRequest.AskCapacity(), RPC_TIMEOUT_MILLIS)
                    .whenComplete((answer, _) -> {
                        asked.remove(other.node());
                        if (answer instanceof PeerResponse.Capacity capacity
                                && capacity.node().equals(other.node())) {
                            reports.merge(other.node(), Report.first(capacity), (known, _) -> known.then(capacity));
                        } else {
                            reports.computeIfPresent(other.node(), (_, known) -> known.withoutAnswer());
                        }
                    });
        }
    }

    private static boolean isIn(LocalGroup group, String node) {
        var here = group.division();
        return here != null
                && NodeRegistry.peers(here).stream().map(PeerDirectory::nodeOf).anyMatch(node::equals);
    }

    private static void note(Map<String, String> without, PeerResponse.Capacity capacity) {
        if (capacity.stateBytes() >= capacity.stateBytesMax()) {
            without.put(
                    capacity.node(),
                    "node %s has no memory for more state: its state uses %d MB of heap, and the limit is %d MB"
                            .formatted(capacity.node(), capacity.stateBytes() >> 20, capacity.stateBytesMax() >> 20));
        }
    }

    private void logChanges(Map<String, String> without) {
        for (var node : without.keySet()) {
            if (!full.containsKey(node)) {
                LOG.warn("{}; requests that add state are rejected until data is removed", without.get(node));
            }
        }
        for (var node : full.keySet()) {
            if (!without.containsKey(node)) {
                LOG.info("node {} is below its memory limit again", node);
            }
        }
    }

    /** The capacity that this node reports to the others. */
    public PeerResponse.Capacity own() {
        return new PeerResponse.Capacity(peerDirectory.self().node(), usedBytes, maxBytes, disk.get());
    }

    /** Whether any node has no memory left, as far as this one knows. */
    public boolean isFull() {
        return !full.isEmpty();
    }

    /** The room on another node's disk, as last reported; nodes of earlier versions report none. */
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
        if (full.isEmpty() || !request.command().needsRoom()) {
            return;
        }
        var reason = reason(group);
        // A retry gets its stored result and adds no data.
        if (reason != null && !group.state().read(replica -> replica.isAnswered(request))) {
            refusals.increment();
            throw new NoRoomException(NoRoomException.Resource.MEMORY, reason);
        }
    }

    private @Nullable String reason(LocalGroup group) {
        for (var node : full.entrySet()) {
            if (node.getKey().equals(peerDirectory.self().node()) || isIn(group, node.getKey())) {
                return node.getValue();
            }
        }
        return null;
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
                .mapToLong(node -> node.stateBytes() - node.stateBytesMax() / 100 * percent)
                .max()
                .orElse(-maxBytes);
    }
}
