package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.testing.LogCapture;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the level of a logger")
class StateChangeLogTest {

    private RaftGroupView view = RaftGroupView.starting("data-0");
    private final StateChangeLog log = new StateChangeLog("data-0", () -> view);

    @Test
    void regainedContactIsNoLeaderChangeButAnElectionIs() {
        observe(1, "n1");
        observe(1, null);
        observe(1, "n1");
        assertThat(log.leaderChanges()).isOne();

        observe(1, null);
        observe(2, "n1");
        observe(3, "n2");
        assertThat(log.leaderChanges()).isEqualTo(3);
    }

    @Test
    void replicaThatStopsIsNotLoggedAsStarting() {
        observe(1, null);
        try (var story = new LogCapture("io.holdfast.story", Level.INFO)) {
            view = RaftGroupView.starting("data-0");
            log.tick();
            assertThat(story.lines()).isEmpty();
        }
    }

    private void observe(long term, @Nullable String leader) {
        var node = leader == null ? null : new ClusterNode(leader, leader, "", URI.create("http://" + leader));
        view = RaftGroupView.absent("data-0", term, node, List.of());
        log.tick();
    }
}
