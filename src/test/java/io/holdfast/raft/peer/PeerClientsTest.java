package io.holdfast.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.raft.peer.PeerClients.Reach;
import io.holdfast.testing.Ports;
import io.holdfast.wire.Codec;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.grpc.Server;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.assertj.core.api.ThrowableAssertAlternative;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PeerClientsTest {

    private static final Duration LOOK = Duration.ofMillis(50);

    /** After this many failures, a channel by itself waits four seconds and more. */
    private static final Duration AWAY = Duration.ofSeconds(6);

    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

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
    void aNodeThatComesBackAfterALongTimeIsReachedAtOnce() throws IOException, InterruptedException {
        assertThat(lookFor(AWAY)).contains(Reach.LOST).doesNotContain(Reach.CONNECTED);

        var back = serve();
        assertThat(lookFor(SOON)).contains(Reach.CONNECTED);

        back.shutdownNow().awaitTermination();
        assertThat(lookFor(SOON)).contains(Reach.LOST);
    }

    @Test
    void aNodeThatComesBackIsReachedWithTheSameClient() throws IOException, InterruptedException {
        lookFor(SOON);
        var back = serve();
        lookFor(SOON);

        assertThat(links.ask(address, new PeerRequest.TermOf("coordination"), SOON.toMillis()))
                .succeedsWithin(SOON)
                .isEqualTo(new PeerResponse.Term("n1", 7));
        back.shutdownNow();
    }

    @Test
    void everyRequestGetsItsOwnResponseInAnyOrder() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(question -> {
            if (((PeerRequest.TermOf) question).group().equals("0")) {
                await(gate);
            }
            return new PeerResponse.Term(((PeerRequest.TermOf) question).group(), 1);
        });
        lookFor(SOON);

        var first = ask("0");
        for (int number = 1; number <= 2_000; number++) {
            var name = Integer.toString(number);
            assertThat(ask(name)).succeedsWithin(PATIENCE).isEqualTo(new PeerResponse.Term(name, 1));
        }
        assertThat(first).isNotDone();
        gate.countDown();
        assertThat(first).succeedsWithin(PATIENCE).isEqualTo(new PeerResponse.Term("0", 1));
        back.shutdownNow();
    }

    @Test
    void largeMessagesGoThroughBesideSmallOnes() throws Exception {
        var back = serve(question -> new PeerResponse.Carried(
                question instanceof PeerRequest.ComponentMessage componentMessage
                        ? componentMessage.question()
                        : Payload.NONE));
        lookFor(SOON);
        var large = new Payload(new byte[2 << 20]);
        large.bytes()[large.bytes().length - 1] = 7;

        for (int round = 0; round < 10; round++) {
            var big = links.ask(address, new PeerRequest.ComponentMessage("n1", large), PATIENCE.toMillis());
            assertThat(links.ask(address, new PeerRequest.Ping(), PATIENCE.toMillis()))
                    .succeedsWithin(PATIENCE);
            assertThat(big).succeedsWithin(PATIENCE).isEqualTo(new PeerResponse.Carried(large));
        }
        back.shutdownNow();
    }

    @Test
    void aRequestWithoutAResponseFailsAlone() throws Exception {
        var back = serve(question -> {
            if (question instanceof PeerRequest.Ping) {
                throw new IllegalStateException("no");
            }
            return new PeerResponse.Term("n1", 7);
        });
        lookFor(SOON);

        whyFailed(links.ask(address, new PeerRequest.Ping(), PATIENCE.toMillis()), SOON)
                .isInstanceOf(IllegalStateException.class);
        assertThat(ask("coordination")).succeedsWithin(SOON);
        back.shutdownNow();
    }

    @Test
    void aSilentNodeIsWaitedForUntilTheTimeout() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(_ -> nodeOfPeer(gate));
        lookFor(SOON);

        var asked = links.ask(address, new PeerRequest.Ping(), 200);

        whyFailed(asked, SOON).isInstanceOf(TimeoutException.class);
        gate.countDown();
        assertThat(ask("coordination")).succeedsWithin(SOON);
        back.shutdownNow();
    }

    @Test
    void aRequestToANodeThatNeverRanIsUnsent() {
        whyFailed(ask("coordination"), PATIENCE).isInstanceOf(PeerClients.UnsentException.class);
    }

    @Test
    void aRequestInFlightWhenTheNodeStopsMayHaveArrivedAndTheNextOneReconnects() throws Exception {
        var arrived = new CountDownLatch(1);
        var gate = new CountDownLatch(1);
        var back = serve(_ -> {
            arrived.countDown();
            return nodeOfPeer(gate);
        });
        lookFor(SOON);
        var asked = ask("coordination");
        arrived.await();

        back.shutdownNow().awaitTermination();

        whyFailed(asked, PATIENCE).isNotInstanceOf(PeerClients.UnsentException.class);
        var again = serve(_ -> new PeerResponse.Term("n1", 8));
        lookFor(SOON);
        assertThat(ask("coordination")).succeedsWithin(PATIENCE).isEqualTo(new PeerResponse.Term("n1", 8));
        again.shutdownNow();
    }

    @Test
    void aRequestThatIsTooLargeIsUnsentAndFailsAlone() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(_ -> nodeOfPeer(gate));
        lookFor(SOON);
        var asked = ask("coordination");

        whyFailed(
                        links.ask(
                                address,
                                new PeerRequest.ComponentMessage("n1", new Payload(new byte[16 << 20])),
                                PATIENCE.toMillis()),
                        PATIENCE)
                .isInstanceOf(PeerClients.UnsentException.class);
        gate.countDown();
        assertThat(asked).succeedsWithin(PATIENCE);
        back.shutdownNow();
    }

    @Test
    void aResponseThatIsTooLargeFailsAlone() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(question -> {
            if (question instanceof PeerRequest.Ping) {
                return new PeerResponse.Carried(new Payload(new byte[16 << 20]));
            }
            return nodeOfPeer(gate);
        });
        lookFor(SOON);
        var asked = ask("coordination");

        whyFailed(links.ask(address, new PeerRequest.Ping(), PATIENCE.toMillis()), PATIENCE)
                .isInstanceOf(IllegalStateException.class);
        gate.countDown();
        assertThat(asked).succeedsWithin(PATIENCE);
        back.shutdownNow();
    }

    @Test
    void aRequestAfterCloseIsUnsent() throws Exception {
        var gate = new CountDownLatch(1);
        var back = serve(_ -> nodeOfPeer(gate));
        links.close();

        whyFailed(links.ask(address, new PeerRequest.Ping(), SOON.toMillis()), PATIENCE)
                .isInstanceOf(PeerClients.UnsentException.class);
        gate.countDown();
        back.shutdownNow();
    }

    @Test
    void anUnreadableResponseFailsWhateverIsThrown() throws Exception {
        var back = serve();
        var channel = NettyChannelBuilder.forTarget(address)
                .usePlaintext()
                .directExecutor()
                .build();
        try {
            var stream = PeerStream.open(
                    channel,
                    _ -> {
                        throw new AssertionError("unreadable");
                    },
                    () -> 0,
                    () -> {});
            whyFailed(stream.ask(messages.encode(new PeerRequest.Ping()), SOON.toMillis(), () -> false), PATIENCE)
                    .isInstanceOf(AssertionError.class);
        } finally {
            channel.shutdownNow();
            back.shutdownNow();
        }
    }

    private static ThrowableAssertAlternative<?> whyFailed(CompletableFuture<PeerResponse> asked, Duration time) {
        return assertThat(asked).failsWithin(time).withThrowableThat().havingCause();
    }

    /** An answer that is given when the gate opens. */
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
        return links.ask(address, new PeerRequest.TermOf(group), PATIENCE.toMillis());
    }

    private Set<Reach> lookFor(Duration time) throws InterruptedException {
        var seen = EnumSet.noneOf(Reach.class);
        for (long looked = 0; looked < time.toMillis(); looked += LOOK.toMillis()) {
            seen.add(links.reach(address));
            Thread.sleep(LOOK);
        }
        return seen;
    }

    private Server serve() throws IOException {
        return serve(_ -> new PeerResponse.Term("n1", 7));
    }

    private Server serve(Function<PeerRequest, PeerResponse> answers) throws IOException {
        var service = new PeerService(messages, answers, threads, () -> 0);
        return NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .maxInboundMessageSize(16 << 20)
                .addService(service.definition())
                .build()
                .start();
    }
}
