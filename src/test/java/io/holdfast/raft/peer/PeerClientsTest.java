package io.holdfast.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.testing.BlackHoleSocket;
import io.holdfast.testing.Ports;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerClientsTest {

    private static final Duration SOON = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final PeerMessages messages = new PeerMessages(new Codec(List.of(LockPrimitive.LOCKS)));
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final PeerClients links = new PeerClients(messages);
    private final int port = Ports.free();
    private final String address = "127.0.0.1:" + port;

    @AfterEach
    void close() {
        links.close();
        threads.shutdownNow();
    }

    @Test
    void recoveredNodeIsReachedImmediatelyAfterManyFailedAttempts() throws IOException, InterruptedException {
        for (int attempt = 0; attempt < 30; attempt++) {
            whyFailed(ask("coordination"), TIMEOUT).isInstanceOf(PeerClients.UnsentException.class);
            Thread.sleep(PeerStream.RECONNECT_MILLIS + 1);
        }

        var back = serve();

        assertThat(ask("coordination")).succeedsWithin(TIMEOUT).isEqualTo(new PeerResponse.Term("n1", 7));
        back.stop();
    }

    @Test
    void frequentRequestsAreAnsweredWithoutAnotherThread() throws IOException {
        var back = serve();
        threads.shutdownNow();

        for (var request : List.of(new PeerRequest.TermOf("coordination"), new PeerRequest.Ping())) {
            assertThat(links.ask(address, request, TIMEOUT.toMillis())).succeedsWithin(TIMEOUT);
        }
        back.stop();
    }

    @Test
    void everyRequestGetsItsOwnResponseInAnyOrder() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(peerRequest -> {
            if (((PeerRequest.AskReadiness) peerRequest).group().equals("0")) {
                await(gate);
            }
            return new PeerResponse.Term(((PeerRequest.AskReadiness) peerRequest).group(), 1);
        });

        var first = ask("0");
        for (int number = 1; number <= 2_000; number++) {
            var name = Integer.toString(number);
            assertThat(ask(name)).succeedsWithin(TIMEOUT).isEqualTo(new PeerResponse.Term(name, 1));
        }
        assertThat(first).isNotDone();
        gate.countDown();
        assertThat(first).succeedsWithin(TIMEOUT).isEqualTo(new PeerResponse.Term("0", 1));
        back.stop();
    }

    @Test
    void largeAndSmallMessagesShareAConnection() throws Exception {
        var back = serve(peerRequest -> new PeerResponse.Carried(
                peerRequest instanceof PeerRequest.ComponentMessage componentMessage
                        ? componentMessage.payload()
                        : Payload.NONE));
        var large = new Payload(new byte[2 << 20]);
        large.bytes()[large.bytes().length - 1] = 7;

        for (int round = 0; round < 10; round++) {
            var big = links.ask(address, new PeerRequest.ComponentMessage("n1", large), TIMEOUT.toMillis());
            assertThat(links.ask(address, new PeerRequest.Ping(), TIMEOUT.toMillis()))
                    .succeedsWithin(TIMEOUT);
            assertThat(big).succeedsWithin(TIMEOUT).isEqualTo(new PeerResponse.Carried(large));
        }
        back.stop();
    }

    @Test
    void aMissingResponseFailsOnlyItsRequest() throws Exception {
        var back = serve(peerRequest -> {
            if (peerRequest instanceof PeerRequest.Ping) {
                throw new IllegalStateException("no");
            }
            return new PeerResponse.Term("n1", 7);
        });

        whyFailed(links.ask(address, new PeerRequest.Ping(), TIMEOUT.toMillis()), SOON)
                .isInstanceOf(IllegalStateException.class);
        assertThat(ask("coordination")).succeedsWithin(SOON);
        back.stop();
    }

    @Test
    void aRequestToASilentNodeTimesOut() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(
                request -> request instanceof PeerRequest.Ping ? new PeerResponse.Term("n1", 7) : nodeOfPeer(gate));
        // Connect first: a request that times out before then fails as unsent.
        assertThat(links.ask(address, new PeerRequest.Ping(), TIMEOUT.toMillis()))
                .succeedsWithin(TIMEOUT);

        var asked = links.ask(address, new PeerRequest.AskReadiness("coordination"), 200);

        whyFailed(asked, SOON).isInstanceOf(TimeoutException.class);
        gate.countDown();
        assertThat(ask("coordination")).succeedsWithin(SOON);
        back.stop();
    }

    @Test
    void aNodeBehindAPathThatDropsLargePacketsAnswersNoPing() throws IOException {
        var back = serve();
        var tls = PeerTls.NONE.over(BlackHoleSocket::new);
        try (var clients = new PeerClients(messages, tls, () -> 0, RaftPeer::getAddress)) {
            whyFailed(clients.ping(address, new PeerRequest.Ping(), 1_000), SOON);
        } finally {
            back.stop();
        }
    }

    @Test
    void aRequestToANodeThatNeverRanFailsAsUnsent() {
        whyFailed(ask("coordination"), TIMEOUT).isInstanceOf(PeerClients.UnsentException.class);
    }

    @Test
    void aRequestInFlightWhenTheNodeStopsMayHaveArrivedAndTheNextOneReconnects() throws Exception {
        var arrived = new CountDownLatch(1);
        var gate = new CountDownLatch(1);
        var back = serve(_ -> {
            arrived.countDown();
            return nodeOfPeer(gate);
        });
        var asked = ask("coordination");
        arrived.await();

        back.stop();

        whyFailed(asked, TIMEOUT).isNotInstanceOf(PeerClients.UnsentException.class);
        var again = serve(_ -> new PeerResponse.Term("n1", 8));
        Thread.sleep(PeerStream.RECONNECT_MILLIS + 1);
        assertThat(ask("coordination")).succeedsWithin(TIMEOUT).isEqualTo(new PeerResponse.Term("n1", 8));
        again.stop();
    }

    @Test
    void anOversizedRequestIsNotSentAndDoesNotAffectOthers() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(_ -> nodeOfPeer(gate));
        var asked = ask("coordination");

        whyFailed(
                        links.ask(
                                address,
                                new PeerRequest.ComponentMessage("n1", new Payload(new byte[16 << 20])),
                                TIMEOUT.toMillis()),
                        TIMEOUT)
                .isInstanceOf(PeerClients.UnsentException.class);
        gate.countDown();
        assertThat(asked).succeedsWithin(TIMEOUT);
        back.stop();
    }

    @Test
    void anOversizedResponseFailsOnlyItsRequest() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(peerRequest -> {
            if (peerRequest instanceof PeerRequest.Ping) {
                return new PeerResponse.Carried(new Payload(new byte[16 << 20]));
            }
            return nodeOfPeer(gate);
        });
        var asked = ask("coordination");

        whyFailed(links.ask(address, new PeerRequest.Ping(), TIMEOUT.toMillis()), TIMEOUT)
                .isInstanceOf(IllegalStateException.class);
        gate.countDown();
        assertThat(asked).succeedsWithin(TIMEOUT);
        back.stop();
    }

    @Test
    void aRequestAfterCloseFailsAsUnsent() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(_ -> nodeOfPeer(gate));
        links.close();

        whyFailed(links.ask(address, new PeerRequest.Ping(), SOON.toMillis()), TIMEOUT)
                .isInstanceOf(PeerClients.UnsentException.class);
        gate.countDown();
        back.stop();
    }

    @Test
    void anyDecodingFailureFailsTheRequest() throws Exception {
        var back = serve();
        try {
            var stream = PeerStream.open(
                    PeerTls.NONE.channelTo(address),
                    _ -> {
                        throw new AssertionError("unreadable");
                    },
                    () -> 0,
                    () -> {});
            whyFailed(stream.ask(messages.encode(new PeerRequest.Ping()), SOON.toMillis(), () -> false), TIMEOUT)
                    .isInstanceOf(AssertionError.class);
        } finally {
            back.stop();
        }
    }

    private static ThrowableAssertAlternative<?> whyFailed(CompletableFuture<PeerResponse> asked, Duration time) {
        return assertThat(asked).failsWithin(time).withThrowableThat().havingCause();
    }

    /** A response that is delayed until the gate opens. */
    private static PeerResponse nodeOfPeer(CountDownLatch gate) {
        await(gate);
        return new PeerResponse.Term("n1", 7);
    }

    private static void await(CountDownLatch gate) {
        try {
            gate.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletableFuture<PeerResponse> ask(String group) {
        return links.ask(address, new PeerRequest.AskReadiness(group), TIMEOUT.toMillis());
    }

    private PeerServer serve() throws IOException {
        return serve(_ -> new PeerResponse.Term("n1", 7));
    }

    private PeerServer serve(Function<PeerRequest, PeerResponse> answers) throws IOException {
        var service = new PeerService(messages, answers, threads, () -> 0);
        return PeerServer.of(service.definition(), port);
    }
}
