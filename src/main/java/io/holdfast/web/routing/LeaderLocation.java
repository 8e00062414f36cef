package io.holdfast.web.routing;

import io.holdfast.cluster.ClusterNode;

/** Where the leader of the coordination group is, and so where a mutation has to go. */
sealed interface LeaderLocation {

    /** This node leads. */
    record Here() implements LeaderLocation {}

    /** Another node leads. */
    record There(ClusterNode leader) implements LeaderLocation {}

    /** This node knows of no leader, or is itself the leader but not ready yet. */
    record Unknown() implements LeaderLocation {}

    LeaderLocation HERE = new Here();
    LeaderLocation UNKNOWN = new Unknown();

    /** Whether a leader is known and is a node other than the given one. */
    default boolean isOtherThan(ClusterNode leader) {
        return switch (this) {
            case Here _ -> true;
            case There there -> !there.leader().peer().equals(leader.peer());
            case Unknown _ -> false;
        };
    }
}
