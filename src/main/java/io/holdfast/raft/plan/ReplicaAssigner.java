package io.holdfast.raft.plan;

import io.holdfast.nodes.NodeCommand.Allot;
import io.holdfast.nodes.NodeRecord;
import io.holdfast.raft.group.RegistryView;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.MembershipAction.UpdateRegistry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the data groups to nodes when there are more nodes than replicas of a group. It changes one assignment at a
 * time, after the previous group has been migrated by its leader ({@link ReplicaMigration}).
 */
public final class ReplicaAssigner {

    private ReplicaAssigner() {}

    static Optional<MembershipAction> next(MembershipView view, LedGroup coordination) {
        var registry = view.registry();
        if (view.dataGroups().isEmpty() || !needsAssignments(view)) {
            return Optional.empty();
        }
        var nodes = candidates(registry, view.settings().voters());
        var before = settledNodes(view, coordination, nodes);
        if (before == null || nodes.isEmpty()) {
            return Optional.empty();
        }
        var after = target(registry, before, nodes);
        // Balancing waits for a removal, because it could undo a substitution.
        boolean isRemoving = registry.rows().stream().anyMatch(row -> row.standing() == NodeRecord.Status.RETIRING);
        for (int number = 0; number < after.size(); number++) {
            var assigned = registry.assignedNodes(number);
            boolean isKept = isRemoving
                    && assigned != null
                    && assigned.size() >= registry.copies()
                    && nodes.containsAll(assigned);
            if (!isKept && !after.get(number).equals(assigned)) {
                boolean isComplete = nodes.size() >= registry.copies()
                        && knowsAll(registry.rows(), registry.voters(), view::isAlive);
                return isComplete
                        ? Optional.of(new UpdateRegistry(new Allot(number, after.get(number))))
                        : Optional.empty();
            }
        }
        return IntStream.range(0, after.size())
                .mapToObj(number ->
                        substitute(view, number, before.get(number), usable(view, coordination, number, nodes)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static boolean needsAssignments(MembershipView view) {
        return view.registry().assignedNodes(0) != null
                || view.registry().hasSurplusNodes()
                || hasAbandonedReplica(view);
    }

    /**
     * Whether a group still contains a node that lost its disk, and whose vote went to another node meanwhile. Only an
     * assignment removes that member.
     */
    private static boolean hasAbandonedReplica(MembershipView view) {
        var registry = view.registry();
        var holders = registry.dataPeers().stream().map(PeerDirectory::nodeOf).toList();
        return registry.voters().size() >= view.settings().voters()
                && IntStream.range(0, view.dataGroups().size())
                        .mapToObj(number -> reportedPeers(view, number))
                        .flatMap(List::stream)
                        .map(PeerDirectory::nodeOf)
                        .anyMatch(node -> !holders.contains(node) && !registry.isLeaving(node));
    }

    /**
     * Tests whether a node can join the data group. It must be connected with the leader that announces the assignment,
     * and with the one that admits it. A removed node may have returned as a spare or an edge node, which cannot.
     */
    private static Predicate<String> usable(
            MembershipView view, LedGroup coordination, int number, List<String> candidates) {
        var links = view.links().current();
        var leaders = List.of(
                coordination.leader(),
                Objects.requireNonNullElse(view.dataGroups().get(number).leader(), coordination.leader()));
        return node -> view.isAlive(node)
                && candidates.contains(node)
                && leaders.stream().allMatch(leader -> links.reaches(leader, node) && links.reaches(node, leader));
    }

    /**
     * Assigns a running node in place of a failed one, if a leaving member could otherwise not be removed: because the
     * majority depends on it, or because no assigned node can take over as the leader.
     */
    private static Optional<MembershipAction> substitute(
            MembershipView view, int number, List<String> assigned, Predicate<String> isUsable) {
        var peers = reportedPeers(view, number);
        var members = peers.stream().map(PeerDirectory::nodeOf).toList();
        boolean hasSuccessor = assigned.stream().anyMatch(isUsable);
        if (members.stream().noneMatch(view.registry()::isLeaving)
                || (hasSuccessor && hasStayingMajority(view, peers, isUsable))) {
            return Optional.empty();
        }
        // An unusable node is dropped before one with a blocked link, and a node without a replica before a member.
        var failed = assigned.stream()
                .filter(node -> !isUsable.test(node) || !view.isUnimpaired(node))
                .min(Comparator.comparing(isUsable::test).thenComparing(members::contains));
        // Only a new member restores the majority, but any can be the successor.
        var running = view.registry().rows().stream()
                .filter(row -> isUsable.test(row.node()) && !assigned.contains(row.node()))
                .filter(row -> !hasSuccessor || !peers.contains(row.peer()))
                .min(Comparator.comparing(row -> peers.contains(row.peer())))
                .map(NodeRecord::node);
        if (failed.isEmpty() || running.isEmpty()) {
            return Optional.empty();
        }
        var nodes = new ArrayList<>(assigned);
        nodes.set(nodes.indexOf(failed.get()), running.get());
        return Optional.of(new UpdateRegistry(new Allot(number, nodes)));
    }

    /**
     * Whether most of the peers that are not leaving are usable, and one of them could lead. The previous peer of a
     * replaced disk does not count.
     */
    private static boolean hasStayingMajority(MembershipView view, List<String> peers, Predicate<String> isUsable) {
        var staying = peers.stream()
                .map(PeerDirectory::nodeOf)
                .filter(node -> !view.registry().isLeaving(node))
                .toList();
        long running = peers.stream()
                .filter(view.registry().dataPeers()::contains)
                .map(PeerDirectory::nodeOf)
                .filter(isUsable)
                .count();
        return 2 * running > staying.size()
                && staying.stream().anyMatch(node -> view.links().current().hasMajority(node, staying));
    }

    /** The group's peers according to its leader; empty if no leader is known. */
    private static List<String> reportedPeers(MembershipView view, int number) {
        return Objects.requireNonNullElse(view.dataGroups().get(number).reported(), List.of());
    }

    /** The nodes of each data group; null while a group is moving, or its nodes are unknown. */
    private static @Nullable List<List<String>> settledNodes(
            MembershipView view, LedGroup coordination, List<String> candidates) {
        var nodes = new ArrayList<List<String>>();
        for (int number = 0; number < view.dataGroups().size(); number++) {
            var reported = view.dataGroups().get(number).reported();
            var members = reported == null
                    ? null
                    : reported.stream().map(PeerDirectory::nodeOf).toList();
            var assigned = view.registry().assignedNodes(number);
            // A group without a leader cannot move, and a blocked link can keep one from dropping its former member.
            // The others wait for neither.
            boolean isMoving = members != null
                    && assigned != null
                    && (!members.containsAll(assigned) || assigned.stream().allMatch(view::isUnimpaired))
                    && isMoving(
                            members,
                            assigned,
                            view.registry()::isLeaving,
                            usable(view, coordination, number, candidates));
            var current = assigned == null ? members : assigned;
            if (current == null || isMoving) {
                return null;
            }
            nodes.add(current);
        }
        return nodes;
    }

    /**
     * Whether the node registry lists all live voters. Nodes register themselves, so the registry is incomplete until
     * all have done so.
     */
    public static boolean knowsAll(List<NodeRecord> rows, List<String> currentVoters, Predicate<String> isAlive) {
        var known = rows.stream().map(NodeRecord::peer).toList();
        return currentVoters.stream()
                .allMatch(peer -> known.contains(peer) || !isAlive.test(PeerDirectory.nodeOf(peer)));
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

    /**
     * The nodes that can hold data: voters, data nodes, and nodes that lost their vote with their disk and are about to
     * regain it.
     *
     * @param voters the configured number of voters
     */
    public static List<String> candidates(RegistryView registry, int voters) {
        boolean hasPlaces = registry.voters().size() < voters;
        return registry.rows().stream()
                .filter(row -> !row.isLeaving())
                .filter(row -> switch (registry.roleOf(row.node())) {
                    case DATA -> true;
                    case EDGE -> false;
                    case AUTO -> registry.voters().contains(row.peer()) || (hasPlaces && hasAssignment(registry, row));
                })
                .map(NodeRecord::node)
                .toList();
    }

    private static boolean hasAssignment(RegistryView registry, NodeRecord row) {
        return registry.assignments().stream().anyMatch(group -> group.nodes().contains(row.node()));
    }

    /** The intended nodes of each data group in alphabetical order, given the current ones. */
    public static List<List<String>> target(RegistryView registry, List<List<String>> before, List<String> candidates) {
        return Placements.moved(before, candidates, registry.dataReplicas(), registry.topology());
    }
}
