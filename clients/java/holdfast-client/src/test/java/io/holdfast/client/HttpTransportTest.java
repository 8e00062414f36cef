package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.holdfast.client.FakeNode.Answer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the transport against a socket on which each test plays the server. */
@Isolated("changes the JVM's proxy selector")
@Timeout(60)
class HttpTransportTest {

    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok";
    private static final long LONG = Duration.ofMinutes(1).toNanos();
    private static final long SHORT = Duration.ofMillis(300).toNanos();

    /** Has and trusts a certificate for 127.0.0.1. */
    private static SSLContext tls;

    private final List<Socket> accepted = new ArrayList<>();
    private ServerSocket server;
    private URI node;
    private HttpTransport transport = new HttpTransport(() -> tls);

    @BeforeAll
    static void createCertificate(@TempDir Path directory) throws Exception {
        var file = directory.resolve("node.p12");
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString()));
        command.addAll(
                List.of("-genkeypair -keyalg EC -storepass secret -dname CN=node -ext san=ip:127.0.0.1".split(" ")));
        assertEquals(0, new ProcessBuilder(command).start().waitFor());
        var store = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, "secret".toCharArray());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    }

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        server.setSoTimeout(30_000);
        node = URI.create("http://127.0.0.1:" + server.getLocalPort());
    }

    @AfterEach
    void close() throws IOException {
        transport.close();
        server.close();
        for (var socket : accepted) {
            socket.close();
        }
    }

    private static Request change() {
        return Request.delete("/change");
    }

    private static Request upload() {
        return Request.post("/upload", new byte[32 << 20], "image/png");
    }

    private Future<Reply> send(Request request) {
        return Waits.async(() -> transport.send(node, request, LONG, Wait.NONE));
    }

    private Socket accept() throws IOException {
        var socket = server.accept();
        socket.setSoTimeout(30_000);
        accepted.add(socket);
        return socket;
    }

    /** Reads the head of a request, writes the response, and returns the head. */
    private static String respond(Socket socket, String response) throws IOException {
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = socket.getInputStream().read();
            assertTrue(next >= 0, "the connection was closed");
            head.append((char) next);
        }
        write(socket, response);
        return head.toString();
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String text(Future<Reply> reply) throws Exception {
        return new String(reply.get().body(), StandardCharsets.US_ASCII);
    }

    private static Throwable failure(Future<?> reply) {
        return assertThrows(ExecutionException.class, reply::get).getCause();
    }

    private Socket idleConnection() throws Exception {
        var reply = send(change());
        var socket = accept();
        respond(socket, OK);
        assertEquals("ok", text(reply));
        return socket;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                OK,
                "HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n" + OK,
                "HTTP/1.1 200\r\ntransfer-encoding: Chunked\r\n\r\n1;a=b\r\no\r\n1\r\nk\r\n0\r\nTrailer: x\r\n\r\n"
            })
    void connectionIsReusedAfterAResponseThatArrivesInPieces(String response) throws Exception {
        var socket = idleConnection();
        socket.setTcpNoDelay(true);
        for (int round = 0; round < 2; round++) {
            var reply = send(change());
            respond(socket, "");
            for (var piece : response.split("")) {
                write(socket, piece);
            }
            assertEquals("ok", text(reply));
        }
    }

    @Test
    void bodyWithoutALengthEndsWithTheConnection() throws Exception {
        var reply = send(change());
        try (var socket = accept()) {
            respond(socket, "HTTP/1.0 200 OK\r\n\r\nok");
        }
        assertEquals("ok", text(reply));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SSH-2.0\r\n",
                "HTTP/1.1 200 OK\r\nContent-Encoding: br\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\nContent-Length: 2\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nno colon\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
                "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nok",
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nok\r\n0\r\n\r\n"
            })
    void malformedResponseFails(String response) throws Exception {
        var reply = send(change());
        try (var socket = accept()) {
            respond(socket, response);
        }
        assertInstanceOf(IOException.class, failure(reply));
    }

    @Test
    void connectionThatWasClosedWhileIdleIsReplaced() throws Exception {
        idleConnection().close();
        Waits.sleep(100); // on some systems, loopback delivers asynchronously
        idleConnection();
    }

    @Test
    void onlyAReadIsResentWhenAReusedConnectionBreaks() throws Exception {
        var first = idleConnection();
        var read = send(Request.get("/read"));
        respond(first, "");
        first.close();
        var second = accept();
        respond(second, OK);
        assertEquals("ok", text(read));

        var change = send(change());
        respond(second, "");
        second.close();
        var failure = assertInstanceOf(IOException.class, failure(change));
        assertFalse(failure instanceof ConnectException);
    }

    @Test
    void rejectionIsReportedAlthoughTheBodyWasNotRead() throws Exception {
        var reply = send(upload());
        try (var socket = accept()) {
            respond(socket, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
            socket.shutdownOutput();
        }
        assertEquals(413, reply.get().status());
    }

    @Test
    void timeoutAppliesToWriting() throws Exception {
        idleConnection();
        assertThrows(HttpTimeoutException.class, () -> transport.send(node, upload(), SHORT, Wait.NONE));
    }

    @Test
    void timeoutAppliesToASlowBody() throws Exception {
        var socket = idleConnection();
        Waits.async(() -> {
            respond(socket, "HTTP/1.1 200 OK\r\nContent-Length: 100000\r\n\r\n");
            while (true) {
                write(socket, "x");
                Thread.sleep(20);
            }
        });
        assertThrows(HttpTimeoutException.class, () -> transport.send(node, change(), SHORT, Wait.NONE));
    }

    @Test
    void textThatWouldAlterTheRequestIsRefused() {
        for (var request : List.of(
                change().header("Name", "secret\r\nOther: x"),
                change().header("Name: x\r\nOther", "x"),
                change().header("Name", "secret \u010a"),
                Request.get("/a b"))) {
            var refusal =
                    assertThrows(IllegalArgumentException.class, () -> transport.send(node, request, LONG, Wait.NONE));
            assertFalse(refusal.getMessage().contains("secret"));
        }
    }

    private static Thread start(Runnable task, boolean isVirtual) {
        return (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(task);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptDoesNotDisturbAnUninterruptibleRequest(boolean isVirtual) throws Exception {
        var call = new FutureTask<>(
                () -> transport.send(node, change(), LONG, Wait.NONE).status() == 200 && Thread.interrupted());
        var thread = start(call, isVirtual);
        var socket = accept();
        respond(socket, "");
        thread.interrupt();
        eventually(() -> !thread.isInterrupted());
        write(socket, OK);
        assertTrue(call.get());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void interruptOrAbortEndsALongPollAndItsConnection(boolean isVirtual) throws Exception {
        for (boolean isAborted : List.of(false, true)) {
            var poll = Request.get("/poll").held(Duration.ofMinutes(1));
            var call = new FutureTask<>(() -> transport.send(node, poll, 2 * LONG, Wait.of(Duration.ZERO)));
            var thread = start(call, isVirtual);
            var socket = accept();
            respond(socket, "");
            if (isAborted) {
                transport.abortLongPolls(node);
                assertInstanceOf(IOException.class, failure(call));
            } else {
                thread.interrupt();
                assertInstanceOf(InterruptedException.class, failure(call));
            }
            assertEquals(-1, socket.getInputStream().read());
        }
    }

    @Test
    void largeBodiesPassThroughTlsUnchanged() throws Exception {
        var body = new byte[1 << 20];
        new Random(1).nextBytes(body);
        try (var secured = new FakeNode(tls)) {
            secured.on("/echo", call -> new Answer(200, Map.of(), call.body(), 0));
            node = URI.create(secured.address());
            for (int round = 0; round < 2; round++) {
                assertArrayEquals(
                        body,
                        send(Request.post("/echo", body, "image/png")).get().body());
            }
        }
    }

    @Test
    void certificateMustBeTrustedAndMatchTheHost() throws Exception {
        try (var secured = new FakeNode(tls);
                var withDefaultTrust = new HttpTransport(() -> null)) {
            assertThrows(
                    SSLHandshakeException.class,
                    () -> withDefaultTrust.send(URI.create(secured.address()), change(), LONG, Wait.NONE));
            node = URI.create(secured.address().replace("127.0.0.1", "localhost"));
            assertInstanceOf(SSLHandshakeException.class, failure(send(change())));
            assertEquals(List.of(), secured.calls);
        }
    }

    @Test
    void certificateForAnotherHostEndsAnUnlimitedWaitWithTheReason() throws Exception {
        try (var secured = new FakeNode(tls);
                var holdfast = secured.client()
                        .nodes(secured.address().replace("127.0.0.1", "localhost"))
                        .tls(tls)
                        .build()) {
            var message = assertThrows(
                            ClusterUnavailableException.class, holdfast.locks().lock("a")::lock)
                    .getMessage();
            assertTrue(message.contains("matching localhost"), message);
        }
    }

    @Test
    void plainTextPeerIsATlsMismatch() throws Exception {
        node = URI.create("https://" + node.getAuthority());
        var reply = send(change());
        write(accept(), "HTTP/1.1 400 Bad Request\r\n\r\n");
        assertTrue(HttpTransport.isTlsMismatch(failure(reply)), failure(reply).toString());
    }

    @Test
    void internalErrorAlertIsRetriedUntilTheHandshakeSucceeds() throws Exception {
        try (var client = Holdfast.builder()
                .nodes("https://" + node.getAuthority())
                .tls(tls)
                .build()) {
            var sent = Waits.async(() -> client.queue("jobs").send(Content.text("a")));
            accept().getOutputStream().write(new byte[] {21, 3, 3, 0, 2, 2, 80});
            var secured = tls.getSocketFactory().createSocket(accept(), null, true);
            respond(secured, "HTTP/1.1 201 OK\r\nHoldfast-Node: n1\r\nContent-Length: 10\r\n\r\n{\"id\":\"7\"}");
            assertEquals("7", sent.get());
        }
    }

    @Test
    void overlappingAttemptUsesANewConnectionToTheNextAddress() throws Exception {
        try (var healthy = new FakeNode()) {
            var ports =
                    List.of(server.getLocalPort(), URI.create(healthy.address()).getPort());
            resolveTo(ports);
            idleConnection();
            assertTrue(send(change().asOverlappingAttempt(2, "key")).get().isFromNode());
        }
    }

    @Test
    void overlappingAttemptUsesAnIdleConnectionIfNewOnesAreRefused() throws Exception {
        var idle = idleConnection();
        server.close();
        var reply = send(change().asOverlappingAttempt(2, "key"));
        respond(idle, OK);
        assertEquals(200, reply.get().status());
    }

    @Test
    void eachAddressOfAHostIsTriedAndAFailedOneLast() throws Exception {
        try (var healthy = new FakeNode()) {
            var ports = List.of(
                    Ports.next(),
                    server.getLocalPort(),
                    URI.create(healthy.address()).getPort());
            resolveTo(ports);
            idleConnection();
            assertThrows(HttpTimeoutException.class, () -> transport.send(node, change(), SHORT, Wait.NONE));
            assertTrue(send(change()).get().isFromNode());
        }
    }

    @Test
    void newConnectionUsesTheCurrentTlsContext() throws Exception {
        var context = new AtomicReference<>(SSLContext.getDefault());
        try (var secured = new FakeNode(tls)) {
            transport = new HttpTransport(context::get);
            node = URI.create(secured.address());
            assertInstanceOf(SSLHandshakeException.class, failure(send(change())));
            context.set(tls);
            assertEquals(200, send(change()).get().status());
        }
    }

    @Test
    void firstStatusWaitsForASlowTlsHandshake() throws Exception {
        try (var secured = new FakeNode(tls);
                var relay = new TcpRelay(secured.address(), 2_200);
                var holdfast = secured.client()
                        .nodes(relay.address().replace("http:", "https:"))
                        .tls(tls)
                        .build()) {
            assertEquals(new ClusterStatus("n2", "n1"), holdfast.status());
        }
    }

    private void resolveTo(List<Integer> ports) {
        transport = new HttpTransport(
                () -> null,
                (host, port) -> ports.stream()
                        .map(each -> new InetSocketAddress(host, each))
                        .toList());
    }

    private void useServerAsProxy() {
        var original = ProxySelector.getDefault();
        ProxySelector.setDefault(
                ProxySelector.of(InetSocketAddress.createUnresolved("127.0.0.1", server.getLocalPort())));
        try {
            transport = new HttpTransport(() -> tls);
        } finally {
            ProxySelector.setDefault(original);
        }
    }

    @Test
    void proxyReceivesTheFullAddress() throws Exception {
        useServerAsProxy();
        var reply = send(change());
        assertTrue(respond(accept(), OK).startsWith("DELETE " + node + "/change HTTP/1.1\r\n"));
        assertEquals("ok", text(reply));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void tlsIsTunnelledThroughAProxy(String protocol) throws Exception {
        useServerAsProxy();
        node = URI.create("https://" + node.getAuthority());
        var refused = send(change());
        respond(accept(), "HTTP/1.1 407 Proxy Authentication Required\r\n\r\n");
        assertInstanceOf(ConnectException.class, failure(refused));

        var reply = send(change());
        var socket = accept();
        assertTrue(respond(socket, "HTTP/1.1 200 OK\r\n\r\n").startsWith("CONNECT " + node.getAuthority() + " "));
        var secured = (SSLSocket) tls.getSocketFactory().createSocket(socket, null, true);
        secured.setEnabledProtocols(new String[] {protocol});
        assertTrue(respond(secured, OK).startsWith("DELETE /change "));
        assertEquals("ok", text(reply));
    }
}
