package io.holdfast.raft.group;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeRegions;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand;
import io.holdfast.nodes.NodeCommand.Locate;
import io.holdfast.nodes.NodeMachine;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.NodeResult;
import io.holdfast.nodes.NodeRole;
import io.holdfast.nodes.ReplicaAssignment;
import io.holdfast.nodes.Topology;
import io.holdfast.raft.log.AppliedState;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's copy of the node registry: the registered nodes, the voters of the coordination group, and which nodes
 * each data group is assigned to.
 */
public final class NodeRegistry implements NodeRegions {

    /** Orders the rows of different copies of one registry, oldest first. Each change adds a row or advances its time. */
    public static final Comparator<List<NodeRecord>> RECENCY = Comparator.<List<NodeRecord>>comparingLong(
                    rows -> rows.stream().mapToLong(NodeRecord::sinceMillis).sum())
            .thenComparingInt(List::size);

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private final PeerDirectory peerDirectory;
    private final Supplier<@Nullable LocalGroup> coordination;
    private final boolean hasRegistry;
    private final int dataReplicas;
    /**
     * The version of the node registry last read from this node's own replica; 0 means that it is empty and is
     * ignored.
     */
    private long version;

    private volatile List<NodeRecord> rows = List.of();
    private volatile List<ReplicaAssignment> replicaAssignments = List.of();
    private volatile Topology topology = Topology.EMPTY;

    /** The voters according to another node; null while this node reads its own replica. */
    private volatile @Nullable List<String> reportedVoters;

    /**
     * @param hasRegistry whether the coordination group has a node registry at all
     * @param dataReplicas how many nodes have a replica of each data group
     */
    public NodeRegistry(
            PeerDirectory peerDirectory,
            Supplier<@Nullable LocalGroup> coordination,
            boolean hasRegistry,
            int dataReplicas) {
        this.dataReplicas = dataReplicas;
        this.peerDirectory = peerDirectory;
        this.coordination = coordination;
        this.hasRegistry = hasRegistry;
    }

    public boolean hasRegistry() {
        return hasRegistry;
    }

    /** All nodes that this node knows of, including removed ones. */
    public List<NodeRecord> rows() {
        return rows;
    }

    /** An immutable copy of the current contents. */
    public RegistryView view() {
        return view(currentVoters());
    }

    private RegistryView view(List<String> voters) {
        return new RegistryView(rows, replicaAssignments, topology, voters, dataReplicas);
    }

    public @Nullable NodeRecord row(String node) {
        return view(List.of()).row(node);
    }

    /** Whether the node was removed from the cluster, or is being removed. */
    public boolean isLeaving(String node) {
        return view(List.of()).isLeaving(node);
    }

    public boolean isRemoved(String peer) {
        var row = row(PeerDirectory.nodeOf(peer));
        return row != null && row.peer().equals(peer) && row.standing() == NodeRecord.Status.REMOVED;
    }

    public Topology topology() {
        return topology;
    }

    /** The node's configured role; {@code AUTO} if it is unknown. */
    public NodeRole roleOf(String node) {
        return topology.locationOf(node).role();
    }

    @Override
    public String regionOf(String node) {
        return topology.locationOf(node).region();
    }

    /** Whether the registry has exactly these labels and this role for the node. */
    public boolean has(Locate location) {
        return topology.locationOf(location.node()).equals(location);
    }

    /** Adopts a voter's registry; called instead of {@link #tick()}, by the same thread, on a node without a vote. */
    public void follow(NodeMachine copy, List<String> voters) {
        reportedVoters = List.copyOf(voters);
        adopt(Contents.of(copy));
        version = 0;
    }

    /** The contents of the registry at one version. */
    private record Contents(List<NodeRecord> rows, List<ReplicaAssignment> assignments, Topology topology) {

        static Contents of(NodeMachine machine) {
            return new Contents(machine.list(), machine.assignments(), machine.topology());
        }
    }

    private void adopt(Contents contents) {
        topology = contents.topology();
        replaceRows(contents.rows());
        replicaAssignments = contents.assignments();
    }

    /** Reads the node registry again if it has changed; called several times a second by one thread. */
    public void tick() {
        reportedVoters = null;
        var group = coordination.get();
        if (hasRegistry && group != null && group.isOpen()) {
            tick(group.state());
        }
    }

