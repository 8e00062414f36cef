package io.holdfast.packaging;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import io.holdfast.kubernetes.Procedure;
import io.holdfast.testing.Yaml;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the setup commands of the secure variants, except those that need Docker or Kubernetes.
 */
@DisabledOnOs(OS.WINDOWS)
class SecretsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Path COMPOSE = Path.of("docker", "docker-compose.secure.yml");
    private static final Path SCRIPT = Path.of("k8s", "create-secrets");

    @TempDir
    private Path home;

    @Test
    void onlyContainersCanReadTheirSecrets() throws Exception {
        run(Files.readAllLines(COMPOSE).stream()
                .filter(line -> line.startsWith("#   "))
                .map(line -> line.substring(4))
                .takeWhile(line -> !line.startsWith("docker "))
                .toList());
        var folder = home.resolve("docker").resolve("secrets");
        var wanted = Yaml.parse(Files.readString(COMPOSE)).getFirst().at("secrets").asMap().values().stream()
                .map(secret -> new Yaml(secret).at("file").text())
                .toList();

        assertThat(permissions(folder)).isEqualTo("rwx------");
        assertThat(wanted)
                .hasSizeGreaterThan(5)
                .allSatisfy(file -> assertThat(permissions(home.resolve(file))).isEqualTo("rw-r--r--"));
        assertThat(permissions(folder.resolve("ca-key.pem")))
                .as("the CA key can sign node certificates")
                .isEqualTo("rw-------");
        assertThat(wanted).doesNotContain("docker/secrets/ca-key.pem");
    }

    @Test
    void kubernetesGetsKeysAndACertificateForAllPodAndServiceNames() throws Exception {
        Files.copy(SCRIPT, Files.createDirectory(home.resolve("k8s")).resolve(SCRIPT.getFileName()), COPY_ATTRIBUTES);
        run(List.of(
                "kubectl() { case $* in *env-file*) cat >keys ;; esac; }",
                "export -f kubectl",
                Procedure.CREATE_SECRETS.text()));
        assertThat(home.resolve("keys")).content().matches("cluster-secret=\\p{XDigit}{64}\nadmin-key=hf_\\S{60}\n");
        X509Certificate certificate;
        try (InputStream file = Files.newInputStream(home.resolve("certs").resolve("node.pem"))) {
            certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file);
        }

        assertThat(certificate.getSubjectAlternativeNames().stream()
                        .map(name -> name.get(1).toString()))
                .contains(
                        "localhost",
                        "holdfast",
                        "holdfast.holdfast",
                        "holdfast.holdfast.svc",
                        "holdfast.holdfast.svc.cluster.local",
                        "holdfast-0.holdfast-peers",
                        "holdfast-1.holdfast-peers",
                        "holdfast-2.holdfast-peers",
                        "holdfast-8.holdfast-peers");
    }

    private void run(List<String> commands) throws IOException {
        assertThat(commands).hasSizeGreaterThan(1);

        var outcome = new Launcher(home)
                .shell(TIMEOUT, commands.stream().collect(Collectors.joining("\n", "set -e\n", "\n")));

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }

    private static String permissions(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }
}
