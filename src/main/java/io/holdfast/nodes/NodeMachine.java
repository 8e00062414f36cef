package io.holdfast.nodes;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Limit;
import io.holdfast.core.Machine;
import io.holdfast.core.MetadataMachine;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.core.Topic;
import io.holdfast.core.UsageReport;
import io.holdfast.nodes.NodeCommand.Allot;
import io.holdfast.nodes.NodeCommand.Enlist;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeCommand.PreferLeader;
import io.holdfast.nodes.NodeCommand.PreferRegions;
import io.holdfast.nodes.NodeCommand.Remove;
import io.holdfast.nodes.NodeCommand.Retire;
import io.holdfast.nodes.NodeRecord.Status;
import io.holdfast.nodes.NodeResult.Reason;
import io.holdfast.nodes.NodeResult.Refused;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the node registry. It stores the nodes' addresses and labels, which nodes the groups have to remove, and
 * which nodes each data group is assigned to. It does not decide which nodes vote; the configurations of the Raft
 * groups do.
 *
 * <p>Invariants: INV-1 at most one node is being removed at a time; INV-2 a removed node can rejoin only with a new
 * peer id; INV-3 at least one node is active unless the registry is empty; INV-4 no data group is assigned to a node
 * that is leaving at that time.
 */
public final class NodeMachine implements Machine<NodeCommand>, MetadataMachine {

    /**
     * Written in place of the number of assignments to announce a {@link Topology} row. A registry without a topology
     * has neither, so earlier versions can read its snapshots during an upgrade.
     */
    private static final int TOPOLOGY_FOLLOWS = -1;

    private final TreeMap<String, NodeRecord> rows = new TreeMap<>();
    private final TreeMap<Integer, ReplicaAssignment> replicaAssignments = new TreeMap<>();
    private Topology topology = Topology.EMPTY;
    private long version;

    @Override
    public CommandOutcome<NodeResult> apply(Stamp at, NodeCommand command) {
        return switch (command) {
            case Enlist enlist -> enlist(at, enlist);
            case Retire retire -> retire(at, retire);
            case Remove remove -> remove(at, remove);
            case Allot allot -> allot(at, allot);
            case Locate location -> locate(at, location);
            case PreferRegions(var regions) ->
                update(at, topology.withLeaderRegions(regions), new NodeRegistryEvent.RegionsPreferred(regions));
            case PreferLeader leader -> preferLeader(at, leader);
            case NodeCommand.Report report ->
                CommandOutcome.of(new NodeResult.Recorded(), new NodeRegistryEvent.Reported(report));
        };
    }

    private CommandOutcome<NodeResult> enlist(Stamp at, Enlist place) {
        var known = rows.get(place.node());
        var enlisted = new NodeResult.Enlisted(place.node(), place.peer());
        if (known != null && isOut(known, place)) {
            return refused(Reason.OUT);
        }
        if (known != null && known.place().equals(place)) {
            return CommandOutcome.of(enlisted);
        }
        if (known == null && rows.size() >= NodeLimits.NODES_MAX && !forgetRemoved()) {
            return refused(Reason.NODES_MAX);
        }
        put(at, new NodeRecord(place, Status.ACTIVE, at.millis()));
        return CommandOutcome.of(
                enlisted, new NodeRegistryEvent.Enlisted(place.node(), place.peer(), place.address(), place.client()));
    }

    /** Whether the node cannot be registered: it is being removed, or was removed under the same peer id. */
    private static boolean isOut(NodeRecord known, Enlist place) {
        return switch (known.standing()) {
            case ACTIVE -> false;
            case RETIRING -> true;
            case REMOVED -> known.peer().equals(place.peer());
        };
    }

    private boolean forgetRemoved() {
        var eldest = rows.values().stream()
                .filter(row -> row.standing() == Status.REMOVED)
                .min(Comparator.comparingLong(NodeRecord::sinceMillis).thenComparing(NodeRecord::node));
        eldest.ifPresent(row -> rows.remove(row.node()));
        return eldest.isPresent();
    }

    private CommandOutcome<NodeResult> retire(Stamp at, Retire retire) {
        var known = rows.get(retire.node());
        var retiring = retiring();
        if (known == null || known.standing() == Status.REMOVED) {
            return refused(Reason.UNKNOWN_NODE);
        }
        if (retiring != null) {
            return retiring.equals(known)
                    ? CommandOutcome.of(new NodeResult.Retiring(known.node()))
                    : refused(Reason.BUSY);
        }
        if (rows.values().stream().filter(row -> !row.isLeaving()).count() == 1) {
            return refused(Reason.LAST_NODE);
        }
        put(at, new NodeRecord(known.place(), Status.RETIRING, at.millis()));
        return CommandOutcome.of(
                new NodeResult.Retiring(known.node()),
                new NodeRegistryEvent.Retiring(known.node(), known.peer(), retire.cause()));
    }

