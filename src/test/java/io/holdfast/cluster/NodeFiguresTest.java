package io.holdfast.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.NodeFigures.GroupLag;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A node reports its replication lag only if it has enough information to compute it. */
class NodeFiguresTest {

    private static final ClusterNode N2 = new ClusterNode("n2", "n2", "127.0.0.1:7082", URI.create("http://n2"));

    private static RaftGroupView group(RaftRole role, @Nullable ClusterNode leader, long committed, long silentMillis) {
        var peers = List.of(new PeerView(N2, -1, silentMillis));
        return new RaftGroupView("data-0", "n1", role, true, 1, leader, committed, 7, 0, 0, "", -1, peers);
    }

    @Test
    void aFollowerInContactWithItsLeaderReportsItsLag() {
        assertThat(NodeFigures.lags(List.of(group(RaftRole.FOLLOWER, N2, 10, 100))))
                .containsExactly(new GroupLag("data-0", 3));
    }

    @Test
    void lagIsUnknownWithoutContactWithALeader() {
        var cutOff = group(RaftRole.FOLLOWER, N2, 10, 60_000);
        var withoutLeader = group(RaftRole.CANDIDATE, null, 10, 100);
        var starting = group(RaftRole.STARTING, N2, -1, 100);

        assertThat(NodeFigures.lags(List.of(cutOff, withoutLeader, starting)))
                .extracting(GroupLag::lag)
                .containsExactly(NodeFigures.UNKNOWN, NodeFigures.UNKNOWN, NodeFigures.UNKNOWN);
    }

    @Test
    void groupsOnOtherNodesAreLeftOut() {
        assertThat(NodeFigures.lags(List.of(group(RaftRole.ABSENT, N2, 10, 100))))
                .isEmpty();
    }
}
