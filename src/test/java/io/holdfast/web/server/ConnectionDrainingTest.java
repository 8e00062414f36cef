package io.holdfast.web.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConnectionDrainingTest {

    private static final Duration LONG = Duration.ofSeconds(30);

    private final Tomcat tomcat = new Tomcat();
    private final Connector connector = new Connector();
    private int port;

    @BeforeEach
    void start(@TempDir Path directory) throws LifecycleException {
        tomcat.setBaseDir(directory.toString());
        connector.setPort(0);
        connector.setProperty("bindOnInit", "false");
        tomcat.setConnector(connector);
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
    void aConnectionThatWasAcceptedIsAnsweredAfterThePortHasClosed() throws Exception {
        try (var client = acceptedConnection()) {
            var shutdown = shutDown(new ConnectionDraining(Duration.ZERO, LONG));
            Eventually.within(LONG, this::refusesConnections);

            client.getOutputStream().write("GET / HTTP/1.1\r\nHost: n1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));

            assertThat(new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                    .startsWith("HTTP/1.1 404");
            assertThat(shutdown.join(LONG.dividedBy(2)))
                    .as("ends with the last connection")
                    .isTrue();
        }
    }

    @Test
    void anIdleConnectionDoesNotHoldUpTheShutdown() throws Exception {
        try (var _ = acceptedConnection()) {
            assertThat(shutDown(new ConnectionDraining(Duration.ofMillis(1))).join(Duration.ofSeconds(10)))
                    .isTrue();
        }
    }

    /** Drains, and then stops the connector as Spring Boot's graceful shutdown does. */
    private Thread shutDown(ConnectionDraining draining) {
        draining.attach(connector);
        return Thread.ofPlatform().start(() -> {
            draining.stop();
            connector.pause();
            connector.getProtocolHandler().closeServerSocketGraceful();
        });
    }

    /** Connections are accepted in order, so a response on a later one proves that this one was accepted. */
    private Socket acceptedConnection() throws IOException {
        var connection = new Socket(InetAddress.getLoopbackAddress(), port);
        try (var later = new Socket(InetAddress.getLoopbackAddress(), port)) {
            later.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(later.getInputStream().readAllBytes()).isNotEmpty();
        }
        return connection;
    }

    private boolean refusesConnections() {
        try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return false;
        } catch (IOException _) {
            return true;
        }
    }
}
