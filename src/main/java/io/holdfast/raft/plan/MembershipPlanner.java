package io.holdfast.raft.plan;

import java.util.Optional;

/** Chooses the next membership action of a group. The result depends on the arguments alone. */
public final class MembershipPlanner {

    private MembershipPlanner() {}

    /** Returns the action of the first rule that has one. A rule that must wait has none, so it delays no other. */
    public static Optional<MembershipAction> next(MembershipView view, LedGroup group, MembershipTimers timers) {
        // First, because the other actions may need a node that this leader is not connected with.
        return LeaderReachability.next(view, group, timers)
                .or(() -> NodeRemoval.next(view, group))
                .or(() -> group.isCoordination()
                        ? NodeReplacement.next(view, group, timers).or(() -> ReplicaAssigner.next(view, group))
                        : ReplicaMigration.next(view, group))
                .or(() -> LeaderBalancer.next(view, timers));
    }
}
