package io.holdfast.web.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.startup.Tomcat;
import org.apache.coyote.http2.Http2Protocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HttpProtocolTest {

    private static final String HTTP2_PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final String HTTP2_EMPTY_SETTINGS = "\0\0\0\4\0\0\0\0\0";

    /** The values of {@code :scheme} in the static table of HPACK. */
    private static final char HTTP = '\206';

    private static final char HTTPS = '\207';

    private final Tomcat tomcat = new Tomcat();
    private final AtomicInteger tasksRunning = new AtomicInteger();

    @TempDir
    private Path directory;

    private HttpProtocol protocol;

    @AfterEach
    void stop() throws LifecycleException {
        tomcat.stop();
        tomcat.destroy();
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrderRegardlessOfFragmentation() throws Exception {
        start();
        var clients = new ArrayList<Callable<Integer>>();
        for (int seed = 0; seed < 8; seed++) {
            var random = new Random(seed);
            clients.add(() -> converse(random));
        }

        try (var executor = Executors.newCachedThreadPool()) {
            for (var answered : executor.invokeAll(clients)) {
                assertThat(answered.get()).isPositive();
            }
        }
    }

    private int converse(Random random) throws IOException, InterruptedException {
        int answered = 0;
        try (var client = new Client()) {
            for (int round = 0; round < 60; round++) {
                List<String> bodies = random.ints(random.nextInt(1, 4))
                        .mapToObj(number -> (number + " ").repeat(random.nextBoolean() ? 1 : 1_000))
                        .toList();
                var text = String.join(
                        "", bodies.stream().map(HttpProtocolTest::request).toList());
                int cut = random.nextInt(random.nextBoolean() ? text.length() : 20);
                client.send(text.substring(0, cut));
                Thread.sleep(random.nextInt(2));
                client.send(text.substring(cut));
                for (var body : bodies) {
                    client.expect(body);
                    answered++;
                }
            }
        }
        return answered;
    }

    @Test
    void aConnectionEndsWhenItsClientClosesIt() throws Exception {
        start();
        try (var client = new Client()) {
            client.exchange("one");
            client.exchange("two");

            client.socket.shutdownOutput();

            assertThat(client.in.read()).isEqualTo(-1);
        }
        Eventually.until(() -> tasksRunning.get() == 0);
    }

    @Test
    void anIdleConnectionTimesOut() throws Exception {
        start();
        try (var client = new Client()) {
            client.exchange("one");
            // The timeout is set during a request, so that it cannot fire earlier.
            client.send(request("two").replace("two", ""));
            protocol.setKeepAliveTimeout(500);
            client.send("two");
            client.expect("two");

            assertThat(client.in.read()).isEqualTo(-1);
        }
    }

    @Test
    void connectionClosesWhenTheServerStops() throws Exception {
        start();
        try (var client = new Client()) {
            client.exchange("one");
            client.exchange("two");

            tomcat.stop();

            assertThat(client.in.read()).isEqualTo(-1);
        }
        Eventually.until(() -> tasksRunning.get() == 0);
    }

    /** Over HTTP/2, one thread may close the connection while another still handles a request on it. */
    @Test
    void requestHasTheClientAddressAfterItsConnectionHasClosed() throws Exception {
        start();
        var servlet = new LateAddressReader();
        tomcat.addServlet("", "late", servlet).addMapping("/late");
        var origin = URI.create("http://127.0.0.1:" + protocol.getLocalPort());
        long connections;
        try (var client = HttpClient.newHttpClient()) {
            var upgrade = client.send(HttpRequest.newBuilder(origin).build(), BodyHandlers.discarding());
            assertThat(upgrade.version()).isEqualTo(HttpClient.Version.HTTP_2);
            var _ = client.sendAsync(
                    HttpRequest.newBuilder(origin.resolve("/late")).build(), BodyHandlers.discarding());
            servlet.started.join();
            connections = protocol.getConnectionCount();
            client.shutdownNow();
        }
        Eventually.until(() -> protocol.getConnectionCount() < connections);

        servlet.closed.complete(null);

        assertThat(servlet.address.join()).isEqualTo("127.0.0.1");
    }

    @Test
    void http2ConnectionThatIsResetDuringItsPrefaceIsReleased() throws Exception {
        start();
        for (int i = 0; i < 50; i++) {
            try (var client = new Client()) {
                client.send(HTTP2_PREFACE);
                assertThat(client.in.read()).as("the server's settings").isNotNegative();
                client.send(HTTP2_EMPTY_SETTINGS);
                client.socket.setSoLinger(true, 0);
            }
        }

        // Tomcat counts the connection that it is about to accept.
        Eventually.until(() -> protocol.getConnectionCount() == 1);
    }

    /** Tomcat would refuse the request, take its body for a protocol error, and cut off all others on the connection. */
    @Test
    void http2RequestThatCrossesTheAnnouncementOfAShutdownIsServed() throws Exception {
        start();
        try (var client = new Client()) {
            client.send(HTTP2_PREFACE + HTTP2_EMPTY_SETTINGS + http2Request(1, "before"));
            assertThat(client.in.lines().anyMatch(line -> line.endsWith("before")))
                    .isTrue();

            protocol.pause();
            client.send(http2Request(3, "crossing"));

            assertThat(client.in.lines().anyMatch(line -> line.endsWith("crossing")))
                    .isTrue();
        }
    }

    /** Spring's RestClient, for example, ends a stream with an empty frame. */
    @Test
    void http2ConnectionServesManySmallBodiesThatDoNotEndTheirStream() throws Exception {
        start();
        try (var client = new Client()) {
            client.send(HTTP2_PREFACE + HTTP2_EMPTY_SETTINGS);
            for (int stream = 1; stream < 200; stream += 2) {
                client.send(http2Headers(stream, HTTP) + http2Data(stream, "~", false) + http2Data(stream, "", true));

                assertThat(client.in.lines().anyMatch(line -> line.endsWith("~")))
                        .as("stream %d", stream)
                        .isTrue();
            }
        }
    }

    @Test
    void http2RequestWithAnotherSchemeThanItsConnectionIsServed() throws Exception {
        start();
        try (var client = new Client()) {
            client.send(HTTP2_PREFACE + HTTP2_EMPTY_SETTINGS + http2Headers(1, HTTPS) + http2Data(1, "proxied", true));
            client.socket.setSoTimeout(30_000);

            assertThat(client.in.lines().anyMatch(line -> line.endsWith("proxied")))
                    .isTrue();
        }
    }

    private void start() throws LifecycleException {
        protocol = new HttpProtocol();
        protocol.setExecutor(this::startCounted);
        protocol.setAddress(InetAddress.getLoopbackAddress());
        protocol.setMaxKeepAliveRequests(-1);
        protocol.setConnectionTimeout((int) TimeUnit.MINUTES.toMillis(10));
        var connector = new Connector(protocol);
        connector.addUpgradeProtocol(new Http2Protocol());
        connector.setPort(0);
        tomcat.setBaseDir(directory.toString());
        tomcat.setConnector(connector);
        var context = tomcat.addContext("", directory.toString());
        Tomcat.addServlet(context, "echo", new Echo());
        context.addServletMapping("/", "echo");
        tomcat.start();
    }

    private void startCounted(Runnable task) {
        tasksRunning.incrementAndGet();
        Thread.startVirtualThread(() -> {
            task.run();
            tasksRunning.decrementAndGet();
        });
    }

    private static String request(String body) {
        return "POST / HTTP/1.1\r\nHost: n1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Returns the HEADERS and DATA frames of {@code POST http://n1/}. */
    private static String http2Request(int stream, String body) {
        return http2Headers(stream, HTTP) + http2Data(stream, body, true);
    }

    private static String http2Headers(int stream, char scheme) {
        return "\0\0\7\1\4\0\0\0%c\203%c\204\1\2n1".formatted(stream, scheme);
    }

    private static String http2Data(int stream, String body, boolean isLast) {
        return "\0\0%c\0%c\0\0\0%c%s".formatted(body.length(), isLast ? 1 : 0, stream, body);
    }

    /** Echoes the request body as one line. */
    private static final class Echo extends HttpServlet {

        private static final long serialVersionUID = 1L;

        @Override
        protected void doPost(HttpServletRequest request, HttpServletResponse response) throws IOException {
            var line = new String(request.getInputStream().readAllBytes(), US_ASCII) + "\n";
            response.setContentLength(line.length());
            response.getOutputStream().print(line);
        }
    }

    private static final class LateAddressReader extends HttpServlet {

        private static final long serialVersionUID = 1L;

        private final transient CompletableFuture<Void> started = new CompletableFuture<>();
        private final transient CompletableFuture<Void> closed = new CompletableFuture<>();
        private final transient CompletableFuture<String> address = new CompletableFuture<>();

        @Override
        protected void doGet(HttpServletRequest request, HttpServletResponse response) {
            started.complete(null);
            closed.join();
            address.complete(request.getRemoteAddr());
        }
    }

    private final class Client implements AutoCloseable {

        private final Socket socket;
        private final BufferedReader in;

        private Client() throws IOException {
            socket = new Socket(InetAddress.getLoopbackAddress(), protocol.getLocalPort());
            socket.setTcpNoDelay(true);
            in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
        }

        private void exchange(String body) throws IOException {
            send(request(body));
            expect(body);
        }

        private void send(String text) throws IOException {
            socket.getOutputStream().write(text.getBytes(ISO_8859_1));
        }

        private void expect(String body) throws IOException {
            assertThat(in.readLine()).startsWith("HTTP/1.1 200");
            var header = in.readLine();
            while (!header.isEmpty()) {
                header = in.readLine();
            }
            assertThat(in.readLine()).isEqualTo(body);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
