package io.holdfast.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.core.io.FileSystemResource;

/** Tests the log message and the exit code of a failed start. */
class StartFailureTest {

    private static final int STRANGER = 12_345;

    @TempDir
    private Path data;

    private static final class Refusal extends IllegalArgumentException implements ExitCodeGenerator {

        private static final long serialVersionUID = 1L;

        Refusal() {
            super("holdfast.node.id is ''");
        }

        @Override
        public int getExitCode() {
            return 78;
        }
    }

    @Test
    void aCauseWithAnExitCodeIsReported() {
        assertThat(StartFailure.of(new IllegalStateException("a bean failed", new Refusal())))
                .isEqualTo(new StartFailure("holdfast.node.id is ''", 78));
    }

    @ParameterizedTest
    @ValueSource(strings = {"server.port: 8080\nholdfast.security.admin-key=hf_secret\n", "a: hf_secret\nb: 1\na: 2\n"})
    void malformedYamlIsReportedWithItsLineButWithoutItsValues(String content) throws IOException {
        var file = new FileSystemResource(Files.writeString(data.resolve("application.yaml"), content));

        var failure = StartFailure.of(catchThrowable(() -> new YamlPropertySourceLoader().load("test", file)));

        assertThat(failure.exitCode()).isEqualTo(78);
        assertThat(failure.message()).contains("line 3", "NAME: VALUE").doesNotContain("hf_secret", "\n");
    }

    @Test
    void aMissingConfigurationFileIsReported() {
        var failure = StartFailure.of(new ConfigDataLocationNotFoundException(ConfigDataLocation.of("file:/a.yaml")));

        assertThat(failure.exitCode()).isEqualTo(1);
        assertThat(failure.message()).contains("file:/a.yaml");
    }

    @Test
    void aMissingCertificateIsReportedWithItsPath() {
        var file = data.resolve("n4.pem");
        var details = PemSslStoreDetails.forCertificate("file:" + file);

        var failure = StartFailure.of(catchThrowable(() -> new PemSslStoreBundle(details, null).getKeyStore()));

        assertThat(failure.exitCode()).isEqualTo(1);
        assertThat(failure.message()).contains(file.toString(), "spring.ssl.bundle");
    }

    @Test
    void aKeyWithoutItsPemHeaderIsNotReported() {
        var details = PemSslStoreDetails.forCertificate("MIGHAgEAMBMGByqGSM49+/".repeat(8));

        var failure = StartFailure.of(catchThrowable(() -> new PemSslStoreBundle(details, null).getKeyStore()));

        assertThat(failure.message()).contains("spring.ssl.bundle").doesNotContain("MIGH");
    }

    @Test
    void aProgrammingErrorIsLeftToSpringBoot() {
        assertThat(StartFailure.of(new IllegalStateException("a bean failed", new IOException("closed"))))
                .isNull();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileOfAnotherUserIsReportedWithTheRemedy() throws IOException {
        var self = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        assumeTrue(self.equals(0), "only root can change a file's owner");
        var file = Files.createFile(data.resolve("identity.json"));
        var folder = file.getParent();
        Files.setAttribute(file, "unix:uid", STRANGER);

        assertThat(denied(folder, file).exitCode()).isEqualTo(77);
        assertThat(denied(folder, file).message())
                .startsWith("%s belongs to user %s (rw-".formatted(file, STRANGER))
                .endsWith("this node runs as user %s: run chown -R %s %s as root".formatted(self, self, folder));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aReadOnlyFileIsReportedWithTheRemedy() throws IOException {
        var file = Files.createFile(
                data.resolve("identity.json"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("r--------")));

        assertThat(denied(data, file).message())
                .startsWith(file + " cannot be written by its own user ")
                .endsWith("(r--------): run chmod -R u+rwX " + data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/holdfast-missing", "/var/lib/holdfast-missing/raft", "/var/lib", "/", "/etc/passwd"})
    @EnabledOnOs(OS.LINUX)
    void noRecursiveCommandIsSuggestedOutsideADataDirectory(Path path) {
        assertThat(denied(path, null).message())
                .startsWith(path + " ")
                .contains("holdfast.node.data-dir")
                .doesNotContain("chown", "chmod");
    }

    private static StartFailure denied(Path directory, Path file) {
        var denied = new AccessDeniedException(directory.toString(), file == null ? null : file.toString(), null);
        var failure = StartFailure.of(new UncheckedIOException(denied));
        assertThat(failure).isNotNull();
        return failure;
    }
}
