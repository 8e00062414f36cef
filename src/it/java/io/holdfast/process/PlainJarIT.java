package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.holdfast.fixture.Lane;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.web.Http;
import java.io.File;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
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
        var builder = new ProcessBuilder(command);
        builder.environment().put("XDG_CACHE_HOME", work.resolve("cache").toString());
        return builder.directory(work.toFile())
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
    void aNodeRunsFromAnUnpackedCopyWithoutJvmWarningsOrTracing() throws Exception {
        killWhileUnpacking();
        int port = Ports.free();
        var process =
                start("--server.port=" + port, "--holdfast.node.peer-port=" + Ports.free(), "--holdfast.data-groups=1");
        try {
            Eventually.until(
                    TIMEOUT, "the URLs", () -> read("output"), text -> text.contains("console=") || !process.isAlive());
            var http = new Http(port);
            Eventually.until(
                    TIMEOUT,
                    "a session",
                    () -> http.post("/api/v1/sessions", "{}").status(),
                    status -> status == 201);

            assertThat(read("output"))
                    .contains(
                            "starting version=",
                            "authentication=off tls=off",
                            "console=http://127.0.0.1:" + port + "/console/")
                    .doesNotContain("WARNING:", "the jar is not extracted", "version=unknown");
            assertThat(read("classes").lines().filter(line -> line.contains(" org.apache.ratis.server.RaftServer ")))
                    .singleElement()
                    .asString()
                    .contains("/cache/holdfast-jars-");
            assertThat(http.get("/console/").status()).isEqualTo(200);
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

    private void killWhileUnpacking() throws Exception {
        var process = start("--server.port=" + Ports.free(), "--holdfast.node.peer-port=" + Ports.free());
        try {
            Eventually.until(() -> Stream.of(work.resolve("cache").toFile())
                    .flatMap(PlainJarIT::children)
                    .flatMap(PlainJarIT::children)
                    .anyMatch(copy -> new File(copy, ".lock").exists()));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static Stream<File> children(File directory) {
        return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of);
    }
}
