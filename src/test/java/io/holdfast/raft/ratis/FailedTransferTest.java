package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.common.util.concurrent.MoreExecutors;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.test.util.ReflectionTestUtils;

/** The leader transfers its leadership to a follower that has all entries, and has just stopped. */
@Slow
@Concurrent
class FailedTransferTest {

    private BareGroup group;
    private List<RaftServer> servers;
    private RaftServer leader;
    private RaftServer stopped;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        group = new BareGroup(directory, null).tuned(settings -> {
            RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
            RaftServerConfigKeys.Rpc.setTimeoutMin(settings, TimeDuration.ONE_SECOND.multiply(3));
            RaftServerConfigKeys.Rpc.setTimeoutMax(settings, TimeDuration.ONE_SECOND.multiply(5));
        });
        var peers = Stream.of("n1", "n2", "n3")
                .map(name -> BareGroup.peer(name, Ports.free()))
                .toList();
        servers = peers.stream().map(peer -> group.start(peer, peers)).toList();
        leader = awaitLeader();
        stopped = servers.get((servers.indexOf(leader) + 1) % servers.size());
        long index = group.append(leader);
        Eventually.until(() ->
                PeerContacts.of(group.replicaOf(leader)).stream().allMatch(contact -> contact.matchIndex() >= index));
        servers = servers.stream().filter(server -> !server.equals(stopped)).toList();
        stopped.close();
    }

    @AfterEach
    void stop() throws IOException {
        group.close();
    }

    @Test
    void groupAcceptsWritesAfterATransferThatFailsAtOnce() throws IOException {
        // Ratis' bug needs a request that fails before the thread that submitted it continues.
        var replica = group.replicaOf(leader);
        var executor = ReflectionTestUtils.getField(replica, "serverExecutor");
        ReflectionTestUtils.setField(replica, "serverExecutor", MoreExecutors.newDirectExecutorService());
        try {
            assertThatThrownBy(this::transfer).hasMessageContaining("COMPLETED_EXCEPTIONALLY");
        } finally {
            ReflectionTestUtils.setField(replica, "serverExecutor", executor);
        }

        assertThat(group.append(awaitLeader())).isPositive();
    }

    @Test
    void leaderStaysAfterATransferThatTimesOut() throws IOException {
        long term = group.replicaOf(leader).getInfo().getCurrentTerm();
        // Without a request to the stopped follower, which lacks this entry, the transfer cannot fail at once.
        group.append(leader);

        assertThatThrownBy(this::transfer).hasMessageContaining("TIMED_OUT");

        group.append(leader);
        assertThat(group.replicaOf(leader).getInfo().getCurrentTerm()).isEqualTo(term);
    }

    private void transfer() {
        new RatisServer(leader, mock(), mock()).transfer(group.id(), stopped.getId(), 2_000);
    }

    private RaftServer awaitLeader() {
        return Eventually.until(
                        BareGroup.TIMEOUT,
                        "a leader",
                        () -> servers.stream()
                                .filter(server ->
                                        group.replicaOf(server).getInfo().isLeaderReady())
                                .toList(),
                        leaders -> leaders.size() == 1)
                .getFirst();
    }
}
