package io.holdfast.raft.plan;

import io.holdfast.cluster.PeerState;
import io.holdfast.raft.group.RegistryView;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the cluster from one node. Any part of it may be stale.
 *
 * @param dataGroups the members of each data group, by number
 * @param states the results of the failure detector by node, in which this node is alive
 * @param nowMillis a monotonic time
 */
public record MembershipView(
        Settings settings,
        RegistryView registry,
        List<KnownMembers> dataGroups,
        Map<String, PeerState> states,
        Reachability links,
        long nowMillis) {

    /**
     * The configuration of the cluster.
     *
     * @param replaceAfterMillis 0 if failed nodes are never replaced
     */
    public record Settings(int voters, long replaceAfterMillis) {}

    /**
     * The peers of a data group, including one whose removal is unfinished.
     *
     * @param local according to this node's replica; null unless this node is a member
     * @param reported according to the group's leader, which may be this node; null if no leader is known
     * @param leader the node that reported them; null if no leader is known
     */
    public record KnownMembers(
            @Nullable List<String> local,
            @Nullable List<String> reported,
            @Nullable String leader) {

        /** Whether a member matches, or the members are unknown. */
        boolean mayInclude(Predicate<String> peer) {
            var peers = local == null ? reported : local;
            return peers == null || peers.stream().anyMatch(peer);
        }
    }

    public MembershipView with(RegistryView current) {
        return new MembershipView(settings, current, dataGroups, states, links, nowMillis);
    }

    LeaderSelection leaderSelection() {
        return new LeaderSelection(registry, dataGroups.size(), links.current());
    }

    /** Whether the leader stays in contact and connected with a majority, so that the group serves without the peer. */
    boolean canSpare(LedGroup group, LedGroup.Peer peer) {
        var others =
                group.members().stream().filter(other -> !other.equals(peer)).map(LedGroup.Peer::node);
        return group.hasMajorityWithout(peer) && links.current().hasMajority(group.leader(), others.toList());
    }

    /** Whether the leader can hand over to a member that is connected with a majority. */
    boolean hasSuccessor(LedGroup group) {
        return leaderSelection().rankedSuccessors(group).stream()
                .anyMatch(peer -> links.current().hasMajority(peer.node(), group.nodes()));
    }

    /** Whether the node is alive and has no blocked link, so that it can certainly join a group. */
    boolean isUnimpaired(String node) {
        return isAlive(node)
                && links.current().blocked().stream()
                        .noneMatch(link -> link.from().equals(node) || link.to().equals(node));
    }

    boolean isAlive(String node) {
        return states.get(node) == PeerState.ALIVE;
    }
}
