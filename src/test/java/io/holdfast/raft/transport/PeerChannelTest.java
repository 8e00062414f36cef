package io.holdfast.raft.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.holdfast.security.tls.NodeCertificates;
import io.holdfast.testing.Authority;
import io.holdfast.testing.BlackHoleSocket;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.ServerServiceDefinition;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.stub.ServerCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests calls to an echo service over real sockets. */
@Slow
@Isolated("depends on the latency of connections")
class PeerChannelTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A message that consists of this byte is not echoed until the test releases it or ends. */
    private static final byte[] BLOCK = {'!'};

    private static final MethodDescriptor<byte[], byte[]> ECHO = MethodDescriptor.newBuilder(new Bytes(), new Bytes())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName("test.Echo/Echo")
            .build();

    @TempDir
    static Path directory;

    private static Authority ours;
    private static Authority theirs;

    private final int port = Ports.free();
    private final String address = "127.0.0.1:" + port;
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final List<Call> calls = new ArrayList<>();
    private PeerPort open;

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {

        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private final class Call extends ClientCall.Listener<byte[]> {
        private final ClientCall<byte[], byte[]> call;
        private final BlockingQueue<byte[]> received = new LinkedBlockingQueue<>();
        private final Semaphore readies = new Semaphore(0);
        private final CompletableFuture<Status.Code> end = new CompletableFuture<>();

        private Call(ClientCall<byte[], byte[]> call) {
            this.call = call;
            calls.add(this);
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        @Override
        public void onMessage(byte[] message) {
            received.add(message);
        }

        @Override
        public void onReady() {
            readies.release();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            end.complete(status.getCode());
        }

        private byte[] next() throws InterruptedException {
            return received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }

        private void assertEcho() throws InterruptedException {
            call.sendMessage(new byte[] {1, 2});
            assertThat(next()).containsExactly(1, 2);
        }

        private void assertRefused() {
            call.sendMessage(new byte[] {1, 2});
            assertThat(end).succeedsWithin(TIMEOUT).isNotEqualTo(Status.Code.OK);
            assertThat(received).isEmpty();
        }
    }

    @BeforeAll
    static void makeCertificates() {
        ours = Authority.of(directory.resolve("ours"), "n1", "n2");
        theirs = Authority.of(directory.resolve("theirs"), "n2");
    }

    @AfterEach
    void close() throws IOException {
        unblocked.complete(null);
        calls.forEach(call -> call.call.cancel("the test is over", null));
        if (open != null) {
            open.close();
        }
    }

    private static @Nullable NodeCertificates certificates(boolean tls, String node) {
        return tls ? NodeCertificates.of(ours.bundle(node)) : null;
    }

    private void serve(boolean tls) throws IOException {
        serve(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), tls);
    }

    private void serve(InetSocketAddress at, boolean tls) throws IOException {
        var service = ServerServiceDefinition.builder("test.Echo")
                .addMethod(ECHO, ServerCalls.asyncBidiStreamingCall(this::echo))
                .build();
        open = PeerPort.open(at, List.of(service), certificates(tls, "n1"));
    }

    private StreamObserver<byte[]> echo(StreamObserver<byte[]> back) {
        return new StreamObserver<>() {
            @Override
            public void onNext(byte[] message) {
                if (message.length == 1 && message[0] == BLOCK[0]) {
                    unblocked.join();
                }
                back.onNext(message);
            }

            @Override
            public void onError(Throwable failure) {}

            @Override
            public void onCompleted() {
                back.onCompleted();
            }
        };
    }

    private Call call(String to, @Nullable NodeCertificates certificates) {
        return new Call(new PeerChannel(to, Socket::new, certificates).newCall(ECHO, CallOptions.DEFAULT));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfEverySizeArriveIntactAndInOrderBeforeTheCallEnds(boolean tls) throws Exception {
        serve(tls);
        var call = call(address, certificates(tls, "n2"));
        var random = new Random(7);
        var sent = new ArrayList<byte[]>();
        for (int i = 0; i < 200; i++) {
            var message = new byte[i == 100 ? PeerChannel.MESSAGE_BYTES_MAX : 2 * random.nextInt(1 << i % 18)];
            random.nextBytes(message);
            sent.add(message);
            call.call.sendMessage(message);
        }
        call.call.halfClose();

        assertThat(call.end).succeedsWithin(TIMEOUT).isEqualTo(Status.Code.OK);
        for (var message : sent) {
            assertThat(ByteBuffer.wrap(call.next())).isEqualTo(ByteBuffer.wrap(message));
        }
    }

    @Test
    void callsBeyondTheLimitOfPlatformThreadsAreServed() throws Exception {
        serve(false);

        for (int i = 0; i <= PeerPort.PLATFORM_THREADS_MAX; i++) {
            call(address, null).assertEcho();
        }

        calls.getFirst().assertEcho();
    }

    @Test
    void messagesOfManyThreadsKeepEachThreadsOrder() throws Exception {
        serve(false);
        var call = call(address, null);
        call.assertEcho();
        try (var threads = Executors.newFixedThreadPool(4)) {
            for (int thread = 0; thread < 4; thread++) {
                int own = thread;
                threads.execute(() -> {
                    for (int i = 0; i < 2_000; i++) {
                        call.call.sendMessage(
                                ByteBuffer.allocate(200).putInt(own).putInt(i).array());
                    }
                });
            }
        }

        var counts = new int[4];
        for (int i = 0; i < 8_000; i++) {
            var message = ByteBuffer.wrap(call.next());
            assertThat(counts[message.getInt()]++).isEqualTo(message.getInt());
        }
    }

    /** The sending thread may be the one that appends entries for all followers. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sendingNeverWaitsForANodeThatDoesNotRead(boolean tls) throws Exception {
        serve(tls);
        var call = call(address, certificates(tls, "n2"));
        call.assertEcho();
        call.call.sendMessage(BLOCK);

        var sending = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 30_000; i++) {
                call.call.sendMessage(new byte[1_000]);
            }
        });

        assertThat(sending).succeedsWithin(TIMEOUT);
        assertThat(call.end).isNotDone();
        assertThat(call.call.isReady()).isFalse();
        call.readies.drainPermits();
        unblocked.complete(null);
        assertThat(call.readies.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
    }

    /** Cancelling a request must not close the connection that it shares with other requests. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInterruptedThreadCanSend(boolean tls) throws Exception {
        serve(tls);
        var call = call(address, certificates(tls, "n2"));
        call.assertEcho();

        Thread.startVirtualThread(() -> {
                    Thread.currentThread().interrupt();
                    call.call.sendMessage(new byte[] {7, 7});
                })
                .join();

        assertThat(call.next()).containsExactly(7, 7);
        call.assertEcho();
    }

    @Test
    void aCallToASilentNodeTimesOutButAnIdleCallStaysOpen() throws Exception {
        serve(true);
        var idle = call(address, certificates(true, "n2"));
        idle.assertEcho();
        var silent = call(address, certificates(true, "n2"));
        silent.assertEcho();
        long began = System.nanoTime();

        silent.call.sendMessage(BLOCK);

        assertThat(silent.end).succeedsWithin(TIMEOUT).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isGreaterThan(Duration.ofMillis(PeerChannel.SILENT_MILLIS - MessageSocket.PING_MILLIS));
        idle.assertEcho();
    }

    /** The node receives nothing more, but its pings still arrive. */
    @Test
    void aCallWhoseOwnMessagesAreLostTimesOut() throws Exception {
        serve(false);
        var call = new Call(new PeerChannel(address, BlackHoleSocket::new, null).newCall(ECHO, CallOptions.DEFAULT));
        call.assertEcho();

        call.call.sendMessage(new byte[BlackHoleSocket.PACKET_BYTES_MAX]);

        assertThat(call.end).succeedsWithin(TIMEOUT).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aClosedPortEndsItsCallsAndIsFreeAtOnce() throws Exception {
        serve(false);
        var call = call(address, null);
        call.assertEcho();

        open.close();
        serve(false);

        assertThat(call.end).succeedsWithin(TIMEOUT).isEqualTo(Status.Code.UNAVAILABLE);
        call(address, null).assertEcho();
    }

    @Test
    void theAddressesOfANameAreTriedInTurn() throws IOException {
        serve(false);
        var addresses = new InetAddress[] {InetAddress.getByName("127.0.0.2"), InetAddress.getLoopbackAddress()};

        try (var socket = Handshake.connectToAny(Socket::new, addresses, port)) {
            assertThat(socket.getInetAddress()).isEqualTo(addresses[1]);
        }
    }

    @Test
    void aCallCanBeCancelledDuringTheHandshake() throws IOException {
        try (var paused = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            var call = call(address, null);
            try (var _ = paused.accept()) {
                call.call.cancel("no longer needed", null);

                assertThat(call.end).succeedsWithin(Duration.ofSeconds(5)).isNotEqualTo(Status.Code.OK);
            }
        }
    }

    @Test
    void aCallToAClosedPortFails() {
        call(address, null).assertRefused();
        call("no port", null).assertRefused();
    }

    @ParameterizedTest
    @ValueSource(ints = {-3, PeerChannel.MESSAGE_BYTES_MAX + 1, Integer.MAX_VALUE})
    void anInvalidFrameLengthClosesOnlyItsConnection(int length) throws Exception {
        serve(false);
        var other = call(address, null);
        other.assertEcho();

        try (var socket = new Socket()) {
            var out = new DataOutputStream(Handshake.connect(() -> socket, address, ECHO.getFullMethodName(), null)
                    .out());
            out.writeInt(length);
            out.writeLong(0);
            assertThat(isClosed(socket)).isTrue();
        }
        other.assertEcho();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallerThatIsNotANodeGetsAtMostATlsAlert(boolean tls) throws Exception {
        serve(tls);
        for (var words : List.of(
                "GET / HTTP/1.1\r\n\r\n",
                "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
                "holdfast/1\0\4what",
                "\26\3\1\0\0\0\0\0\0\0")) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(words.getBytes(ISO_8859_1));
                assertThat(isClosed(socket) || (tls && isClosedAfterAlert(socket)))
                        .as(words)
                        .isTrue();
            }
        }
        call(address, certificates(tls, "n2")).assertEcho();
    }

    @Test
    void pendingHandshakesAreLimitedAndDoNotLockOutNodes() throws Exception {
        serve(false);
        var strangers = new ArrayList<Socket>();
        try {
            for (int i = 0; i <= PendingHandshakes.COUNT_MAX; i++) {
                strangers.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }
            long began = System.nanoTime();

            assertThat(isClosed(strangers.getFirst())).isTrue();
            assertThat(Duration.ofNanos(System.nanoTime() - began))
                    .isLessThan(Duration.ofMillis(Handshake.GREETING_MILLIS / 2));
            call(address, null).assertEcho();
        } finally {
            strangers.forEach(Handshake::close);
        }
    }

    @Test
    void aSlowHandshakeDoesNotExtendItsDeadline() throws IOException {
        var pending = new PendingHandshakes();
        long limit = TimeUnit.MILLISECONDS.toNanos(Handshake.GREETING_MILLIS);
        try (var slow = new Socket();
                var greeted = new Socket()) {
            pending.add(slow, 0);
            pending.add(greeted, 0);
            pending.remove(greeted);

            assertThat(pending.closeOverdue(limit / 2)).isEqualTo(Handshake.GREETING_MILLIS / 2);
            assertThat(slow.isClosed()).isFalse();
            assertThat(pending.closeOverdue(limit)).isZero();
            assertThat(slow.isClosed()).isTrue();
            assertThat(greeted.isClosed()).isFalse();
        }
    }

    /** TLS ends a refused handshake with one or two alerts of seven bytes. */
    private static boolean isClosedAfterAlert(Socket socket) throws IOException {
        try {
            return socket.getInputStream().readAllBytes().length <= 2 * 7;
        } catch (SocketException _) {
            return true;
        }
    }

    private static boolean isClosed(Socket socket) throws IOException {
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException _) {
            return true;
        }
    }

    /** The caller trusts the node's certificate, so the rejection must come from the node. */
    @Test
    void aCallerWithADifferentCaIsRefused() throws Exception {
        serve(true);
        var stranger = NodeCertificates.of(theirs.bundle("n2", ours));

        call(address, stranger).assertRefused();
        call(address, null).assertRefused();
        call(address, certificates(true, "n2")).assertEcho();
    }

    @Test
    void aNodeWithADifferentCaIsNotCalled() throws Exception {
        serve(true);

        call(address, NodeCertificates.of(ours.bundle("n2", theirs))).assertRefused();
    }

    @Test
    void aNodeWhoseCertificateNamesAnotherAddressIsNotCalled() throws Exception {
        var elsewhere = new InetSocketAddress("127.0.0.2", port);
        try {
            serve(elsewhere, true);
        } catch (IOException _) {
            abort("this machine has only one loopback address");
        }

        call("127.0.0.2:" + port, certificates(true, "n2")).assertRefused();
    }
}
