package io.holdfast.cli.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ServerSocketFactory;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the reports of wrong clocks and certificates, with real handshakes. */
class AddressCheckTest extends CommandTest {

    private static final char[] PASSWORD = "secret".toCharArray();

    private final AtomicInteger connections = new AtomicInteger();

    @Test
    void wrongClockFails() throws IOException {
        try (var _ = serve(ServerSocketFactory.getDefault(), "http")) {
            var checked = run("doctor");

            assertThat(checked.exitCode()).isOne();
            assertThat(checked.output()).startsWith("WRONG ").contains("its clock differs", "NTP");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -1d  | 302 | 127.0.0.1 | ok    the certificate of \\S+ expires in 300 days
            -1d  | 5   | 127.0.0.1 | WRONG the certificate of \\S+ expires in 3 days
            -9d  | 5   | 127.0.0.1 | has expired: create a new one
            +9d  | 5   | 127.0.0.1 | is not yet valid: correct the clock
            -1d  | 300 | 127.0.0.2 | is for another host name
            """)
    void certificateIsChecked(String start, int days, String address, String expected) throws Exception {
        try (var _ = serve(tls(start, days, address), "https")) {
            assertThat(run("doctor --ca ca.pem").output()).containsPattern(expected);
        }
    }

    @Test
    void untrustedCertificateIsReportedWithoutARetry() throws Exception {
        try (var _ = serve(tls("-1d", 300, "127.0.0.1"), "https")) {
            assertThat(run("status").output()).contains("untrusted or expired certificate", "--ca");
            assertThat(run("cache get users alice").output()).contains("untrusted or expired certificate", "--ca");
            assertThat(connections).hasValue(2);
            assertThat(run("doctor").output()).contains("specify its CA");
            assertThat(run("doctor --ca node.p12").output()).contains("there is no certificate in");
        }
    }

    /** Writes the authority to ca.pem, and returns sockets with a certificate that it has signed. */
    private ServerSocketFactory tls(String start, int days, String address) throws Exception {
        keytool("-alias ca -dname CN=ca -ext bc:c -startdate -1y -validity 3650");
        keytool("-alias node -dname CN=node -signer ca -ext san=ip:%s -startdate %s -validity %d"
                .formatted(address, start, days));
        var store = KeyStore.getInstance(home.resolve("node.p12").toFile(), PASSWORD);
        var authority = Base64.getMimeEncoder()
                .encodeToString(store.getCertificate("ca").getEncoded());
        Files.writeString(
                home.resolve("ca.pem"), "-----BEGIN CERTIFICATE-----\n" + authority + "\n-----END CERTIFICATE-----\n");
        store.deleteEntry("ca");
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, PASSWORD);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context.getServerSocketFactory();
    }

    private void keytool(String options) throws IOException, InterruptedException {
        var command = words(
                "-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -keystore node.p12 -storepass secret " + options);
        var builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        builder.command().addAll(command);
        assertThat(builder.directory(home.toFile()).start().waitFor()).isZero();
    }

    /** Starts a node whose clock is years behind. */
    private ServerSocket serve(ServerSocketFactory sockets, String scheme) throws IOException {
        var server = sockets.createServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        environment.put("HOLDFAST_URL", scheme + "://127.0.0.1:" + server.getLocalPort());
        Thread.ofPlatform().daemon().start(() -> {
            while (!server.isClosed()) {
                try (var socket = server.accept()) {
                    connections.incrementAndGet();
                    socket.getInputStream().read(new byte[4_096]);
                    socket.getOutputStream().write("""
                            HTTP/1.1 200 OK\r
                            Date: Sun, 13 Sep 2020 12:26:40 GMT\r
                            Holdfast-Node: n1\r
                            Content-Length: 2\r
                            Connection: close\r
                            \r
                            {}""".getBytes(US_ASCII));
                } catch (IOException _) {
                    // The client has rejected the certificate, or the test has ended.
                }
            }
        });
        return server;
    }
}
