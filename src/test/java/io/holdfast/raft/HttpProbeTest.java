package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Authority;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.web.server.HttpProtocol;
import java.io.CharArrayWriter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.apache.catalina.valves.AbstractAccessLogValve;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.tomcat.TomcatWebServer;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.Ssl;

class HttpProbeTest {

    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final HttpProbe probe = new HttpProbe();
    private final List<String> accessLog = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void close() {
        probe.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void probeWaitsOnlyWhileTheConnectionLimitIsReached(boolean requiresCertificate) throws IOException {
        var server = server(requiresCertificate);
        try {
            server.start();
            try (var _ = new Socket(LOOPBACK, server.getPort())) {
                probe.open(LOOPBACK, server.getPort());
                Eventually.until(probe::isWaiting);
                assertThat(results()).containsOnly(true);
            }

            Eventually.until(() -> !probe.isWaiting());
            assertThat(accessLog).isEmpty();
        } finally {
            server.stop();
            server.destroy();
        }
    }

    @Test
    void portThatWasNeverReachableIsNotReported() {
        probe.open(LOOPBACK, Ports.free());

        assertThat(results()).containsOnly(false);
    }

    @Test
    void nothingIsReportedBeforeTheStartOrAfterTheStop() throws IOException {
        try (var unserved = new ServerSocket(0, 1, LOOPBACK)) {
            assertThat(results()).containsOnly(false);
            probe.open(null, unserved.getLocalPort());
            Eventually.until(probe::isWaiting);

            probe.close();

            assertThat(results()).containsOnly(false);
        }
    }

    private List<Boolean> results() {
        return Stream.generate(probe::isWaiting)
                .limit(3L * HttpProbe.CALLS_PER_ATTEMPT)
                .toList();
    }

    private TomcatWebServer server(boolean requiresCertificate) {
        var factory = new TomcatServletWebServerFactory(0);
        factory.setAddress(LOOPBACK);
        factory.setBaseDirectory(directory.resolve("tomcat").toFile());
        factory.setProtocol(HttpProtocol.class.getName());
        factory.addConnectorCustomizers(connector -> connector.setProperty("maxConnections", "1"));
        var valve = new AbstractAccessLogValve() {
            @Override
            protected void log(CharArrayWriter line) {
                accessLog.add(line.toString());
            }
        };
        valve.setPattern("common");
        factory.addEngineValves(valve);
        if (requiresCertificate) {
            var ssl = Ssl.forBundle("node");
            ssl.setClientAuth(Ssl.ClientAuth.NEED);
            factory.setSsl(ssl);
            var authority = Authority.of(directory.resolve("tls"), "n1,127.0.0.1");
            factory.setSslBundles(new DefaultSslBundleRegistry("node", authority.bundle("n1")));
        }
        return (TomcatWebServer) factory.getWebServer();
    }
}
