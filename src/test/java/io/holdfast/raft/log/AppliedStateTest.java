package io.holdfast.raft.log;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Replicas;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppliedStateTest {

    private final AppliedState state = new AppliedState(List.of(LOCKS), Replicas.codec(List.of(LOCKS)));

    /**
     * The old state is freed before a snapshot is loaded, as both may not fit into memory, and reads must not see the
     * empty state in between.
     */
    @Test
    void aReleasedStateTakesNoMemoryAndCannotBeRead() {
        var opening = new OpenSession(new SessionId(1, 1), "worker", 30_000, Collections.emptyMap());
        state.apply(1, new LogEntry(5, List.of(new Request(null, 0, null, opening))));
        assertThat(state.heapBytes()).isPositive();

        state.release();

        assertThat(state.heapBytes()).isZero();
        assertThatThrownBy(() -> state.read(Replica::last)).isInstanceOf(NoLeaderException.class);
        assertThat((Object) state.peek(Replica::last)).isNull();
        state.replace(state.newReplica(null), 7, EventFeed.EventId.endOf(7));
        assertThat((Object) state.read(Replica::last)).isNotNull();
    }

    /** A client that has seen a change must find its event, and must not receive it when it subscribes afterwards. */
    @Test
    void eventsArePublishedTogetherWithTheirChange() {
        var opening = new OpenSession(new SessionId(1, 1), "worker", 30_000, Collections.emptyMap());

        state.apply(3, new LogEntry(5, List.of(new Request(null, 0, null, opening))));

        assertThat(state.feed().last()).isEqualTo(new EventFeed.EventId(3, 0));
    }
}
