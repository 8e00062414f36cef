package io.holdfast.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.ServerCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds an independent project against the artifacts that {@code install} puts into a local repository. */
class FreshProjectTest {

    private static final Path ROOT = Path.of(System.getProperty("holdfast.root"));
    private static final List<String> MODULES = List.of("holdfast-client", "holdfast-spring-boot-starter");

    @TempDir
    private Path directory;

    @Test
    void newProjectRunsALockedJobOnce() throws Exception {
        var clients = Files.createDirectory(directory.resolve("clients"));
        var pom = Files.readString(ROOT.resolve("clients/java/pom.xml"));
        Files.writeString(
                clients.resolve("pom.xml"),
                pom.replaceAll("<module>(?!holdfast-client<|holdfast-spring).*</module>", ""));
        for (var module : MODULES) {
            copy(ROOT.resolve("clients/java").resolve(module), clients.resolve(module), false);
        }
        copy(ROOT.resolve("clients/java/sample/src/test/fresh"), directory.resolve("fresh"), true);

        maven(
                "clients",
                "install",
                "-DskipTests",
                "-Dspotless.check.skip=true",
                "-P!api-compatibility,!sources-and-javadoc,!static-checks");
        try (var node = new ServerCluster(1)) {
            maven("fresh", "test", "-Dholdfast.client.nodes=" + node.addresses()[0]);
        }
    }

    private static void copy(Path from, Path to, boolean withTests) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var name = from.relativize(file);
                if (!name.startsWith("target") && (withTests || !name.startsWith("src/test"))) {
                    Files.createDirectories(to.resolve(name).getParent());
                    Files.copy(file, to.resolve(name));
                }
            }
        }
    }

    /** Runs Maven with an empty local repository that falls back to the user's, to avoid downloads. */
    private void maven(String project, String... arguments) throws Exception {
        var windows = System.getProperty("os.name").startsWith("Windows");
        var machine = System.getProperty("maven.repo.local", System.getProperty("user.home") + "/.m2/repository");
        var command = new ArrayList<>(List.of(
                ROOT.resolve(windows ? "mvnw.cmd" : "mvnw").toString(),
                "-B",
                "-ntp",
                "-Dmaven.repo.local=" + directory.resolve("repository"),
                "-Dmaven.repo.local.tail=" + machine));
        command.addAll(List.of(arguments));
        var log = directory.resolve(project + ".log");
        var process = new ProcessBuilder(command)
                .directory(directory.resolve(project).toFile())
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
