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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/**
 * A private certificate authority in its own directory, with the certificates that it signed. The files are like those
 * of {@code holdfast certs}. OpenSSL creates them, because the server's tests run before the command line is built.
 */
public record Authority(Path directory) {

    private static final int TIMEOUT_SECONDS = 60;

    private static final String KEY = """
            openssl ecparam -genkey -name prime256v1 -noout | openssl pkcs8 -topk8 -nocrypt -out "$1-key.pem"
            """;

    private static final String ROOT = KEY + """
            openssl req -x509 -new -sha256 -days 3650 -key ca-key.pem -subj '/CN=Holdfast authority' -out ca.pem \\
              -addext basicConstraints=critical,CA:TRUE,pathlen:0 -addext keyUsage=critical,keyCertSign,cRLSign
            """;

    private static final String CERTIFICATE = KEY + """
            openssl req -new -sha256 -key "$1-key.pem" -subj "/CN=$1" |
              openssl x509 -req -sha256 -days 825 -CA ca.pem -CAkey ca-key.pem -out "$1.pem" \\
                -set_serial "0x4$(openssl rand -hex 15)" \\
                -extfile <(printf '%s\\n' "subjectAltName=$2" basicConstraints=critical,CA:FALSE \\
                  keyUsage=critical,digitalSignature extendedKeyUsage=serverAuth,clientAuth)
            """;

    /**
     * Creates or replaces certificates, and first the authority if the directory has none.
     *
     * @param nodes for each certificate a name, followed by its host names and addresses, separated by commas
     */
    public static Authority of(Path directory, String... nodes) {
        var authority = new Authority(directory);
        if (!Files.exists(authority.root())) {
            authority.run(ROOT, "ca");
        }
        for (var node : nodes) {
            var names = Stream.of(("localhost,127.0.0.1," + node).split(","))
                    .map(host -> (host.matches("[0-9.]+|.*:.*") ? "IP:" : "DNS:") + host)
                    .collect(Collectors.joining(","));
            authority.run(CERTIFICATE, node.split(",")[0], names);
        }
        return authority;
    }

    private void run(String script, String... arguments) {
        var command = Stream.concat(Stream.of("bash", "-eo", "pipefail", "-c", script, "bash"), Stream.of(arguments));
        try {
            Files.createDirectories(directory);
            var log = directory.resolve("made.log");
            var process = new ProcessBuilder(command.toList())
                    .directory(directory.toFile())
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
