package io.holdfast.raft.peer;

import io.holdfast.cluster.NoLeaderException;
import org.jspecify.annotations.Nullable;

/** Tells whether a blocked link separates this node from the leader of a group that serves other nodes. */
public interface LeaderLinks {

    /** Describes the blocked link; null if there is none, or the group has no such leader. Cheap to call. */
    @Nullable
    String obstacle(String group);

    /** Fails a request at once that would otherwise time out, so that its client can try another node. */
    default void require(String group) {
        var obstacle = obstacle(group);
        if (obstacle != null) {
            throw new NoLeaderException(obstacle);
        }
    }
}
