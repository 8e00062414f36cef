package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader steps down between any two of the calls by which a read learns its role, term and commit index. */
@Timeout(60)
class DeposedLeaderTest {

    private static final long OLD_TERM = 4;
    private static final long NEW_TERM = 5;
    private static final long OLD_COMMIT = 23;

    private final PeerMessages messages = new PeerMessages(new Codec(List.of()));
    private final PeerClients peerClients = new PeerClients(messages);

    /** The other member of the majority, which follows the new leader. */
    private PeerServer other;

    @BeforeEach
    void answer() throws IOException {
        other = PeerServer.of(new PeerService(
                messages, _ -> new PeerResponse.Term("n2", NEW_TERM), ForkJoinPool.commonPool(), () -> 0));
    }

    @AfterEach
    void close() {
        peerClients.close();
        other.stop();
    }

    /** Acts as the leader for the given number of calls, and then as a follower in the next term. */
    private RaftServer.Division deposedAfter(int calls) {
        var made = new AtomicInteger();
        BooleanSupplier leads = () -> made.incrementAndGet() <= calls;
        var peers = Stream.of("n1", "n2", "n3")
                .map(id -> RaftPeer.newBuilder()
                        .setId(id)
                        .setAddress("127.0.0.1:" + other.port())
                        .build())
                .toList();
        var info = mock(DivisionInfo.class);
        when(info.isLeaderReady()).thenAnswer(_ -> leads.getAsBoolean());
        when(info.getCurrentTerm()).thenAnswer(_ -> leads.getAsBoolean() ? OLD_TERM : NEW_TERM);
        var log = mock(RaftLog.class);
        when(log.getLastCommittedIndex()).thenReturn(OLD_COMMIT);
        var configuration = mock(RaftConfiguration.class);
        when(configuration.getCurrentPeers()).thenReturn(peers);
        when(configuration.getAllPeers()).thenReturn(peers);
        var division = mock(RaftServer.Division.class);
        when(division.getId()).thenReturn(peers.getFirst().getId());
        when(division.getInfo()).thenReturn(info);
        when(division.getRaftLog()).thenReturn(log);
        when(division.getRaftConf()).thenReturn(configuration);
        return division;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aMajorityInTheNextTermConfirmsNoRead(int calls) {
        var division = deposedAfter(calls);
        try (var readIndex = new ReadIndex(() -> division, "coordination", peerClients, 10_000, () -> null)) {
            assertThatThrownBy(readIndex::confirm).isInstanceOf(NoLeaderException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void aMemberInTheNextTermConfirmsNoRead(int calls) {
        var division = deposedAfter(calls);
        try (var readIndex = new ReadIndex(() -> division, "coordination", peerClients, 10_000, () -> null)) {
            assertThat(readIndex.confirmedBy(new TermConfirmation("n2", NEW_TERM)))
                    .isEqualTo(ReadIndex.UNCONFIRMED);
        }
    }

    @Test
    void aMemberInTheSameTermConfirmsTheCommitIndex() {
        var division = deposedAfter(Integer.MAX_VALUE);
        try (var readIndex = new ReadIndex(() -> division, "coordination", peerClients, 10_000, () -> null)) {
            assertThat(readIndex.confirmedBy(new TermConfirmation("n2", OLD_TERM)))
                    .isEqualTo(OLD_COMMIT);
        }
    }
}
