package io.holdfast.actuator;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.NodeReport;
import io.holdfast.cluster.ReplicaVerification.ReplicaReport;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeReadinessTest {

    private static final ClusterNode LEADER =
            new ClusterNode("n2", "n2", "127.0.0.1:7082", URI.create("http://127.0.0.1:8082"));
    private static final long WAIT = NodeReadiness.LEADER_WAIT.toNanos();

    enum State {
        READY,
        UNREADY,
        LEADERLESS;

        RaftGroupView of(String group) {
            var leader = this == LEADERLESS ? null : LEADER;
            return new RaftGroupView(
                    group, "n1", RaftRole.FOLLOWER, this == READY, 1, leader, 9, 9, 0, 0, "", -1, List.of());
        }
    }

    private final NodeReadiness readiness = new NodeReadiness();
    private ReplicaVerdict verdict = ReplicaVerdict.MATCHING;

    private boolean isReady(State coordination, State data, long nanos) {
        return readiness.isReady(
                new ClusterView("n1", "c", List.of(coordination.of("coordination"), data.of("data-0")), List.of()),
                new NodeReport("n1", List.of(new ReplicaReport("data-0", verdict, 0, null)), List.of()),
                nanos);
    }

    @Test
    void runningNodeNeedsOnlyTheLeaderOfTheCoordinationGroup() {
        assertThat(isReady(State.READY, State.READY, 0)).isTrue();

        assertThat(isReady(State.READY, State.LEADERLESS, 1)).isTrue();
        assertThat(isReady(State.LEADERLESS, State.READY, 2)).isFalse();
    }

    @Test
    void startingNodeWaitsForADataLeaderForALimitedTime() {
        assertThat(isReady(State.LEADERLESS, State.LEADERLESS, 0)).isFalse();
        assertThat(isReady(State.READY, State.LEADERLESS, WAIT)).isFalse();
        assertThat(isReady(State.READY, State.LEADERLESS, 2 * WAIT - 1)).isFalse();
        assertThat(isReady(State.READY, State.LEADERLESS, 2 * WAIT)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"MATCHING, false", "PENDING, false", "DISPUTED, true", "DIVERGED, true", "CONFLICTING, true"})
    void dataReplicaWithALeaderIsAwaitedUnlessItIsContradicted(ReplicaVerdict reported, boolean expected) {
        verdict = reported;

        assertThat(isReady(State.READY, State.UNREADY, 0)).isEqualTo(expected);
        assertThat(isReady(State.READY, State.UNREADY, 10 * WAIT)).isEqualTo(expected);
    }
}
