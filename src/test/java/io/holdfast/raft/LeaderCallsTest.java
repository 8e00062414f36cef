package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerServer;
import io.holdfast.raft.peer.PeerService;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterPrimitive;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@Slow
class LeaderCallsTest {

    private static final PeerRequest REQUEST = new PeerRequest.AskReadiness("data-0");
    private static final Duration SOON = Duration.ofSeconds(20);

    private final PeerMessages messages = new PeerMessages(new Codec(List.of(CounterPrimitive.COUNTERS)));
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final PeerClients peerClients = new PeerClients(messages);
    private final LeaderCalls leaderCalls = new LeaderCalls(peerClients);
    private final AtomicBoolean deposed = new AtomicBoolean();
    private final int port = Ports.free();
    private final ClusterNode bob =
            new ClusterNode("n2", "n2", "127.0.0.1:" + port, URI.create("http://127.0.0.1:8082"));
    private PeerServer server;

    @AfterEach
    void close() {
        peerClients.close();
        if (server != null) {
            server.stop();
        }
        threads.shutdownNow();
    }

    @Test
    void aCallReturnsTheLeadersResponse() throws IOException {
        serve(_ -> new PeerResponse.ReadyToLead());

        assertThat(ask(0, SOON)).isEqualTo(new PeerResponse.ReadyToLead());
    }

    @Test
    void callToAnUnreachableNodeFailsAsNotApplied() {
        assertThatThrownBy(() -> ask(0, SOON)).isInstanceOf(NoLeaderException.class);
    }

    @Test
    void aMissingResponseMeansAnUnknownOutcome() throws IOException {
        connect(_ -> forever());

        assertThatThrownBy(() -> ask(0, Duration.ofMillis(300))).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void aNodeThatStopsDuringACallMeansAnUnknownOutcome() throws Exception {
        var asking = unansweredCall(0, SOON);

        server.stop();

        assertThat(asking)
                .failsWithin(SOON)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void theCallEndsWhenAnotherNodeLeads() throws IOException {
        connect(_ -> forever());

        assertThatThrownBy(() -> leaderCalls.ask(bob, REQUEST, 0, System.nanoTime() + SOON.toNanos(), () -> true))
                .isInstanceOf(OutcomeUnknownException.class);
    }

    /** A single thread enforces the timeouts of all calls, so it must survive this failure. */
    @Test
    void aFailedLeaderCheckEndsOnlyItsOwnCall() throws IOException {
        connect(_ -> forever());
        BooleanSupplier broken = () -> {
            throw new IllegalStateException("the group has closed");
        };

        assertThatThrownBy(() -> leaderCalls.ask(bob, REQUEST, 0, System.nanoTime() + SOON.toNanos(), broken))
                .isInstanceOf(ClusterException.class);
        assertThatThrownBy(() -> ask(0, Duration.ofMillis(300))).isInstanceOf(ClusterException.class);
    }

    @Test
    void aCallEndsWhenThisNodeCloses() throws InterruptedException, IOException {
        var asking = unansweredCall(0, SOON);

        peerClients.close();

        assertThat(asking).failsWithin(SOON).withThrowableThat().withCauseInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> ask(0, SOON)).isInstanceOf(NoLeaderException.class);
    }

    @Test
    void callsBeyondTheLimitAreRefused() throws Exception {
        var asking = unansweredCall(LeaderCalls.PIECES_MAX * LeaderCalls.PIECE_BYTES, SOON);

        assertThatThrownBy(() -> ask(0, SOON))
                .isInstanceOf(OverloadedException.class)
                .hasMessageNotContaining("try again");

        deposed.set(true);
        assertThat(asking).failsWithin(SOON);
        Eventually.until(this::hasRoom, () -> "there is still no room");
    }

    /** Returns once the call has arrived at a node that never answers. */
    private CompletableFuture<PeerResponse> unansweredCall(int bytes, Duration time)
            throws IOException, InterruptedException {
        var arrived = new CountDownLatch(1);
        serve(_ -> {
            arrived.countDown();
            return forever();
        });
        var asking = CompletableFuture.supplyAsync(() -> ask(bytes, time), threads);
        arrived.await();
        return asking;
    }

    private boolean hasRoom() {
        try {
            ask(0, Duration.ofMillis(100));
            return true;
        } catch (OutcomeUnknownException e) {
            return true;
        } catch (OverloadedException e) {
            return false;
        }
    }

    private PeerResponse ask(int bytes, Duration time) {
        return leaderCalls.ask(bob, REQUEST, bytes, System.nanoTime() + time.toNanos(), deposed::get);
    }

    private static PeerResponse forever() {
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return new PeerResponse.ReadyToLead();
    }

    /** Also opens the connection, because a call that ends while it is still connecting fails as not applied. */
    private void connect(Function<PeerRequest, PeerResponse> answers) throws IOException {
        serve(request -> request.equals(REQUEST) ? answers.apply(request) : new PeerResponse.ReadyToLead());
        assertThat(peerClients.ask(bob.address(), new PeerRequest.Ping(), SOON.toMillis()))
                .succeedsWithin(SOON);
    }

    private void serve(Function<PeerRequest, PeerResponse> answers) throws IOException {
        var service = new PeerService(messages, answers, threads, () -> 0);
        server = PeerServer.of(service.definition(), port);
    }
}
