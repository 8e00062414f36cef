package io.holdfast.raft;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.security.apikey.ApiKeyPrimitive.KEYS;
import static io.holdfast.session.SessionPrimitive.SESSIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.WallClock;
import io.holdfast.core.Access;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.FencingToken;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Owner;
import io.holdfast.core.Payload;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Release;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockResult.Granted;
import io.holdfast.nodes.NodeCommand.PreferRegions;
import io.holdfast.nodes.NodePrimitive;
import io.holdfast.raft.config.ConfigurationRefusedException;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyHash;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyView;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import io.holdfast.testing.counter.CounterCommand.Add;
import io.holdfast.testing.counter.CounterCommand.Take;
import io.holdfast.testing.counter.CounterPrimitive;
import io.holdfast.testing.counter.CounterQuery.ValueOf;
import io.holdfast.testing.counter.CounterQueryResult.Notes;
import io.holdfast.testing.counter.CounterQueryResult.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests backing up real Raft groups on loopback, and restoring clusters from those backups. */
@Slow
@Concurrent
class ClusterRestoreTest {

    private static final int GROUPS = 2;
    private static final SessionId ALICE = new SessionId(1, 1);
    private static final SessionId BOB = new SessionId(2, 2);
    private static final LockName PRINTER = new LockName("printer");
    private static final String COUNTER = "sheep";
    private static final Payload NOTE = new Payload(new byte[] {1, 2, 3});

    @TempDir
    private Path data;

    private long keys;

    private LocalCluster cluster(String name, int size) throws IOException {
        return LocalCluster.open(data.resolve(name), size, GROUPS);
    }

    private Path save(LocalCluster cluster, String node) throws IOException {
        return save(cluster, node, System::currentTimeMillis);
    }

    private Path save(LocalCluster cluster, String node, WallClock clock) throws IOException {
        var file = data.resolve("backup-" + ++keys + ".tar");
        try (var archive = LocalCluster.acrossElections(
                        () -> cluster.raftNode(node).backup().take(clock));
                var out = Files.newOutputStream(file)) {
            archive.writeTo(out);
        }
        return file;
    }

    private Request request(Command command) {
        return new Request(new IdempotencyKey("", "key-" + ++keys), 7, null, command);
    }

    private static FencingToken acquire(LocalCluster cluster, SessionId session) {
        if (cluster.leader().read(SESSIONS, (sessions, _) -> !sessions.isAlive(session))) {
            cluster.submit(new OpenSession(session, "", 600_000, Map.of()));
        }
        return ((Granted) cluster.submit(new Acquire(PRINTER, new Owner(session, ""), LockMode.X, 0, 0))).token();
    }

    private void fill(LocalCluster cluster) {
        for (int number = 0; number < GROUPS; number++) {
            cluster.group("n1", number).submit(request(new Add(COUNTER, 5 + number, NOTE)));
        }
    }

