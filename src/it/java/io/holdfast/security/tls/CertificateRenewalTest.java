package io.holdfast.security.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.CommandLineProgram;
import io.holdfast.testing.Authority;
import io.holdfast.testing.Slow;
import io.holdfast.web.EdgeApplication;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

/** Runs the commands of docs/operate/certificates.md against a running HTTPS server. */
@SpringBootTest(
        classes = EdgeApplication.class,
        webEnvironment = WebEnvironment.RANDOM_PORT,
        properties = {
            "server.ssl.bundle=node",
            "spring.ssl.bundle.pem.node.reload-on-update=true",
            "spring.ssl.bundle.watch.file.quiet-period=200ms"
        })
@DirtiesContext
@Slow
class CertificateRenewalTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern BLOCK = Pattern.compile("(?s)```\n(.*?)```");

    @TempDir
    static Path directory;

    private final int port;
    private final NodeCertificates certificates;

    CertificateRenewalTest(@Autowired SslBundles bundles, @LocalServerPort int port) {
        this.port = port;
        certificates = new TlsConfiguration().nodeCertificates(bundles, "node");
    }

    @DynamicPropertySource
    static void install(DynamicPropertyRegistry properties) throws IOException {
        var authority = Authority.of(directory.resolve("certs"), "n1");
        var installed = Files.createDirectory(directory.resolve("installed"));
        for (var file : List.of(authority.root(), authority.certificate("n1"), authority.key("n1"))) {
            Files.copy(file, installed.resolve(file.getFileName()));
        }
        var node = "spring.ssl.bundle.pem.node.";
        properties.add(node + "keystore.certificate", () -> "file:" + installed.resolve("n1.pem"));
        properties.add(node + "keystore.private-key", () -> "file:" + installed.resolve("n1-key.pem"));
        properties.add(node + "truststore.certificate", () -> "file:" + installed.resolve("ca.pem"));
    }

    @Test
    void certificateAndAuthorityAreReplacedWithoutARestart() throws Exception {
        assertThat(steps("Checking the expiry")).hasSize(1);
        run(steps("Checking the expiry").getFirst());

        var renewal = steps("Renewing the certificate of a node");
        assertThat(renewal).hasSize(4);
        var servesInstalledFile = renewal.getLast();
        run(renewal.get(0));
        run(renewal.get(1));
        assertThat(presentsToPeers("certs/n1.pem")).isFalse();
        run(renewal.get(2));
        await(() -> presentsToPeers("certs/n1.pem") && succeeds(servesInstalledFile));

        var replacement = steps("Replacing the authority");
        assertThat(replacement).hasSize(4);
        run(replacement.get(0));
        assertThat(trustsPeer("new-certs/n2.pem")).isFalse();
        run(replacement.get(1));
        await(() -> trustsPeer("new-certs/n2.pem") && trustsPeer("certs/n2.pem"));
        run(replacement.get(2));
        await(() -> presentsToPeers("new-certs/n1.pem") && succeeds(servesInstalledFile));
        run(replacement.get(3));
        await(() -> trustsPeer("new-certs/n2.pem") && !trustsPeer("certs/n2.pem"));
    }

    private static List<String> steps(String heading) throws IOException {
        var page = Files.readString(Path.of("docs/operate/certificates.md"));
        int start = page.indexOf("## " + heading);
        return BLOCK.matcher(page.substring(start, page.indexOf("\n## ", start)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    private void run(String commands) throws Exception {
        assertThat(succeeds(commands)).as(commands + lastOutput()).isTrue();
    }

    private boolean succeeds(String commands) throws Exception {
        var script = commands.replace("/etc/holdfast", "installed")
                .replace("localhost:8080", "127.0.0.1:" + port)
                .replace("./holdfast", "'" + CommandLineProgram.path() + "'");
        var shell = new ProcessBuilder("bash", "-ec", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile())
                .start();
        try {
            return shell.waitFor(TIMEOUT) && shell.exitValue() == 0;
        } finally {
            shell.destroyForcibly();
        }
    }

    private static String lastOutput() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            assertThat(deadline - System.nanoTime()).as(lastOutput()).isPositive();
            Thread.sleep(100);
        }
    }

    private boolean presentsToPeers(String file) throws IOException {
        var keys = (X509KeyManager) certificates.keyManager();
        var presented = keys.getCertificateChain(keys.chooseServerAlias("EC", null, null));
        return presented != null && presented[0].equals(chain(file)[0]);
    }

    private boolean trustsPeer(String file) throws IOException {
        try {
            ((X509TrustManager) certificates.trustManager()).checkClientTrusted(chain(file), "EC");
            return true;
        } catch (CertificateException _) {
            return false;
        }
    }

    private static X509Certificate[] chain(String file) throws IOException {
        return PemContent.load(directory.resolve(file)).getCertificates().toArray(X509Certificate[]::new);
    }
}
