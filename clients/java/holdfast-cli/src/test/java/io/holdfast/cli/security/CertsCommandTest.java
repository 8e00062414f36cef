package io.holdfast.cli.security;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.CommandTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CertsCommandTest extends CommandTest {

    @Test
    void certificateIsValidForItsHostsAsServerAndClient() throws Exception {
        assertThat(run("certs d n1,n1.example.org,10.0.0.1,::1")).isEqualTo(new Outcome(0, """
                d/ca.pem is the certificate authority, and d/ca-key.pem its private key: do not copy the key to any node
                d/n1.pem and d/n1-key.pem are for n1: \
                DNS:localhost,IP:127.0.0.1,DNS:n1,DNS:n1.example.org,IP:10.0.0.1,IP:::1
                """));

        var certificate = validated("n1");
        assertThat(certificate.getSubjectAlternativeNames())
                .extracting(name -> name.get(1).toString())
                .containsExactly("localhost", "127.0.0.1", "n1", "n1.example.org", "10.0.0.1", "0:0:0:0:0:0:0:1");
        assertThat(certificate.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(certificate.getBasicConstraints()).isEqualTo(-1);
        assertThat(lifetime(certificate)).hasDays(825);
        assertThat(read("ca").getBasicConstraints()).isZero();
        assertThat(lifetime(read("ca"))).hasDays(3650);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void newKeysArePrivateAndRenewedOnesKeepTheirPermissions() throws Exception {
        run("certs d n1");
        var authority = read("ca");
        var shared = PosixFilePermissions.fromString("rw-r-----");
        Files.setPosixFilePermissions(file("n1-key"), shared);

        assertThat(run("certs d n1 n2").exitCode()).isZero();

        assertThat(read("ca")).isEqualTo(authority);
        validated("n1");
        assertThat(Files.getPosixFilePermissions(file("n1-key"))).isEqualTo(shared);
        for (var key : List.of("ca-key", "n2-key")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file(key))))
                    .isEqualTo("rw-------");
        }
    }

    /** The first command is that of earlier versions. */
    @ParameterizedTest
    @DisabledOnOs(OS.WINDOWS)
    @ValueSource(
            strings = {
                "ecparam -genkey -name prime256v1 -noout | openssl pkcs8 -topk8 -nocrypt",
                "ecparam -genkey -name secp384r1",
                "genrsa 2048",
                "genpkey -algorithm ed25519"
            })
    void authorityOfOpenSslIssuesCertificatesThatOpenSslAccepts(String keyCommand) throws Exception {
        shell("mkdir d && openssl " + keyCommand + " >d/ca-key.pem && openssl req -x509 -new -key d/ca-key.pem"
                + " -subj /CN=Earlier -addext keyUsage=critical,keyCertSign -out d/ca.pem");

        assertThat(run("certs d n1,10.0.0.1").output()).startsWith("d/n1.pem and");

        validated("n1");
        shell("openssl verify -x509_strict -CAfile d/ca.pem -verify_ip 10.0.0.1 d/n1.pem");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ca-key |        | n2               | without its private key
            ca     |        | n1               | without its certificate
            ca-key | n1-key | n1               | is the key of d/ca.pem
            ca-key | ca     | n1               | it contains no key
                   |        | n1 n2,bad_host   | not a valid host name
                   |        | n1 n2,10.0.0.256 | not a valid host name
                   |        | n1 ../n2         | not a valid host name
                   |        | n1 n1            | is given twice
                   |        | ca               | put another name first
                   |        | n1-key           | put another name first
            """)
    void refusedCommandChangesNoFile(String lost, String replacement, String nodes, String reason) throws IOException {
        run("certs d n1");
        if (replacement != null) {
            Files.copy(file(replacement), file(lost), REPLACE_EXISTING);
        } else if (lost != null) {
            Files.delete(file(lost));
        }
        var before = contents();

        var refused = run("certs d " + nodes);

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains(reason);
        assertThat(contents()).isEqualTo(before);
    }

    private Map<Path, String> contents() throws IOException {
        var contents = new HashMap<Path, String>();
        try (var files = Files.list(home.resolve("d"))) {
            for (var file : files.toList()) {
                contents.put(file, Files.readString(file));
            }
        }
        return contents;
    }

    private void shell(String line) throws IOException, InterruptedException {
        var process = new ProcessBuilder("sh", "-c", line)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .start();
        var output = process.inputReader().readAllAsString();
        assertThat(process.waitFor()).as(output).isZero();
    }

    private X509Certificate validated(String name) throws IOException, GeneralSecurityException {
        var parameters = new PKIXParameters(Set.of(new TrustAnchor(read("ca"), null)));
        parameters.setRevocationEnabled(false);
        var path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(read(name)));
        CertPathValidator.getInstance("PKIX").validate(path, parameters);
        return read(name);
    }

    private X509Certificate read(String name) throws IOException, GeneralSecurityException {
        try (var input = Files.newInputStream(file(name))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(input);
        }
    }

    private static Duration lifetime(X509Certificate certificate) {
        return Duration.between(
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    private Path file(String name) {
        return home.resolve("d/" + name + ".pem");
    }
}
