package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.Await;
import io.holdfast.testing.Ports;
import io.holdfast.web.Http;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code java -jar holdfast.jar} without the JVM options of the launcher and the image. */
@Tag(Lane.DELIVERY)
class PlainJarIT {

    private static final Path JAR =
            Path.of(System.getProperty("holdfast.jar", "target/holdfast.jar")).toAbsolutePath();
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path work;

    private Process start(String... arguments) throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=classes",
                "-jar",
                JAR.toString()));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(work.resolve("output").toFile())
                .start();
    }

    private String read(String file) {
        return contentOf(work.resolve(file).toFile());
    }

    @Test
    void versionStartsNoNode() throws Exception {
        var process = start("--version");
        try {
            assertThat(process.waitFor(TIMEOUT)).isTrue();
            assertThat(process.exitValue()).isZero();
            assertThat(read("output")).matches("holdfast \\d\\S+\\R");
            assertThat(work.resolve("data")).doesNotExist();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    @Test
    void theMainClassCanBeLoadedByJava17() throws IOException {
        try (var jar = FileSystems.newFileSystem(JAR)) {
            var main = ClassFile.of().parse(jar.getPath("BOOT-INF/classes/io/holdfast/HoldfastApplication.class"));

            assertThat(main.majorVersion()).isEqualTo(ClassFile.JAVA_17_VERSION);
        }
    }

    @Test
    void aNodePrintsItsUrlsAndAdvisesExtractionWithoutJvmWarningsOrTracing() throws Exception {
        int port = Ports.free();
        var process =
                start("--server.port=" + port, "--holdfast.node.peer-port=" + Ports.free(), "--holdfast.data-groups=1");
        try {
            Await.until(
                    TIMEOUT, "the URLs", () -> read("output"), text -> text.contains("console=") || !process.isAlive());
            var http = new Http(port);
            Await.until(
                    TIMEOUT,
                    "a session",
                    () -> http.post("/api/v1/sessions", "{}").status(),
                    status -> status == 201);

            assertThat(read("output"))
                    .contains(
                            "starting version=",
                            "the jar is not extracted",
                            "authentication=off tls=off",
                            "console=http://127.0.0.1:" + port + "/console/")
                    .doesNotContain("WARNING:");
            assertThat(read("classes")
                            .lines()
                            .filter(line ->
                                    line.contains(" io.opentelemetry.") || line.contains(" io.micrometer.tracing.")))
                    .isEmpty();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(work.resolve("data/n1"))))
                    .endsWith("---");
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
