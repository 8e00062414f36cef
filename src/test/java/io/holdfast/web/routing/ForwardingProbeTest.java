package io.holdfast.web.routing;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.Symptom;
import io.holdfast.cluster.Symptom.Cause;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class ForwardingProbeTest {

    /** Linux drops further connection attempts, as a firewall does, once one more than the backlog are waiting. */
    @ParameterizedTest
    @CsvSource({"50, HTTP_TIMEOUT", "1, HTTP_ERROR"})
    @EnabledOnOs(OS.LINUX)
    void droppedConnectionsAreToldFromASlowServer(int backlog, Cause expected) throws IOException {
        var loopback = InetAddress.ofLiteral("127.0.0.1");
        try (var server = new ServerSocket(0, backlog, loopback);
                var _ = new Socket(loopback, server.getLocalPort());
                var _ = new Socket(loopback, server.getLocalPort());
                var probe = probe("100ms", null)) {
            var url = URI.create("https://127.0.0.1:" + server.getLocalPort());

            var symptom = probe.send(new ClusterNode("n2", "n2", "", url), false);

            assertThat(symptom.cause()).isEqualTo(expected);
            assertThat(symptom.detail()).startsWith(url + " does not respond");
        }
    }

    @Test
    void responseWhoseBodyNeverArrivesIsAFailure() throws IOException {
        try (var server = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                var probe = probe("5s", null)) {
            var node = new ClusterNode("n2", "n2", "", URI.create("http://127.0.0.1:" + server.getLocalPort()));
            var symptom = CompletableFuture.supplyAsync(() -> probe.send(node, false), Thread::startVirtualThread);

            try (var connection = server.accept()) {
                assertThat(connection.getInputStream().read()).isPositive();
                connection.getOutputStream().write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n".getBytes(US_ASCII));

                assertThat(symptom)
                        .succeedsWithin(Duration.ofSeconds(20))
                        .extracting(Symptom::cause)
                        .isEqualTo(Cause.HTTP_ERROR);
            }
        }
    }

    @Slow
    @ParameterizedTest
    @ValueSource(classes = {CertificateExpiredException.class, CertificateNotYetValidException.class})
    void certificateOutsideItsValidityIsNamed(Class<? extends Exception> rejection, @TempDir Path directory)
            throws Exception {
        var trust = mock(X509TrustManager.class);
        doThrow(rejection).when(trust).checkServerTrusted(any(), any());
        var tls = SSLContext.getInstance("TLS");
        tls.init(null, new TrustManager[] {trust}, null);
        var sockets =
                Authority.of(directory, "n2").bundle("n2").createSslContext().getServerSocketFactory();
        try (var server = sockets.createServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"));
                var probe = probe("5s", tls)) {
            var node = new ClusterNode("n2", "n2", "", URI.create("https://127.0.0.1:" + server.getLocalPort()));
            var symptom = CompletableFuture.supplyAsync(() -> probe.send(node, false), Thread::startVirtualThread);

            try (var connection = (SSLSocket) server.accept()) {
                assertThatIOException().isThrownBy(connection::startHandshake);
            }

            assertThat(symptom.join().cause()).isEqualTo(Cause.CERTIFICATE);
        }
    }

    private static ForwardingProbe probe(String connectTimeout, @Nullable SSLContext tls) {
        var settings = new MapConfigurationPropertySource(Map.of("holdfast.forward.connect-timeout", connectTimeout));
        var properties = new Binder(settings).bindOrCreate("holdfast", EdgeProperties.class);
        return new ForwardingProbe(properties, new Forwarder.Identity(null, tls), "", Socket::new);
    }
}
