package io.holdfast.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.embedded.EmbeddedNode;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.SharedCluster;
import io.holdfast.fixture.Tool;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/**
 * Opens the data directories and backups of every recorded version with embedded nodes, and checks their contents
 * with the {@link StoredExpectation}s that were recorded with them.
 */
@EnabledOnOs(OS.LINUX)
@Tag(Lane.STORAGE)
class ReleasedDataIT {

    /** The data names the ports of its nodes. Node n1 has the ports after these. */
    private static final int HTTP_BASE = 9480;

    private static final int PEER_BASE = 9580;
    private static final int NODES = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final String EXPECTED = "expected.tsv";
    private static final Tool TAR = new Tool("tar");

    /** A restore discards sessions, with their holds and waits. */
    private static final Pattern OUTLIVES_SESSIONS =
            Pattern.compile("/(queues|topics|caches|keys|deadlocks|force-releases|semaphores/drained).*");

    private final List<EmbeddedNode> nodes = new ArrayList<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();

    @RegisterExtension
    final TestExecutionExceptionHandler logOnFailure = (_, failure) -> {
        log.forEach(System.out::print);
        throw failure;
    };

    @AutoClose
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .followRedirects(HttpClient.Redirect.NORMAL)
            .build();

    @TempDir
    private Path home;

    static List<Path> archives() throws IOException {
        return ReleasedVersion.list(ReleasedVersion.FOLDER, "release-*.tar.gz");
    }

    static List<Path> backups() throws IOException {
        return ReleasedVersion.list(ReleasedVersion.FOLDER, "backup-*.tar");
    }

    /** Another run of this test may have the ports. */
    @BeforeEach
    void awaitFreePorts() {
        Eventually.until(
                TIMEOUT,
                "the ports that the data names to be free",
                () -> IntStream.rangeClosed(1, NODES)
                        .flatMap(node -> IntStream.of(HTTP_BASE + node, PEER_BASE + node))
                        .filter(port -> !Ports.isFree(port))
                        .boxed()
                        .toList(),
                List::isEmpty);
    }

    @AfterEach
    void killNodes() {
        nodes.forEach(EmbeddedNode::kill);
        nodes.forEach(node -> node.exit().join());
    }

    @ParameterizedTest
    @MethodSource("archives")
    void dataDirectoriesOpenWithAllTheirContents(Path archive) throws Exception {
        var expectations = unpack(archive);

        start(NODES, clockOfTheArchive());

        assertMet(expectations, NODES);
    }

    @Test
    void olderDataIsServedOnceAMemberThatStaysDownIsRemoved() throws Exception {
        var expectations = unpack(stoppedArchive(ReleasedVersion.commits().getFirst()));
        launch(2, NODES, clockOfTheArchive());
        Eventually.until(
                TIMEOUT,
                "n1 to name the missing member",
                () -> call("GET", "/api/v1/queues"),
                response -> response.contains("upgrade-unfinished") && response.contains("waits for n3 "));
        assertThat(call("GET", "/readyz")).startsWith("503");

        Eventually.until(
                TIMEOUT,
                "the removal to be accepted",
                () -> call("DELETE", "/api/v1/cluster/nodes/n3?force=true"),
                response -> response.startsWith("20"));

        IntStream.rangeClosed(1, 2).forEach(this::awaitReady);
        assertMet(expectations, 2);
    }

