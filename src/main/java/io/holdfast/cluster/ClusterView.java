package io.holdfast.cluster;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of the cluster as this node sees it.
 *
 * @param clusterId generated when the cluster was formed; empty until this node has joined
 * @param groups the Raft groups that this node is a member of; the coordination group comes first
 * @param nodes all known nodes, ordered by name
 * @param assignments the nodes that each data group is assigned to, by the group's name; a group that is not listed is
 *     on all nodes
 */
public record ClusterView(
        String node,
        String clusterId,
        List<RaftGroupView> groups,
        List<NodeStatus> nodes,
        Map<String, List<String>> assignments,
        ClusterLayout layout) {

    private static final Set<MembershipState> SERVING_READS =
            Set.of(MembershipState.VOTER, MembershipState.DATA, MembershipState.EDGE);

    /** A cluster without labels. */
    public ClusterView(
            String node,
            String clusterId,
            List<RaftGroupView> groups,
            List<NodeStatus> nodes,
            Map<String, List<String>> assignments) {
        this(node, clusterId, groups, nodes, assignments, ClusterLayout.UNIFORM);
    }

    /** A cluster in which every node has a replica of every group. */
    public ClusterView(String node, String clusterId, List<RaftGroupView> groups, List<NodeStatus> nodes) {
        this(node, clusterId, groups, nodes, Map.of());
    }

    /** The group that holds sessions and locks. */
    public RaftGroupView coordination() {
        return groups.getFirst();
    }

    /** The {@link #nodes} except those that have been removed from the cluster. */
    public List<NodeStatus> currentNodes() {
        return nodes.stream()
                .filter(node -> node.standing() != MembershipState.REMOVED)
                .toList();
    }

    /** The status of the node that a member of a group runs on; all of it is unknown if the node is not listed. */
    public NodeStatus statusOf(ClusterNode member) {
        return nodes.stream()
                .filter(status -> status.member().node().equals(member.node()))
                .findFirst()
                .orElseGet(() -> new NodeStatus(member, MembershipState.UNKNOWN, PeerState.UNKNOWN, -1, -1));
    }

    /** The sorted member nodes of each group, in the order of the groups; an empty list where they are unknown. */
    public Map<String, List<String>> members() {
        var members = new LinkedHashMap<String, List<String>>();
        for (var group : groups) {
            members.put(
                    group.group(),
                    group.peers().stream()
                            .map(peer -> peer.member().node())
                            .sorted()
                            .toList());
        }
        return members;
    }

    /** Whether another node reports that it cannot connect to this one, which is nevertheless running. */
    boolean isBehindBlockedLink(String name) {
        return nodes.stream().anyMatch(status -> status.blocked().contains(name));
    }

    /** The nodes that have failed, as opposed to those that only some nodes cannot reach. */
    List<String> failedNodes() {
        return nodes.stream()
                .filter(status -> status.state() == PeerState.FAILED)
                .map(status -> status.member().node())
                .filter(name -> !isBehindBlockedLink(name))
                .toList();
    }

    /** The members of a group, or its assigned nodes if it has no replica here and no leader that reports them. */
    public List<String> membersOrAssigned(String group) {
        var members = members().getOrDefault(group, List.of());
        return members.isEmpty() ? assignments.getOrDefault(group, members) : members;
    }

    /** The nodes that each data group will have after rebalancing; omits the groups that have them already. */
    public Map<String, List<String>> plannedMoves() {
        var current = new LinkedHashMap<String, List<String>>();
        groups.forEach(group -> current.put(group.group(), membersOrAssigned(group.group())));
        var planned = layout.plannedNodes(current);
        var moves = new LinkedHashMap<String, List<String>>();
        current.forEach((group, members) -> {
            var target = planned.getOrDefault(group, members);
            if (!target.equals(members)) {
                moves.put(group, target);
            }
        });
        return moves;
    }

    /** The sorted names of the group's members and of all other nodes that serve reads. */
    public List<String> servingNodes(RaftGroupView group) {
        var others = nodes.stream()
                .filter(status -> SERVING_READS.contains(status.standing()))
                .map(NodeStatus::member);
        return Stream.concat(group.peers().stream().map(PeerView::member), others)
                .map(ClusterNode::node)
                .distinct()
                .sorted()
                .toList();
    }

    public boolean leads() {
        return coordination().role() == RaftRole.LEADER && coordination().ready();
    }

    public @Nullable ClusterNode leader() {
        return coordination().leader();
    }
}
