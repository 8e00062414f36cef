package io.holdfast.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.embedded.EmbeddedNode;
import io.holdfast.embedded.NodeHost;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.harness.PackagedJar;
import io.holdfast.harness.WallClocks;
import io.holdfast.testing.Ports;
import io.holdfast.workload.LoadThrottle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that the current jar reads all data written by a released version. The check script stored with that data
 * starts the nodes, with either the released or the current launcher, and verifies the data through the API.
 */
@EnabledOnOs(OS.LINUX)
@Tag(Lane.STORAGE)
class ReleasedDataIT {

    private static final int MINUTES_MAX = 12;
    private static final String EXPECTED = "expected.tsv";
    private static final List<Integer> PORTS = List.of(9481, 9482, 9483, 9581, 9582, 9583);

    @TempDir
    private Path work;

    /** The first release also tests that its own launcher starts the current jar. */
    static Stream<Arguments> archives() {
        var first = ReleasedVersion.COMMITS.getFirst();
        return ReleasedVersion.COMMITS.stream().flatMap(commit -> {
            var stopped = Arguments.of("release-" + commit + ".tar.gz", commit.equals(first) ? "released" : "today's");
            var killed = Arguments.of("release-" + commit + "-killed.tar.gz", "today's");
            return isSelected(commit, first) ? Stream.of(stopped, killed) : Stream.of(killed);
        });
    }

    /** The first release had no backups. */
    static Stream<String> releasesWithBackups() {
        return ReleasedVersion.COMMITS.stream()
                .skip(1)
                .filter(commit -> isSelected(commit, ReleasedVersion.COMMITS.get(1)));
    }

    /** Of the releases between the oldest and the latest, only {@code prove} opens more than the killed archive. */
    private static boolean isSelected(String commit, String oldest) {
        return LoadThrottle.THOROUGH || commit.equals(oldest) || commit.equals(ReleasedVersion.LATEST);
    }

    @ParameterizedTest
    @MethodSource("archives")
    void dataOfAReleasedVersionSurvivesTheUpgrade(String archive, String launcher)
            throws IOException, InterruptedException {
        var data = released(archive);
        check(data, launcher, expected(data, _ -> true), archivedAt(data), Map.of());
    }

    /**
     * From 0.1.0-M3 on, data directories have clock files, with which nodes count their downtime. Such data is opened
     * at the time when it was archived, because its visibility timeouts and lifetimes have expired since.
     */
    private @Nullable Instant archivedAt(Path data) throws IOException, InterruptedException {
        var copy = Files.createDirectory(work.resolve("archive"));
        tar("-xzf", data.toString(), "-C", copy.toString());
        return Files.exists(copy.resolve(".holdfast/n1/data/clock-data-0"))
                ? Files.getLastModifiedTime(copy.resolve(EXPECTED)).toInstant()
                : null;
    }

    /** A restore discards sessions, with their holds and waits, so only the data that outlives sessions is verified. */
    @ParameterizedTest
    @MethodSource("releasesWithBackups")
    void backupOfAReleasedVersionCanBeRestored(String commit) throws IOException, InterruptedException {
        var data = released("release-" + commit + ".tar.gz");
        var empty = work.resolve("empty.tar.gz");
        var cluster = Files.createDirectories(work.resolve("empty").resolve(".holdfast"));
        tar("-xzf", data.toString(), "-C", cluster.getParent().toString(), ".holdfast/cluster", "cli");
        tar("-czf", empty.toString(), "-C", cluster.getParent().toString(), ".");
        var outlivesSessions =
                Pattern.compile("\t/(queues|topics|caches|keys|deadlocks|force-releases|semaphores/drained)");

        check(
                empty,
                "today's",
                expected(data, outlivesSessions.asPredicate()),
                null,
                Map.of("HOLDFAST_RESTORE", released("backup-" + commit + ".tar").toString()));
    }

    private static Path released(String file) {
        return ReleasedVersion.file(Path.of(file)).toAbsolutePath().normalize();
    }

    private static void tar(String... arguments) throws IOException, InterruptedException {
        var command = Stream.concat(Stream.of("tar"), Stream.of(arguments)).toList();
        assertThat(new ProcessBuilder(command).inheritIO().start().waitFor()).isZero();
    }

