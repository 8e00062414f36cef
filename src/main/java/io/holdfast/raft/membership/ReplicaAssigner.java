package io.holdfast.raft.membership;

import static io.holdfast.nodes.NodePrimitive.NODES;

import io.holdfast.cluster.ClusterLayout;
import io.holdfast.cluster.PeerState;
import io.holdfast.nodes.NodeCommand.Allot;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.nodes.ReplicaAssignment;
import io.holdfast.nodes.Topology;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse.Led;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assigns the data groups to nodes, on the leader of the coordination group, when there are more nodes than replicas
 * of a group. It writes one assignment at a time to the node registry, after the previous group has been migrated. The
 * leader of each data group carries out its assignment ({@link ReplicaMigration}); a new leader of the coordination
 * group continues from the node registry.
 */
final class ReplicaAssigner {

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");

    private final PeerDirectory peerDirectory;
    private final NodeRegistry nodeRegistry;
    private final FailureDetector failureDetector;
    private final LeaderHints leaderHints;
    private final Numbers numbers;
    private final PlacementPlan plan;
    private final AtomicBoolean busy = new AtomicBoolean();

    /** The configured numbers of voters of the coordination group, of data groups, and of replicas of each. */
    record Numbers(int voters, int dataGroups, int dataReplicas) {}

    ReplicaAssigner(
            PeerDirectory peerDirectory,
            NodeRegistry nodeRegistry,
            FailureDetector failureDetector,
            LeaderHints leaderHints,
            Numbers numbers) {
        this.peerDirectory = peerDirectory;
        this.nodeRegistry = nodeRegistry;
        this.failureDetector = failureDetector;
        this.leaderHints = leaderHints;
        this.numbers = numbers;
        this.plan = new PlacementPlan(nodeRegistry, numbers);
    }

    ClusterLayout layout() {
        return plan;
    }

    /** Assigns the next group if one is due; called about every second. */
    void tick(List<LocalGroup> groups) {
        if (numbers.dataGroups() == 0 || groups.isEmpty() || !groups.getFirst().leads() || !isNeeded()) {
            return;
        }
        if (busy.compareAndSet(false, true)) {
            Thread.ofVirtual().name("apportioning").start(() -> {
                try {
                    assign(groups);
                } catch (RuntimeException e) {
                    LOG.info("no data group could be assigned yet: {}", e.getMessage());
                } finally {
                    busy.set(false);
                }
            });
        }
    }

    private boolean isNeeded() {
        return nodeRegistry.hasSurplusNodes() || nodeRegistry.assignedNodes(LocalGroups.dataGroup(0)) != null;
    }

    private void assign(List<LocalGroup> groups) {
        var coordination = groups.getFirst();
        coordination.awaitFresh();
        var rows = coordination.state().read(replica -> replica.machine(NODES).list());
        var replicaAssignments =
                coordination.state().read(replica -> replica.machine(NODES).allotments());
        var topology =
                coordination.state().read(replica -> replica.machine(NODES).topology());
        var nodes = plan.candidates(
                rows, replicaAssignments.stream().map(ReplicaAssignment::nodes).toList(), topology);
        boolean isComplete =
                nodes.size() >= nodeRegistry.copies() && knowsAll(rows, nodeRegistry.currentVoters(), this::isAlive);
        var step = isComplete && !nodes.isEmpty()
                ? next(replicaAssignments, nodes, topology, number -> led(groups, number))
                : null;
        if (step != null) {
            LOG.info("group={} is assigned to {}", LocalGroups.dataGroup(step.group()), step.nodes());
            nodeRegistry.submit(step);
        }
    }

    /**
     * Whether the node registry lists all live voters. Nodes register themselves, so the registry is incomplete until
     * all have done so.
     */
    static boolean knowsAll(List<NodeRecord> rows, List<String> currentVoters, Predicate<String> isAlive) {
        var known = rows.stream().map(NodeRecord::peer).toList();
        return currentVoters.stream()
                .allMatch(peer -> known.contains(peer) || !isAlive.test(PeerDirectory.nodeOf(peer)));
    }

    /** What the leader of the data group reports, be it this node or another; null if no leader is known. */
    private @Nullable Led led(List<LocalGroup> groups, int number) {
        var name = LocalGroups.dataGroup(number);
        return LeaderHints.own(groups).stream()
                .filter(led -> led.group().equals(name))
                .findFirst()
                .orElse(leaderHints.of(name));
    }

    /** The next assignment that changes; null while a group is moving, or if all groups are where they belong. */
    private @Nullable Allot next(
            List<ReplicaAssignment> replicaAssignments,
            Collection<String> nodes,
            Topology topology,
            Function<Integer, @Nullable Led> led) {
        var assignedNodes = new TreeMap<Integer, List<String>>();
        replicaAssignments.forEach(
                replicaAssignment -> assignedNodes.put(replicaAssignment.group(), replicaAssignment.nodes()));
        var before = new ArrayList<List<String>>();
        for (int number = 0; number < numbers.dataGroups(); number++) {
            var known = led.apply(number);
            var wanted = assignedNodes.get(number);
            if (known == null && wanted == null) {
                return null;
            }
            var there = known == null
                    ? List.<String>of()
                    : known.peers().stream().map(PeerDirectory::nodeOf).toList();
            // A group without a leader cannot move, and the others need not wait for it.
            if (known != null && wanted != null && isMoving(there, wanted)) {
                return null;
            }
            before.add(wanted == null ? there : wanted);
        }
        var after = plan.target(before, nodes, topology);
        for (int number = 0; number < after.size(); number++) {
            var step = new Allot(number, after.get(number));
            if (!Objects.equals(step.nodes(), assignedNodes.get(number))) {
                return step;
            }
        }
        return null;
    }

    private boolean isMoving(List<String> there, List<String> wanted) {
        return isMoving(there, wanted, nodeRegistry::isLeaving, this::isAlive);
    }

    /**
     * Whether the group is still being migrated and the nodes involved are alive. A migration to a leaving node is not
     * awaited, because the group will be reassigned.
     */
    static boolean isMoving(
            List<String> there, List<String> wanted, Predicate<String> isLeaving, Predicate<String> isAlive) {
        var staying = isAlive.and(isLeaving.negate());
        boolean isWaitedFor = wanted.stream().anyMatch(node -> !there.contains(node) && staying.test(node));
        boolean isLeft = there.stream().anyMatch(node -> !wanted.contains(node) && !isLeaving.test(node))
                && wanted.stream().allMatch(staying);
        return isWaitedFor || isLeft;
    }

    private boolean isAlive(String node) {
        return node.equals(peerDirectory.self().node()) || failureDetector.state(node) == PeerState.ALIVE;
    }
}