    private CommandOutcome<NodeResult> remove(Stamp at, Remove remove) {
        var known = rows.get(remove.node());
        if (known == null || !known.isLeaving() || !known.peer().equals(remove.peer())) {
            return refused(Reason.UNKNOWN_NODE);
        }
        var removed = new NodeResult.Removed(known.node());
        if (known.standing() == Status.REMOVED) {
            return CommandOutcome.of(removed);
        }
        topology = topology.withLocation(Locate.unset(known.node()));
        put(at, new NodeRecord(known.place(), Status.REMOVED, at.millis()));
        return CommandOutcome.of(removed, new NodeRegistryEvent.Removed(known.node(), known.peer()));
    }

    private CommandOutcome<NodeResult> allot(Stamp at, Allot allot) {
        if (!allot.nodes().stream().allMatch(this::isActive)) {
            return refused(Reason.UNKNOWN_NODE);
        }
        var allotted = new NodeResult.Allotted(allot.group());
        var known = replicaAssignments.get(allot.group());
        if (known != null && known.nodes().equals(allot.nodes())) {
            return CommandOutcome.of(allotted);
        }
        replicaAssignments.put(allot.group(), new ReplicaAssignment(allot.group(), allot.nodes(), at.millis()));
        layoutChanged(at);
        return CommandOutcome.of(allotted, new NodeRegistryEvent.Allotted(allot.group(), allot.nodes()));
    }

    private CommandOutcome<NodeResult> locate(Stamp at, Locate location) {
        if (!isActive(location.node())) {
            return refused(Reason.UNKNOWN_NODE);
        }
        var event = new NodeRegistryEvent.Located(location.node(), location.zone(), location.region(), location.role());
        return update(at, topology.withLocation(location), event);
    }

    private CommandOutcome<NodeResult> update(Stamp at, Topology updated, NodeRegistryEvent event) {
        if (updated.equals(topology)) {
            return CommandOutcome.of(new NodeResult.Recorded());
        }
        topology = updated;
        layoutChanged(at);
        return CommandOutcome.of(new NodeResult.Recorded(), event);
    }

    private CommandOutcome<NodeResult> preferLeader(Stamp at, PreferLeader leader) {
        if (!isActive(leader.node())) {
            return refused(Reason.UNKNOWN_NODE);
        }
        topology = topology.withLeader(leader);
        version = at.sequence();
        return CommandOutcome.of(
                new NodeResult.Recorded(), new NodeRegistryEvent.LeaderPreferred(leader.group(), leader.node()));
    }

    private boolean isActive(String node) {
        var known = rows.get(node);
        return known != null && !known.isLeaving();
    }

    private static CommandOutcome<NodeResult> refused(Reason reason) {
        return CommandOutcome.of(new Refused(reason));
    }

    private void put(Stamp at, NodeRecord row) {
        rows.put(row.node(), row);
        layoutChanged(at);
    }

    /** Advances the version, and discards the leaders that were chosen for the previous layout. */
    private void layoutChanged(Stamp at) {
        topology = topology.withoutLeaders();
        version = at.sequence();
    }

    /** The node that is being removed; null if none is. */
    public @Nullable NodeRecord retiring() {
        return rows.values().stream()
                .filter(row -> row.standing() == Status.RETIRING)
                .findFirst()
                .orElse(null);
    }

    public @Nullable NodeRecord find(String node) {
        return rows.get(node);
    }

    /** All nodes by name, including removed ones. */
    public List<NodeRecord> list() {
        return List.copyOf(rows.values());
    }

    /** The assignments of data groups to nodes, by group number; a group without one is on all nodes. */
    public List<ReplicaAssignment> assignments() {
        return List.copyOf(replicaAssignments.values());
    }

    /** The registry's version, which increases with each change. */
    public long version() {
        return version;
    }

    @Override
    public long revision() {
        return version;
    }

    @Override
    public Topic changes() {
        return new NodeRegistryEvent.RegistryTopic();
    }

    public Topology topology() {
        return topology;
    }

    /** The number of nodes that are not leaving. */
    public long activeCount() {
        return rows.values().stream().filter(row -> !row.isLeaving()).count();
    }

    private record Head(long version) {}

    private record AllotmentCount(int count) {}

    @Override
    public void save(RowSink sink) {
        sink.put(new Head(version));
        if (!topology.equals(Topology.EMPTY)) {
            sink.put(new AllotmentCount(TOPOLOGY_FOLLOWS));
            sink.put(topology);
        }
        sink.put(new AllotmentCount(replicaAssignments.size()));
        replicaAssignments.values().forEach(sink::put);
        rows.values().forEach(sink::put);
    }

    @Override
    public void load(RowSource source, int saved) {
        version = source.take(Head.class).version();
        // Snapshots in the first format have no assignments: all nodes had all groups.
        int left = saved < 2 ? 0 : source.take(AllotmentCount.class).count();
        if (left == TOPOLOGY_FOLLOWS) {
            topology = source.take(Topology.class);
            left = source.take(AllotmentCount.class).count();
        }
        for (; left > 0; left--) {
            var replicaAssignment = source.take(ReplicaAssignment.class);
            replicaAssignments.put(replicaAssignment.group(), replicaAssignment);
        }
        while (source.hasNext()) {
            var row = source.take(NodeRecord.class);
            rows.put(row.node(), row);
        }
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.NODES, activeCount(), NodeLimits.NODES_MAX);
    }
}
