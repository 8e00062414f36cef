package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.cluster.MembershipState;
import io.holdfast.cluster.NodeStatus;
import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import io.holdfast.core.Request;
import io.holdfast.nodes.NodeCommand.Observation;
import io.holdfast.nodes.NodeCommand.Report;
import io.holdfast.nodes.NodeRegistryEvent;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterEventReporterTest {

    private final EventFeed feed = new EventFeed();
    private final List<Report> published = new ArrayList<>();
    private final List<ClusterEventReporter> reporters = List.of(reporter("n1"), reporter("n2"));
    private String leader = "n1";
    private long term = 1;
    private PeerState third = PeerState.ALIVE;

    private ClusterEventReporter reporter(String self) {
        var coordination = mock(CoordinationGroup.class);
        when(coordination.events()).thenReturn(feed);
        when(coordination.leads()).thenAnswer(_ -> leader.equals(self));
        when(coordination.view()).thenAnswer(_ -> view(self));
        when(coordination.submit(any())).thenAnswer(call -> {
            var report = (Report) call.<Request>getArgument(0).command();
            published.add(report);
            feed.append(feed.last().index() + 1, 0, 0, List.of(new NodeRegistryEvent.Reported(report)));
            return null;
        });
        return new ClusterEventReporter(coordination);
    }

    private ClusterView view(String self) {
        var group = new RaftGroupView(
                "coordination", self, RaftRole.FOLLOWER, true, term, node(leader), 0, 0, 0, 0, "", 0, List.of());
        return new ClusterView(
                self, "id", List.of(group), List.of(new NodeStatus(node("n3"), MembershipState.VOTER, third, 0, 0)));
    }

    private static ClusterNode node(String name) {
        return new ClusterNode(name, name, "127.0.0.1:1", URI.create("http://127.0.0.1"));
    }

    private void tick(int times) {
        for (int i = 0; i < times; i++) {
            reporters.forEach(ClusterEventReporter::tick);
        }
    }

    private void elect(String node) {
        leader = node;
        term++;
        tick(2 * ClusterEventReporter.FAILED_TICKS);
    }

    @Test
    void theFirstLeaderItsReelectionAndABriefSilenceAreNotPublished() {
        elect("n1");
        third = PeerState.FAILED;
        tick(ClusterEventReporter.FAILED_TICKS - 1);
        third = PeerState.ALIVE;
        elect("n1");

        assertThat(published).isEmpty();
    }

    @Test
    void aNewLeaderContinuesWithoutRepeatingItsPredecessor() {
        feed.skipTo(EventId.endOf(100));
        third = PeerState.FAILED;
        elect("n1");
        elect("n2");
        third = PeerState.ALIVE;
        elect("n1");

        assertThat(published)
                .containsExactly(
                        new Report(Observation.NODE_FAILED, "n3", "", 0),
                        new Report(Observation.LEADER_CHANGED, "n2", "coordination", 3),
                        new Report(Observation.LEADER_CHANGED, "n1", "coordination", 4),
                        new Report(Observation.NODE_RECOVERED, "n3", "", 0));
    }
}
