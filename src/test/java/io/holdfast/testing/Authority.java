package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/**
 * A private certificate authority in its own directory, with the certificates that it signed, all created by the
 * launcher.
 */
public record Authority(Path directory) {

    private static final int TIMEOUT_SECONDS = 60;

    /** @param nodes for each certificate a name, followed by its host names and addresses, separated by commas */
    public static Authority of(Path directory, String... nodes) {
        var launcher = Path.of("holdfast").toAbsolutePath().toString();
        var command = Stream.concat(Stream.of("bash", launcher, "certs", directory.toString()), Stream.of(nodes));
        try {
            Files.createDirectories(directory);
            var log = directory.resolve("made.log");
            var process = new ProcessBuilder(command.toList())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(log)).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while certificates are made", e);
        }
        return new Authority(directory);
    }

    public Path root() {
        return directory.resolve("ca.pem");
    }

    public Path certificate(String node) {
        return directory.resolve(node + ".pem");
    }

    public Path key(String node) {
        return directory.resolve(node + "-key.pem");
    }

    /** Returns a node's certificate and key, with this authority as the trust anchor. */
    public SslBundle bundle(String node) {
        return bundle(node, this);
    }

    public SslBundle bundle(String node, Authority trusted) {
        try {
            var key = PemSslStore.load(
                    new PemSslStoreDetails(null, Files.readString(certificate(node)), Files.readString(key(node))));
            var trust = PemSslStore.load(PemSslStoreDetails.forCertificate(Files.readString(trusted.root())));
            return SslBundle.of(new PemSslStoreBundle(key, trust));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A TLS context that trusts only this authority, and has no client certificate. */
    public SSLContext trusted() {
        try (InputStream pem = Files.newInputStream(root())) {
            var store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null);
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            var context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