    /** @param time the time at which the nodes start; null for the present */
    private void check(Path data, String launcher, Path expected, @Nullable Instant time, Map<String, String> settings)
            throws IOException, InterruptedException {
        var environment = new HashMap<>(settings);
        // Embedded nodes are in this network, where another program may have the ports that the data names.
        if (EmbeddedNode.isEnabled()
                && launcher.equals("today's")
                && PORTS.stream().allMatch(Ports::isFree)) {
            var offset = time == null ? Duration.ZERO : Duration.between(Instant.now(), time);
            try (var host = new NodeHost(InstantSource.offset(InstantSource.system(), offset))) {
                environment.put("JAVA_HOME", host.javaHome().toString());
                environment.put("CHECK_APART", "yes");
                runCheck(data, launcher, expected, environment);
            }
        } else {
            environment.put("JAVA_HOME", System.getProperty("java.home"));
            environment.putAll(time == null ? Map.of() : WallClocks.startingAt(time));
            runCheck(data, launcher, expected, environment);
        }
    }

    private void runCheck(Path data, String launcher, Path expected, Map<String, String> environment)
            throws IOException, InterruptedException {
        var check = released("check.sh");
        // The released launcher copies only the jar file, so it needs the self-contained jar. The current launcher
        // also accepts the unpacked one.
        var packaged = launcher.equals("today's") ? PackagedJar.prepared() : null;
        var jar = packaged == null
                ? Path.of(System.getProperty("holdfast.jar", "target/holdfast.jar"))
                        .toAbsolutePath()
                : packaged.path();
        var options = String.join(" ", packaged == null ? PackagedJar.JVM_OPTIONS : packaged.jvmOptions());
        var output = work.resolve("output.txt");

        var command = new ProcessBuilder(check.toString(), jar.toString(), data.toString(), expected.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.environment().keySet().removeIf(name -> name.startsWith("HOLDFAST_"));
        command.environment().putAll(Launcher.LONG_TIMEOUTS);
        command.environment().putAll(environment);
        command.environment().put("HOLDFAST_JAVA_OPTS", options);
        command.environment().put("HOLDFAST_UP_SECONDS", "420");
        command.environment().put("TMPDIR", work.toString());
        if (launcher.equals("today's")) {
            command.environment()
                    .put("CHECK_LAUNCHER", Path.of("holdfast").toAbsolutePath().toString());
        }
        var process = command.start();
        boolean ended = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
        process.destroy();

        assertThat(ended).as(Files.readString(output)).isTrue();
        assertThat(process.exitValue())
                .as(Files.readString(output) + endOfLogs())
                .isZero();
        assertThat(output).content().containsPattern("[1-9][0-9]* checks passed, 0 failed");
    }

    /** The last lines of each node's log, for diagnosing a failed start or missing data. */
    private String endOfLogs() throws IOException {
        try (Stream<Path> files = Files.find(work, 4, (file, _) -> file.endsWith("node.log"))) {
            var ends = new StringBuilder();
            for (var log : files.sorted().toList()) {
                var lines = Files.readAllLines(log);
                ends.append(log).append('\n');
                lines.subList(Math.max(0, lines.size() - 20), lines.size())
                        .forEach(line -> ends.append(line).append('\n'));
            }
            return ends.toString();
        }
    }

    /** Writes the selected rows of the release's expected results to a file, with {@link Corrections} applied. */
    private Path expected(Path data, Predicate<String> isWanted) throws IOException, InterruptedException {
        var released = work.resolve("released.tsv");
        var unpack = new ProcessBuilder("tar", "-xzOf", data.toString(), EXPECTED)
                .redirectOutput(released.toFile())
                .start();
        assertThat(unpack.waitFor()).isZero();
        var corrections = Corrections.read();
        List<String> rows;
        try (Stream<String> lines = Files.lines(released, UTF_8)) {
            rows = lines.filter(isWanted)
                    .map(line -> {
                        var cells = line.split("\t", -1);
                        return Arrays.stream(cells)
                                .map(cell -> corrections.apply(EXPECTED + ": " + cells[0], cell))
                                .filter(cell -> !cell.equals(Corrections.NOTHING))
                                .collect(joining("\t"));
                    })
                    .toList();
        }
        return Files.write(work.resolve(EXPECTED), rows);
    }
}
