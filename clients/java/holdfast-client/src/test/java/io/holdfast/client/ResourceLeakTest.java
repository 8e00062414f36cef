package io.holdfast.client;

import static io.holdfast.client.Waits.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Isolated("inspects all threads of the JVM")
@Timeout(30)
class ResourceLeakTest {

    @Test
    void closeEndsAllThreads() throws IOException {
        var before = Thread.getAllStackTraces().keySet();
        try (var first = new FakeNode();
                var second = new FakeNode()) {
            var holdfast = Holdfast.connect(first.address(), second.address());
            holdfast.locks().lock("demo").lock();
            holdfast.group("web").join("a", "");
            holdfast.election("scheduler").watch(leader -> Waits.sleep(60_000));
            holdfast.close();
            eventually(() -> Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread ->
                            !before.contains(thread) && thread.getName().matches("(holdfast|HttpClient)-.*")));
            assertFalse(holdfast.statistics().isSessionAlive()); // also keeps the client from being garbage collected
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "HTTP/1.1 200 OK\r\nHoldfast-Node: n1\r\nContent-Length: 17\r\n\r\n{\"messages\":[{}]}"})
    void closeEndsBusyAndIdleConnections(String response) throws Exception {
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var holdfast = Holdfast.connect("http://127.0.0.1:" + server.getLocalPort())) {
            var call = Waits.async(() -> holdfast.queue("jobs").receive(1, Duration.ofHours(1)));
            try (var connection = server.accept()) {
                connection.setSoTimeout(15_000);
                var input = connection.getInputStream();
                for (int next = 0; next != '}'; next = input.read()) {
                    assertNotEquals(-1, next);
                }
                if (!response.isEmpty()) {
                    connection.getOutputStream().write(response.getBytes(StandardCharsets.US_ASCII));
                    call.get();
                }
                holdfast.close();
                assertEquals(-1, input.read());
            }
        }
    }
}