    /**
     * Keeps the last known node registry while the state cannot be read, which may be permanent, instead of throwing:
     * the calling thread has other work to do.
     */
    void tick(AppliedState state) {
        try {
            long now = state.read(replica -> replica.machine(NODES).version());
            if (now != version) {
                adopt(state.read(replica -> Contents.of(replica.machine(NODES))));
                version = now;
            }
        } catch (NoLeaderException e) {
            LOG.debug("the node registry is currently unreadable", e);
        }
    }

    /**
     * The nodes that the group is assigned to, as far as this node knows; null if it is not assigned to particular
     * nodes.
     */
    public @Nullable List<String> assignedNodes(String group) {
        return view(List.of()).assignedNodes(LocalGroups.numberOf(group));
    }

    /** The assigned nodes of every data group, by the group's name. */
    public Map<String, List<String>> assignedNodes() {
        var byName = new TreeMap<String, List<String>>();
        replicaAssignments.forEach(replicaAssignment ->
                byName.put(LocalGroups.dataGroup(replicaAssignment.group()), replicaAssignment.nodes()));
        return byName;
    }

    /** Whether the node, a voter or a data node, should host a replica of the group. */
    public boolean isAssigned(String group, String node) {
        int number = LocalGroups.numberOf(group);
        return number < 0 || !hasRegistry || view().isAssigned(number, node);
    }

    /** Adopts the nodes that another node has reported, if they are more recent than the known ones. */
    public synchronized void heard(List<NodeRecord> reported) {
        if (RECENCY.compare(reported, rows) > 0) {
            replaceRows(reported);
        }
    }

    private synchronized void replaceRows(List<NodeRecord> reported) {
        for (var row : reported) {
            if (!isKnown(row)) {
                LOG.info(
                        "node={} peer={} standing={} address={}",
                        row.node(),
                        row.peer(),
                        standingOf(row),
                        row.place().address());
            }
        }
        rows = List.copyOf(reported);
        peerDirectory.learn(rows);
    }

    /** The node's standing in the terms of the API. A node that has just registered without a vote is joining. */
    private MembershipState standingOf(NodeRecord row) {
        if (row.isLeaving()) {
            return row.standing() == NodeRecord.Status.REMOVED ? MembershipState.REMOVED : MembershipState.DRAINING;
        }
        var voters = currentVoters();
        if (voters.contains(row.peer())) {
            return MembershipState.VOTER;
        }
        return switch (roleOf(row.node())) {
            case DATA -> MembershipState.DATA;
            case EDGE -> MembershipState.EDGE;
            case AUTO -> voters.isEmpty() ? MembershipState.UNKNOWN : MembershipState.JOINING;
        };
    }

    /** Whether only the timestamp differs: a node that was restarted registers again. */
    private boolean isKnown(NodeRecord reported) {
        var known = row(reported.node());
        return known != null && reported.place().equals(known.place()) && reported.standing() == known.standing();
    }

    /** The peers that may have replicas of data groups: the voters, and the data nodes that were not removed. */
    public List<String> dataPeers() {
        return view().dataPeers();
    }

    /** The voters of the coordination group, as far as this node knows; empty if it does not know them. */
    public List<String> currentVoters() {
        var reported = reportedVoters;
        if (reported != null) {
            return reported;
        }
        var here = division();
        return here == null ? List.of() : peers(here);
    }

    public static List<String> peers(RaftServer.Division here) {
        return here.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .map(Object::toString)
                .toList();
    }

    /** Includes a peer whose removal is unfinished: until then, the group also needs a majority of its previous members. */
    public static List<String> requiredPeers(RaftServer.Division here) {
        var configuration = here.getRaftConf();
        return Stream.concat(configuration.getCurrentPeers().stream(), configuration.getPreviousPeers().stream())
                .map(peer -> peer.getId().toString())
                .distinct()
                .toList();
    }

    private RaftServer.@Nullable Division division() {
        var group = coordination.get();
        return group == null ? null : group.division();
    }

    /**
     * Commits a change to the node registry, on the leader of the coordination group.
     *
     * @throws ClusterException this node does not lead, or the outcome is unknown
     */
    public NodeResult submit(NodeCommand command) {
        var group = coordination.get();
        if (group == null) {
            throw new NoLeaderException("this node has no replica of the coordination group");
        }
        return (NodeResult) group.submit(Request.unkeyed(command)).result();
    }
}
