package io.holdfast.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.HoldfastTemplate;
import io.holdfast.test.HoldfastTester;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Builds an independent project against a local repository with the poms and jars of this build. */
class FreshProjectTest {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));
    private static final Path CLIENTS = ROOT.resolve("clients/java");

    /** The version that the project depends on. */
    private static final String VERSION = "0.1.0-SNAPSHOT";

    @TempDir
    private Path directory;

    @Test
    void newProjectPassesItsTestsWithADisposableNode() throws Exception {
        Files.copy(CLIENTS.resolve("pom.xml"), repositoryFile("holdfast-clients", "pom"));
        install("holdfast-client", Holdfast.class);
        install("holdfast-spring-boot-starter", HoldfastTemplate.class);
        install("holdfast-spring-boot-test", HoldfastTester.class);
        installServer();
        FileSystemUtils.copyRecursively(CLIENTS.resolve("sample/src/test/fresh"), directory.resolve("fresh"));

        maven("test", "-DargLine=-XX:TieredStopAtLevel=1");
    }

    /** A build that ends with the phase "test" has not packaged the server, so the test does. */
    private void installServer() throws IOException {
        var module = "holdfast-test-server";
        Files.copy(CLIENTS.resolve(module).resolve("pom.xml"), repositoryFile(module, "pom"));
        var jar = repositoryFile(module, "jar");
        var packaged = CLIENTS.resolve(module).resolve("target").resolve(jar.getFileName());
        var server = Path.of(System.getProperty("holdfast.test.jar"));
        if (packaged.toFile().lastModified() > server.toFile().lastModified()) {
            Files.copy(packaged, jar);
            return;
        }
        try (var zip = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
            zip.setLevel(Deflater.NO_COMPRESSION);
            zip.putNextEntry(new ZipEntry("META-INF/holdfast/holdfast.jar"));
            Files.copy(server, zip);
        }
    }

    private void install(String module, Class<?> member) throws Exception {
        Files.copy(CLIENTS.resolve(module).resolve("pom.xml"), repositoryFile(module, "pom"));
        var jar = repositoryFile(module, "jar");
        var built = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        // A build that ends with the phase "test" has no jars.
        if (Files.isDirectory(built)) {
            var tool = ToolProvider.findFirst("jar").orElseThrow();
            int exitCode = tool.run(System.out, System.err, "cf", jar.toString(), "-C", built.toString(), ".");
            assertThat(exitCode).isZero();
        } else {
            Files.copy(built, jar);
        }
    }

    private Path repositoryFile(String artifact, String extension) throws IOException {
        var folder = directory.resolve(Path.of("repository", "io", "holdfast", artifact, VERSION));
        return Files.createDirectories(folder).resolve(artifact + "-" + VERSION + "." + extension);
    }

    /** Runs Maven with the test's local repository, which falls back to the user's, to avoid downloads. */
    private void maven(String... arguments) throws Exception {
        var windows = System.getProperty("os.name").startsWith("Windows");
        var machine = System.getProperty("maven.repo.local", System.getProperty("user.home") + "/.m2/repository");
        var command = new ArrayList<>(List.of(
                ROOT.resolve(windows ? "mvnw.cmd" : "mvnw").toString(),
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + directory.resolve("repository"),
                "-Dmaven.repo.local.tail=" + machine));
        command.addAll(List.of(arguments));
        var log = directory.resolve("maven.log");
        var builder = new ProcessBuilder(command);
        builder.environment().remove("HOLDFAST_JAR");
        var process = builder.directory(directory.resolve("fresh").toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(() -> read(log)).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    private static String read(Path log) {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
