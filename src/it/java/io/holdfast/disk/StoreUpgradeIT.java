package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** During a rolling upgrade, a leader of either version can send its snapshot to a follower of the other. */
@Tag(Lane.LOADED)
class StoreUpgradeIT {

    private static final Path RELEASED_JAR = Path.of("target", "release", "holdfast.jar");
    private static final long SEED = 1;

    @TempDir
    private Path directory;

    @Test
    void snapshotsPassBetweenTheReleasedAndTheCurrentRocksDb() throws Exception {
        assumeTrue(
                Files.exists(RELEASED_JAR) || "required".equals(System.getProperty("holdfast.upgrade")),
                "run tools/prove/build-release first");

        StoreStress.runGeneration(directory, SEED, 0, true);
        runWithReleasedLibrary(1);
        StoreStress.runGeneration(directory, SEED, 2, true);
    }

    private void runWithReleasedLibrary(int generation) throws IOException, InterruptedException {
        var library = releasedLibrary();
        var output = directory.resolve("output");
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                StoreStress.class.getName(),
                directory.toString(),
                Long.toString(SEED),
                Integer.toString(generation));
        command.environment().put("CLASSPATH", library + File.pathSeparator + System.getProperty("java.class.path"));
        var process = command.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(Duration.ofMinutes(3))).isTrue();
            assertThat(output).content().contains("passed with " + library.getFileName());
        } finally {
            process.destroyForcibly();
        }
    }

    private Path releasedLibrary() throws IOException {
        try (var jar = FileSystems.newFileSystem(RELEASED_JAR);
                var found = Files.newDirectoryStream(jar.getPath("BOOT-INF/lib"), "rocksdbjni-*")) {
            var library = found.iterator().next();
            return Files.copy(library, directory.resolve(library.getFileName().toString()));
        }
    }
}
