package io.holdfast.raft.plan;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.plan.MembershipAction.Transfer;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Moves the leadership to one of the {@linkplain LinkMatrix#bestLeaders best leaders} while links are blocked. */
final class LeaderReachability {

    private LeaderReachability() {}

    static Optional<MembershipAction> next(MembershipView view, LedGroup group, MembershipTimers timers) {
        var links = view.links().current();
        if (links.blocked().isEmpty()) {
            return Optional.empty();
        }
        var leader = group.leader();
        var candidates = candidates(view, group);
        var best = links.bestLeaders(candidates, group.nodes());
        // A leader that is best with the recently blocked links stays, or a flapping link would move it back and forth.
        if (best.contains(leader)
                || view.links().recent().bestLeaders(candidates, group.nodes()).contains(leader)) {
            return Optional.empty();
        }
        boolean isServing = links.hasMajority(leader, group.nodes());
        // With packet loss, the links of a node fail in turn, so no other leader would serve it for long.
        if (isServing && view.links().affectsOnlyImpairedFollowers(leader)) {
            return Optional.empty();
        }
        var successors = view.leaderSelection().rankedSuccessors(group).stream()
                .filter(peer -> links.hasMajority(peer.node(), group.nodes()))
                .filter(peer -> !isServing
                        || (!view.links().impaired().contains(peer.node())
                                && !view.links().hasSuspectedLink(peer.node())
                                && !group.lags(peer)
                                && !timers.awaitsRetry(peer.node(), view.nowMillis())))
                .toList();
        // Only a node that the leader reaches can succeed it, so the leadership may have to pass through another one.
        boolean needsDetour = !isServing || best.stream().noneMatch(node -> links.reaches(leader, node));
        Predicate<String> leadsToBest = node -> best.stream().anyMatch(target -> links.reaches(node, target));
        return first(successors, best::contains)
                .or(() -> first(successors, node -> needsDetour && leadsToBest.test(node)))
                .or(() -> first(successors, _ -> !isServing));
    }

    /** The nodes that balancing may choose: those that this rule would not move the leadership away from. */
    static List<String> balancingTargets(MembershipView view, LedGroup group) {
        if (view.links().affectsOnlyImpairedFollowers(group.leader())) {
            return group.nodes();
        }
        var candidates = candidates(view, group);
        var recent = view.links().recent().bestLeaders(candidates, group.nodes());
        return view.links().current().bestLeaders(candidates, group.nodes()).stream()
                .filter(recent::contains)
                .toList();
    }

    /** The leader, and the members that may replace it. Even an impaired one is better than a leader without service. */
    private static List<String> candidates(MembershipView view, LedGroup group) {
        var links = view.links();
        var staying = view.leaderSelection().staying(group);
        boolean isServing = links.current().hasMajority(group.leader(), group.nodes());
        Predicate<Peer> mayLead = peer -> staying.contains(peer)
                && peer.trust().permits(Duty.LEAD)
                && !(isServing && links.impaired().contains(peer.node()));
        return group.members().stream()
                .filter(peer -> group.isLeader(peer) || mayLead.test(peer))
                .map(Peer::node)
                .toList();
    }

    private static Optional<MembershipAction> first(List<Peer> successors, Predicate<String> isSuitable) {
        return successors.stream()
                .filter(peer -> isSuitable.test(peer.node()))
                .findFirst()
                .map(peer -> new Transfer(TransferReason.BLOCKED_LINK, peer.id()));
    }
}