    private void assertFilled(LocalCluster cluster) {
        for (var node : cluster.running()) {
            assertThat(cluster.exitCode(node)).as(node).isNull();
            for (int number = 0; number < GROUPS; number++) {
                assertThat(cluster.group(node, number).ask(new ValueOf(COUNTER)))
                        .as("data-%d on %s", number, node)
                        .isEqualTo(new Value(5 + number));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void aRestoredClusterOfAnySizeIssuesHigherTokens(int size) throws IOException {
        Path backup;
        FencingToken last;
        try (var old = cluster("old", 3).startAll()) {
            fill(old);
            acquire(old, ALICE);
            backup = save(old, old.followers().getFirst());
            old.group("n1", 0).submit(request(new Add(COUNTER, 1, NOTE)));
            for (int round = 0; round < 20; round++) {
                old.submit(new Release(PRINTER, ALICE, null, acquire(old, ALICE), 1));
            }
            last = acquire(old, ALICE);
        }

        try (var restored = cluster("new", size).restoring(backup).startAll()) {
            assertFilled(restored);
            boolean isAlive = restored.leader().read(SESSIONS, (sessions, _) -> sessions.isAlive(ALICE));
            assertThat(isAlive).as("a session of the old cluster").isFalse();
            assertThat(acquire(restored, BOB)).isGreaterThan(last);
            assertThat(restored.group("n1", 0)
                            .submit(request(new Take(COUNTER)))
                            .attachment())
                    .isEqualTo(new Notes(List.of(NOTE)));
        }
    }

    @Test
    void aRestoredNodeRestartsWithoutTheArchive() throws IOException {
        Path backup;
        try (var old = cluster("old", 1).startAll()) {
            fill(old);
            Eventually.until(
                    () -> old.raftNode("n1").clusterMembership().features().agreed() == FeatureBound.CURRENT);
            old.submit(new PreferRegions(List.of("eu")));
            backup = save(old, "n1");
        }
        try (var restored = cluster("new", 3).restoring(backup).startAll()) {
            Files.delete(backup);
            var token = acquire(restored, BOB);
            for (var node : restored.running()) {
                restored.stop(node);
                restored.start(node);
                restored.awaitReady(node);
            }

            assertFilled(restored);
            var lock = restored.node("n2")
                    .read(LOCKS, (locks, _) -> locks.queries().inspect(PRINTER));
            assertThat(lock.holders().getFirst().token()).isEqualTo(token);
            var topology = restored.node("n2").read(NodePrimitive.NODES, (nodes, _) -> nodes.topology());
            assertThat(topology.leaderRegions()).containsExactly("eu");
        }
    }

    @Test
    void theAgeOfABackupCountsTowardsAllLifetimes() throws IOException {
        List<Primitive<?, ?>> primitives = List.of(KEYS, CounterPrimitive.COUNTERS);
        long hour = Duration.ofHours(1).toMillis();
        Path backup;
        try (var old = new LocalCluster(data.resolve("old"), 1, primitives).startAll()) {
            for (int hours : List.of(1, 3)) {
                var hash = new ApiKeyHash(hours, 0, 0, 0);
                old.submit(new ApiKeyCommand.Create(new ApiKeyId(hours), "p", hash, Access.ALL, hours * hour));
            }
            long applied = old.replica("n1", -1).state().last().millis();
            Eventually.until(() -> old.leader().nowMillis() > applied + 100);
            backup = save(old, "n1", () -> System.currentTimeMillis() - 2 * hour - 1_000);
            assertThat(old.replica("n1", -1).state().last().millis())
                    .as("the idle time before the backup")
                    .isGreaterThan(applied + 100);
        }

        try (var restored = new LocalCluster(data.resolve("new"), 1, primitives)
                .restoring(backup)
                .startAll()) {
            List<ApiKeyView> valid = restored.leader().read(KEYS, (all, _) -> all.list("", null, 10));
            assertThat(valid).extracting(ApiKeyView::key).containsExactly(new ApiKeyId(3));
            assertThat(restored.replica("n1", 0).nowMillis() / hour).isEqualTo(2);
        }
    }

    /** The second cluster must not reuse tokens that the first has issued, although both begin with the same state. */
    @Test
    void restoringAnArchiveTwiceDoesNotReuseTokens() throws IOException {
        Path backup;
        try (var old = cluster("old", 1).startAll()) {
            backup = save(old, "n1");
        }
        FencingToken first;
        try (var restored = cluster("first", 1).restoring(backup).startAll()) {
            first = acquire(restored, ALICE);
        }

        try (var restored = cluster("second", 1).restoring(backup).startAll()) {
            assertThat(acquire(restored, ALICE)).isGreaterThan(first);
        }
    }

    @Test
    void aBackupFetchesSnapshotsOfRemoteGroupsFromOtherNodes() throws IOException {
        Path backup;
        try (var old = cluster("old", 3).replicas(1).startAll()) {
            fill(old);
            Eventually.until(
                    () -> old.running().stream().anyMatch(node -> !hasAll(old, node)),
                    () -> old.node("n1").view().toString());
            var asked = old.running().stream()
                    .filter(node -> !hasAll(old, node))
                    .findFirst()
                    .orElseThrow();
            backup = save(old, asked);
            var copies = old.running().stream()
                    .map(node -> old.data(node).resolve("snapshot-copies").toFile())
                    .filter(directory -> directory.exists())
                    .toList();
            assertThat(copies).isNotEmpty();
            // Closing the archive waits only briefly for the deletion. Abandoned copies stay for five minutes.
            Eventually.until(
                    () -> copies.stream().allMatch(directory -> directory.list().length == 0),
                    "the copies are not deleted");
        }

        try (var restored = cluster("new", 1).restoring(backup).startAll()) {
            assertFilled(restored);
        }
    }

    private static boolean hasAll(LocalCluster cluster, String node) {
        return cluster.raftNode(node).groups().stream().allMatch(group -> group.isOpen() && group.isMember());
    }

    @Test
    void aDamagedArchiveIsRefusedAndNothingIsWritten() throws IOException {
        Path backup;
        try (var old = cluster("old", 1).startAll()) {
            backup = save(old, "n1");
        }
        var bytes = Files.readAllBytes(backup);
        bytes[bytes.length / 2]++;
        Files.write(backup, bytes);

        try (var restored = cluster("new", 1).restoring(backup)) {
            assertThatThrownBy(() -> restored.start("n1"))
                    .isInstanceOf(ConfigurationRefusedException.class)
                    .hasMessageStartingWith(backup + " cannot be restored: ")
                    .hasMessageEndingWith("Nothing was changed; use another backup");
        }
        assertThat(data.resolve("new")).doesNotExist();
    }

    /** Each founder redistributes the state independently, and all must get the same result. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void aBackupCanBeRestoredWithADifferentNumberOfDataGroups(int count) throws IOException {
        Path backup;
        var repeated = request(new Add("goat", 3, NOTE));
        try (var old = cluster("old", 1).startAll()) {
            fill(old);
            // Both groups store a result for the same idempotency key.
            old.group("n1", 0).submit(repeated);
            old.group("n1", 1).submit(repeated);
            backup = save(old, "n1");
        }

        try (var restored = LocalCluster.open(data.resolve("new"), 3, count)
                .restoring(backup)
                .startAll()) {
            for (var node : restored.running()) {
                assertThat(restored.exitCode(node)).as(node).isNull();
                long sheep = 0;
                for (int number = 0; number < count; number++) {
                    sheep += restored.group(node, number)
                            .ask(new ValueOf(COUNTER))
                            .value();
                }
                assertThat(sheep).as(node).isEqualTo(5 + 6);
            }
            for (int number = 0; number < count; number++) {
                assertThat(restored.group("n1", number).submit(repeated).replayed())
                        .as("data-%d remembers the answer", number)
                        .isTrue();
            }
            restored.stop("n2");
            restored.start("n2");
            restored.awaitReady("n2");
        }
    }

    @Test
    void restoringDataGroupsIntoAClusterWithoutAnyIsRejected() throws IOException {
        Path backup;
        try (var old = cluster("old", 1).startAll()) {
            backup = save(old, "n1");
        }

        try (var restored = LocalCluster.open(data.resolve("new"), 1, 0).restoring(backup)) {
            assertThatThrownBy(() -> restored.start("n1"))
                    .isInstanceOf(ConfigurationRefusedException.class)
                    .hasMessageEndingWith("Set holdfast.data-groups=2 or another number on all nodes");
        }
        assertThat(data.resolve("new")).doesNotExist();
    }

    @Test
    void aRestoreDoesNotOverwriteAnExistingCluster() throws IOException {
        try (var cluster = cluster("old", 1).startAll()) {
            fill(cluster);
            var backup = save(cluster, "n1");
            cluster.stop("n1");

            assertThatThrownBy(() -> cluster.restoring(backup).start("n1"))
                    .isInstanceOf(ConfigurationRefusedException.class)
                    .hasMessageContaining("belongs to cluster")
                    .hasMessageContaining("nothing was changed");

            cluster.restoring(null).start("n1");
            cluster.awaitReady("n1");
            assertFilled(cluster);
        }
    }

    /** Every node of a cluster that has grown from one node is configured to join. */
    @Test
    void aJoiningNodeReportsThatItDoesNotRestoreTheArchiveAndStillJoins() throws IOException {
        Path archive;
        try (var old = cluster("old", 1).startAll()) {
            fill(old);
            archive = save(old, "n1");
        }
        try (var restored = cluster("new", 1).restoring(archive)) {
            restored.join("n2");
            Eventually.until(() -> !restored.raftNode("n2").waitsFor().isEmpty());
            assertThat(restored.raftNode("n2").waitsFor())
                    .startsWith("no member of cluster test responds")
                    .contains("holdfast.restore has no effect with holdfast.cluster.join");

            restored.start("n1");
            Eventually.until(() -> restored.node("n2").isSpare());
            restored.stop("n1");
            restored.restoring(null).start("n1");
            restored.running().forEach(restored::awaitReady);
            assertFilled(restored);
        }
    }

    /** Simulates an operator who omits the restore property on one node, or gives that node a different archive. */
    @Test
    void foundersWithDifferentArchivesWaitUntilTheArchivesMatch() throws IOException {
        Path first;
        Path second;
        try (var old = cluster("old", 1).startAll()) {
            first = save(old, "n1");
            fill(old);
            second = save(old, "n1");
        }
        try (var restored = cluster("new", 3)) {
            restored.restoring(second).start("n1");
            restored.restoring(first).start("n2");
            restored.restoring(null).start("n3");
            for (var node : restored.running()) {
                Eventually.until(
                        () -> restored.raftNode(node).waitsFor().startsWith("holdfast.restore is not the same backup"),
                        () -> restored.raftNode(node).waitsFor());
            }

            for (var node : List.of("n2", "n3")) {
                restored.stop(node);
                restored.restoring(second).start(node);
            }
            restored.running().forEach(restored::awaitReady);

            assertFilled(restored);
        }
    }
}
