package io.holdfast.web.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.Symptom.Cause;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class ForwardingProbeTest {

    /** Linux drops further connection attempts, as a firewall does, once one more than the backlog are waiting. */
    @ParameterizedTest
    @CsvSource({"50, HTTP_TIMEOUT", "1, HTTP_ERROR"})
    @EnabledOnOs(OS.LINUX)
    void droppedConnectionsAreToldFromASlowServer(int backlog, Cause expected) throws IOException {
        var properties = new Binder(
                        new MapConfigurationPropertySource(Map.of("holdfast.forward.connect-timeout", "100ms")))
                .bindOrCreate("holdfast", EdgeProperties.class);
        var loopback = InetAddress.ofLiteral("127.0.0.1");
        try (var server = new ServerSocket(0, backlog, loopback);
                var _ = new Socket(loopback, server.getLocalPort());
                var _ = new Socket(loopback, server.getLocalPort());
                var probe = new ForwardingProbe(properties, new Forwarder.Identity(null, null), "", Socket::new)) {
            var url = URI.create("https://127.0.0.1:" + server.getLocalPort());

            var symptom = probe.send(new ClusterNode("n2", "n2", "", url), false);

            assertThat(symptom.cause()).isEqualTo(expected);
            assertThat(symptom.detail()).startsWith(url + " does not respond");
        }
    }
}
