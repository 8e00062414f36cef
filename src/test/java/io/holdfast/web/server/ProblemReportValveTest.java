package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.startup.Tomcat;
import org.apache.coyote.http11.Http11NioProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class ProblemReportValveTest {

    /**
     * Pauses the endpoint, as during shutdown, between the first byte of a request and the check after its first line.
     */
    private static final class PausedInBetween extends Http11NioProtocol {

        private final AtomicBoolean asked = new AtomicBoolean();
        private volatile boolean pauses = true;

        @Override
        public boolean isPaused() {
            return pauses && asked.getAndSet(true);
        }
    }

    private final Tomcat tomcat = new Tomcat();
    private final PausedInBetween protocol = new PausedInBetween();
    private int port;

    @BeforeEach
    void start(@TempDir Path directory) throws LifecycleException {
        tomcat.setBaseDir(directory.toString());
        var connector = new Connector(protocol);
        connector.setPort(0);
        tomcat.setConnector(connector);
        ((StandardHost) tomcat.getHost()).setErrorReportValveClass(ProblemReportValve.class.getName());
        tomcat.getHost().getPipeline().addValve(new ProblemReportValve("n1", JsonMapper.shared()));
        tomcat.addContext("", directory.toString());
        tomcat.start();
        port = connector.getLocalPort();
    }

    @AfterEach
    void stop() throws LifecycleException {
        tomcat.stop();
        tomcat.destroy();
    }

    @Test
    void hostNameWithAnUnderscoreIsReportedInTheError() throws Exception {
        protocol.pauses = false;
        try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var request = "GET / HTTP/1.1\r\nHost: hold_fast.my_net\r\n\r\n";
            client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 400")
                    .contains("hold_fast.my_net", "without underscores");
        }
    }

    @Test
    void requestToAStoppingServerGetsARetryableError() throws Exception {
        try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var request = "POST /api/v1/queues/jobs/receive HTTP/1.1\r\nHost: n1\r\nContent-Length: 2\r\n\r\n{}";
            client.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            var answer = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(answer)
                    .startsWith("HTTP/1.1 503")
                    .contains("Retry-After: 1", "Holdfast-Node: n1", "application/problem+json")
                    .contains("this node is stopping; nothing was changed");
        }
    }
}
