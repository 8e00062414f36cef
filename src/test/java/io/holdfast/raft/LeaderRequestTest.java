package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.raft.config.ClusterProperties;
import io.holdfast.raft.config.GroupProperties;
import io.holdfast.raft.config.NodeProperties;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Condition;
import io.holdfast.raft.peer.PeerResponse.Executed;
import io.holdfast.raft.peer.PeerResponse.Failed;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Ports;
import io.holdfast.testing.counter.CounterCommand.Take;
import io.holdfast.testing.counter.CounterPrimitive;
import io.holdfast.testing.counter.CounterQuery.ValueOf;
import io.holdfast.testing.counter.CounterQueryResult.Value;
import io.holdfast.testing.counter.CounterResult.Taken;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests requests from a node without a replica of the group to two nodes with scripted responses. */
@Concurrent
class LeaderRequestTest {

    private static final Duration TIME = Duration.ofSeconds(10);
    private static final PeerResponse DONE = new Executed(new Taken(1), 1, false, null, Payload.NONE);
    private static final PeerResponse CAROL_LEADS = new Failed(Condition.NOT_LEADER, "the leader is n3", "n3");
    private static final PeerResponse NOBODY_LEADS = new Failed(Condition.NO_LEADER, "an election", "");
    private static final PeerResponse TOO_MUCH = new Failed(Condition.OVERLOADED, "too much", "");
    private static final PeerResponse UNKNOWN = new Failed(Condition.OUTCOME_UNKNOWN, "deposed", "");

    private final Codec codec = new Codec(List.of(CounterPrimitive.COUNTERS));
    private final PeerMessages messages = new PeerMessages(codec);
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final PeerClients peerClients = new PeerClients(messages);
    private final Peer bob = new Peer();
    private final Peer carol = new Peer();
    private String obstacle;

    /** Returns the scripted responses in order, and then repeats the last one. */
    private final class Peer {
        private final int port = Ports.free();
        private final Queue<PeerResponse> answers = new ConcurrentLinkedQueue<>();
        private final Queue<PeerRequest> asked = new ConcurrentLinkedQueue<>();
        private PeerServer server;

        private void serve() throws IOException {
            var service = new PeerService(messages, this::answer, threads, () -> 0);
            server = PeerServer.of(service.definition(), port);
        }

        private PeerResponse answer(PeerRequest request) {
            asked.add(request);
            return answers.size() > 1 ? answers.remove() : answers.peek();
        }

        private void answers(PeerResponse... inTurn) {
            answers.addAll(List.of(inTurn));
        }
    }

    @BeforeEach
    void serve() throws IOException {
        bob.serve();
        carol.serve();
    }

    @AfterEach
    void close() {
        peerClients.close();
        bob.server.stop();
        carol.server.stop();
        threads.shutdownNow();
    }

    @Test
    void requestBehindABlockedLinkFailsWithoutBeingSent() {
        bob.answers(DONE);
        obstacle = "n1 cannot connect to n2";

        assertThatThrownBy(() -> port(Duration.ofDays(1), Duration.ofDays(1)).submit(take("k")))
                .isInstanceOf(NoLeaderException.class)
                .hasMessage(obstacle);
        assertThat(bob.asked).isEmpty();
    }

    @Test
    void aRequestFollowsTheLeaderHint() {
        bob.answers(CAROL_LEADS);
        carol.answers(DONE);

        assertThat(port(TIME).submit(take("k")).result()).isEqualTo(new Taken(1));
        assertThat(bob.asked).hasSize(1);
    }

    @Test
    void aRequestWaitsForALeaderToBeElected() {
        bob.answers(NOBODY_LEADS, NOBODY_LEADS, DONE);
        carol.answers(NOBODY_LEADS);

        assertThat(port(TIME).submit(take("k")).result()).isEqualTo(new Taken(1));
    }

    @Test
    void aRequestFailsIfNoLeaderIsElectedInTime() {
        bob.answers(NOBODY_LEADS);
        carol.answers(NOBODY_LEADS);

        assertThatThrownBy(() -> port(TIME, Duration.ofMillis(300)).submit(take("k")))
                .isInstanceOf(NoLeaderException.class);
    }

    @Test
    void aRequestRejectedAsOverloadedIsNotRetried() {
        bob.answers(TOO_MUCH);

        assertThatThrownBy(() -> port(TIME).submit(take("k"))).isInstanceOf(OverloadedException.class);
    }

    @Test
    void anUnknownOutcomeIsRetriedWithItsKey() {
        bob.answers(UNKNOWN);
        carol.answers(TOO_MUCH, DONE);

        assertThat(port(TIME).submit(take("k")).result()).isEqualTo(new Taken(1));
        assertThat(isRepetition(bob.asked.peek())).isFalse();
        assertThat(isRepetition(carol.asked.peek())).isTrue();
    }

    @Test
    void anUnknownOutcomeWithoutAKeyIsNotRetried() {
        bob.answers(UNKNOWN);
        carol.answers(DONE);

        assertThatThrownBy(() -> port(TIME).submit(new Request(null, 1, null, new Take("sheep"))))
                .isInstanceOf(OutcomeUnknownException.class);
        assertThat(carol.asked).isEmpty();
    }

    @Test
    void theNoOpOfABackupIsRetriedAndNamesTheNewLeader() {
        bob.answers(UNKNOWN);
        carol.answers(DONE);

        assertThat(port(TIME).commitNoOp().node()).isEqualTo("n3");
    }

    @Test
    void anUnknownOutcomeIsNeverReportedAsNoChange() {
        bob.answers(DONE, UNKNOWN, UNKNOWN);
        carol.answers(NOBODY_LEADS);
        port(TIME).submit(take("warm-up"));

        assertThatThrownBy(() -> port(Duration.ofSeconds(2)).submit(take("k")))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aQueryIsAnsweredByTheLeader() {
        bob.answers(CAROL_LEADS);
        carol.answers(new PeerResponse.Answered(new Value(3)));

        assertThat(port(TIME).ask(new ValueOf("sheep"))).isEqualTo(new Value(3));
        assertThat(port(TIME).askLocal(new ValueOf("sheep"))).isNull();
        assertThat(port(TIME).isHere()).isFalse();
    }

    private static boolean isRepetition(PeerRequest request) {
        return ((PeerRequest.Propose) request).repeated();
    }

    private RoutedDataGroup port(Duration time) {
        return port(time, time);
    }

    private RoutedDataGroup port(Duration time, Duration leaderWait) {
        var members = new ArrayList<String>();
        members.add("n1/127.0.0.1:1/http://127.0.0.1:8081");
        members.add("n2/127.0.0.1:" + bob.port + "/http://127.0.0.1:8082");
        members.add("n3/127.0.0.1:" + carol.port + "/http://127.0.0.1:8083");
        var node = new NodeProperties("n1", Path.of("unused"), "127.0.0.1", 0);
        var context = new LeaderRequest.Dependencies(
                "data-0",
                () -> null,
                PeerDirectory.of(node, new ClusterProperties("test", members), 8081),
                () -> null,
                _ -> obstacle,
                new LeaderCalls(peerClients),
                new GroupProperties(1, 3, time, leaderWait));
        return new RoutedDataGroup(context, codec, time, () -> 0);
    }

    private static Request take(String key) {
        return new Request(new IdempotencyKey("", key), 1, null, new Take("sheep"));
    }
}