    /** Returns the status and the body of the response of n1, or the failure. */
    private String call(String method, String path) {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (HTTP_BASE + 1) + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " " + response.body())
                .exceptionally(Throwable::toString)
                .join();
    }

    @ParameterizedTest
    @MethodSource("backups")
    void backupIsRestoredWithAllItsContents(Path backup) throws Exception {
        var commit = backup.getFileName().toString().replaceAll("backup-|\\.tar", "");
        var expectations =
                StoredExpectation.parse(TAR.run("-xzOf", stoppedArchive(commit).toString(), EXPECTED)).stream()
                        .filter(expectation ->
                                OUTLIVES_SESSIONS.matcher(expectation.path()).matches())
                        .toList();

        // A restore counts the age of the backup, whose lifetimes have expired since.
        var description = JsonMapper.shared().readTree(TAR.run("-xOf", backup.toString(), "backup.json"));
        var taken = Instant.parse(description.path("taken").asString());

        start(1, clockAt(taken), "--holdfast.restore=" + backup.toAbsolutePath());

        assertMet(expectations, 1);
    }

    /** Its settings lack the number of data groups, which is not the launcher's default. */
    @Test
    void launcherOpensTheOldestLocalCluster() throws Exception {
        var expectations = unpack(stoppedArchive(ReleasedVersion.commits().getFirst()));
        Files.delete(home.resolve("holdfast"));
        var launcher = new Launcher(home);
        launcher.embedNodes();
        launcher.useLongTimeouts();
        launcher.set("HOLDFAST_HTTP_BASE", Integer.toString(HTTP_BASE));
        launcher.set("HOLDFAST_PEER_BASE", Integer.toString(PEER_BASE));
        try {
            var up = launcher.run(SharedCluster.COMMAND_LIMIT, "up");

            assertThat(up.exitCode()).as(up.output()).isZero();
            assertMet(expectations, NODES);
        } finally {
            launcher.run(SharedCluster.COMMAND_LIMIT, "down");
        }
    }

    private static Path stoppedArchive(String commit) {
        return ReleasedVersion.FOLDER.resolve("release-" + commit + ".tar.gz");
    }

    private List<StoredExpectation> unpack(Path archive) throws IOException {
        TAR.run("-xzf", archive.toString(), "-C", home.toString());
        return StoredExpectation.parse(Files.readString(home.resolve(EXPECTED)));
    }

    /**
     * Nodes count their downtime if their data directories have clock files. Such data is opened at the time when it
     * was archived, because its visibility timeouts and lifetimes have expired since.
     */
    private InstantSource clockOfTheArchive() throws IOException {
        if (Files.notExists(dataDirectory(1).resolve("clock-data-0"))) {
            return InstantSource.system();
        }
        return clockAt(Files.getLastModifiedTime(home.resolve(EXPECTED)).toInstant());
    }

    private static InstantSource clockAt(Instant start) {
        return InstantSource.offset(InstantSource.system(), Duration.between(Instant.now(), start));
    }

    private Path dataDirectory(int node) {
        return home.resolve(".holdfast", "n" + node, "data");
    }

    /** Starts a cluster of this many nodes, and waits until they are ready. */
    private void start(int count, InstantSource clock, String... options) {
        launch(count, count, clock, options);
        IntStream.rangeClosed(1, count).forEach(this::awaitReady);
    }

    /** Starts the first {@code count} of the members. */
    private void launch(int count, int memberCount, InstantSource clock, String... options) {
        var members = IntStream.rangeClosed(1, memberCount)
                .mapToObj(node ->
                        "n%d/127.0.0.1:%d/http://127.0.0.1:%d".formatted(node, PEER_BASE + node, HTTP_BASE + node))
                .collect(joining(","));
        for (int node = 1; node <= count; node++) {
            var name = "n" + node;
            var arguments = Stream.of(
                    "--server.address=127.0.0.1",
                    "--server.port=" + (HTTP_BASE + node),
                    "--holdfast.node.id=" + name,
                    "--holdfast.node.data-dir=" + dataDirectory(node),
                    "--holdfast.cluster.members=" + members);
            nodes.add(new EmbeddedNode(
                    Stream.concat(arguments, Stream.of(options)).toList(),
                    Launcher.LONG_TIMEOUTS,
                    clock,
                    line -> log.add(name + " " + line)));
        }
    }

    private void awaitReady(int node) {
        var probe = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (HTTP_BASE + node) + "/readyz"))
                .timeout(TIMEOUT)
                .build();
        Eventually.until(
                TIMEOUT,
                "n" + node + " to be ready",
                () -> {
                    assertThat(nodes)
                            .as("no node exits")
                            .noneMatch(any -> any.exit().isDone());
                    return http.sendAsync(probe, BodyHandlers.discarding())
                            .handle((response, failure) -> failure == null ? response.statusCode() : failure)
                            .join();
                },
                Integer.valueOf(200)::equals);
    }

    /** Sends the requests in order: reads to every node, and changes to the last one. */
    private void assertMet(List<StoredExpectation> expectations, int count) throws IOException, InterruptedException {
        var failures = new ArrayList<String>();
        for (var expectation : expectations) {
            for (int node = expectation.isRepeatable() ? 1 : count; node <= count; node++) {
                var response = http.send(expectation.request(HTTP_BASE + node), BodyHandlers.ofByteArray());
                var unmet = expectation.unmetBy(response.statusCode(), response.headers(), response.body());
                if (!unmet.isEmpty()) {
                    failures.add("\"%s\" expects %.300s of n%d, but got %s %.600s%n"
                            .formatted(expectation.title(), unmet, node, response, new String(response.body(), UTF_8)));
                }
            }
        }
        assertThat(expectations).hasSizeGreaterThan(20);
        assertThat(failures).isEmpty();
    }
}
