package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.holdfast.core.Command;
import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.disk.FormerMembership;
import io.holdfast.disk.Identity;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.lock.LockResult;
import io.holdfast.raft.backup.DiskBackup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.session.SessionCommand;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;

/** Tests backups taken from the data directories of surviving nodes. */
@Timeout(180)
@Slow
class DiskBackupTest {

    private static final List<Primitive<?, ?>> PRIMITIVES = List.of(LockPrimitive.LOCKS, STORE);

    @TempDir
    private static Path root;

    /** The data of a node as a crash leaves it: a snapshot, and log entries after it. */
    private static Path crashed;

    private static String inventory;
    private static FencingToken token;

    @TempDir
    private Path work;

    @BeforeAll
    static void loseTheMajority() throws IOException {
        crashed = root.resolve("crashed");
        try (var cluster = new LocalCluster(root.resolve("old"), 1, PRIMITIVES).startAll()) {
            cluster.group("n1", 0).submit(request(new StoreTestPrimitive.Fill(0, 50, 1_000, 1)));
            token = acquire(cluster, 1);
            cluster.raftNode("n1").backup().take(System::currentTimeMillis).close();
            copyAsCrashed(cluster, root.resolve("lagging"));
            for (int key = 40; key < 70; key++) {
                cluster.group("n1", 0).submit(request(new StoreTestPrimitive.Fill(key, 1, 1_000, 2)));
            }

            inventory = inventory(cluster, "n1");
            assertThatIOException()
                    .isThrownBy(() -> new DiskBackup(List.of(cluster.data("n1")), PRIMITIVES)
                            .save(root.resolve("early.tar"), Map.of()))
                    .withMessageContaining("stop its node first");
            copyAsCrashed(cluster, crashed);
            // Only a stop is certain to store the durable index.
            cluster.stop("n1");
            Files.copy(
                    cluster.data("n1").resolve("durable-data-0"),
                    crashed.resolve("durable-data-0"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void copyAsCrashed(LocalCluster cluster, Path target) throws IOException {
        var data = cluster.data("n1");
        Files.createDirectories(target);
        for (var file : List.of("identity.json", "durable-coordination", "durable-data-0")) {
            Files.copy(data.resolve(file), target.resolve(file));
        }
        for (var group : List.of("coordination", "data-0")) {
            for (var part : List.of("current", "sm")) {
                copy(
                        directoryOf(data, group).resolve(part),
                        directoryOf(target, group).resolve(part));
            }
        }
    }

    private static Path directoryOf(Path data, String group) {
        return new DataDirectory(data, InstantSource.system())
                .directory(LocalGroups.idOf(Identity.load(data).clusterId(), group));
    }

    private Path copyOfCrashed(String name) throws IOException {
        copy(crashed, work.resolve(name));
        return work.resolve(name);
    }

    private static Request request(Command command) {
        return new Request(null, 0, null, command);
    }

    private static FencingToken acquire(LocalCluster cluster, int client) {
        var session = new SessionId(client, 1);
        cluster.submit(new SessionCommand.OpenSession(session, "", 600_000, Map.of()));
        var acquire = new LockCommand.Acquire(new LockName("printer"), new Owner(session, ""), LockMode.X, 0, 0);
        return ((LockResult.Granted) cluster.submit(acquire)).token();
    }

    private static String inventory(LocalCluster cluster, String node) {
        var group = cluster.raftNode(node).groups().getLast();
        group.awaitFresh();
        return group.state().read(replica -> replica.machine(STORE).inventory());
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        FileSystemUtils.copyRecursively(from, to);
    }

    private static Map<Path, String> contentOf(Path directory) throws IOException {
        var content = new TreeMap<Path, String>();
        try (var files = Files.walk(directory)) {
            for (var file : files.toList()) {
                content.put(file, Files.getLastModifiedTime(file) + " " + Files.size(file));
            }
        }
        return content;
    }

    @Test
    void aClusterRestoredFromADiskHasAllItsDataAndHigherTokens() throws IOException {
        long downtime = Duration.ofHours(5).toMillis();
        Files.writeString(crashed.resolve("clock-data-0"), Long.toString(System.currentTimeMillis() - downtime));
        var before = contentOf(crashed);
        var archive = work.resolve("backup.tar");

        assertThat(new DiskBackup(List.of(crashed), PRIMITIVES).save(archive, Map.of()))
                .containsOnlyKeys("coordination", "data-0");

        assertThat(contentOf(crashed)).isEqualTo(before);
        assertThat(work.toFile().list()).containsExactly("backup.tar");
        try (var restored = new LocalCluster(work.resolve("new"), 3, PRIMITIVES)
                .restoring(archive)
                .startAll()) {
            assertThat(restored.running())
                    .extracting(node -> inventory(restored, node))
                    .containsOnly(inventory);
            assertThat(acquire(restored, 2)).isGreaterThan(token);
            assertThat(restored.replica("n1", 0).nowMillis()).isBetween(downtime - 1_000, downtime + 180_000);
        }
    }

    @Test
    void eachGroupIsTakenFromItsMostAdvancedUsableReplica() throws IOException {
        var voter = copyOfCrashed("voter");
        SnapshotCopy.deleteAll(directoryOf(voter, "data-0"));
        var dataNode = copyOfCrashed("data-node");
        SnapshotCopy.deleteAll(directoryOf(dataNode, "coordination"));
        var damaged = copyOfCrashed("damaged");
        Files.write(directoryOf(damaged, "data-0").resolve("current/log_inprogress_0"), new byte[0]);
        var lagging = root.resolve("lagging");
        var archive = work.resolve("backup.tar");

        var groups =
                new DiskBackup(List.of(voter, lagging, damaged, dataNode, lagging), PRIMITIVES).save(archive, Map.of());

        assertThat(groups.get("coordination").saved().directory()).isEqualTo(voter);
        assertThat(groups.get("data-0").saved().directory()).isEqualTo(dataNode);
        assertThat(groups.get("data-0").rejections())
                .singleElement()
                .asString()
                .contains(damaged.toString(), "is damaged");
        try (var restored = new LocalCluster(work.resolve("new"), 1, PRIMITIVES)
                .restoring(archive)
                .startAll()) {
            assertThat(inventory(restored, "n1")).isEqualTo(inventory);
        }
    }

    @Test
    void aLaterTermWinsOverALongerLog() throws IOException {
        Path successor;
        try (var cluster = new LocalCluster(work.resolve("later"), 1, PRIMITIVES)) {
            successor = cluster.data("n1");
            copy(root.resolve("lagging"), successor);
            cluster.startAll();
        }

        var group = new DiskBackup(List.of(crashed, successor), PRIMITIVES)
                .save(work.resolve("backup.tar"), Map.of())
                .get("data-0");

        assertThat(group.saved().directory()).isEqualTo(successor);
        assertThat(group.saved().index())
                .isLessThan(group.candidates().getFirst().index());
    }

    @Test
    void aReplicaThatHasReturnedToItsNodeIsSaved() throws IOException {
        var data = copyOfCrashed("data");
        new FormerMembership(1, "", 1, true).store(data.resolve("absent-data-0"));

        assertThat(new DiskBackup(List.of(data), PRIMITIVES).save(work.resolve("backup.tar"), Map.of()))
                .containsKey("data-0");
    }

    @Test
    void disksOfDifferentClustersAreRefused() throws IOException {
        var foreign = copyOfCrashed("foreign");
        var identity = foreign.resolve("identity.json");
        Files.writeString(
                identity,
                Files.readString(identity).replace(Identity.load(foreign).clusterId(), new UUID(1, 1).toString()));

        assertThatIOException()
                .isThrownBy(() -> new DiskBackup(List.of(crashed, foreign), PRIMITIVES)
                        .save(work.resolve("backup.tar"), Map.of()))
                .withMessageContaining("different clusters");
    }

    interface Damage {
        void to(Path data, Path group) throws IOException;
    }

    private static Arguments refusal(String message, Damage damage) {
        return Arguments.of(message, damage);
    }

    static List<Arguments> refusals() {
        return List.of(
                refusal("no readable identity.json", (data, _) -> Files.delete(data.resolve("identity.json"))),
                refusal("durable-data-0 is missing", (data, _) -> Files.delete(data.resolve("durable-data-0"))),
                refusal(
                        "had not yet received",
                        (data, _) -> new FormerMembership(1, "", 1_000, true).store(data.resolve("absent-data-0"))),
                refusal("no replica of data-0", (_, group) -> SnapshotCopy.deleteAll(group)),
                refusal(
                        "data-0 has diverged",
                        (data, _) -> Files.writeString(data.resolve("diverged-data-0"), "DIVERGED\nhash")),
                refusal(
                        "data-0 is damaged",
                        (_, group) -> Files.write(group.resolve("current/log_inprogress_0"), new byte[0])),
                refusal(
                        "already exists: specify another file",
                        (data, _) -> Files.createFile(data.resolveSibling("backup.tar"))));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void aDiskThatCannotBeSavedCompletelyIsRefusedAndNothingIsWritten(String message, Damage damage)
            throws IOException {
        var data = copyOfCrashed("data");
        damage.to(data, directoryOf(data, "data-0"));
        var before = work.toFile().list();

        assertThatExceptionOfType(DiskBackup.RefusedException.class)
                .isThrownBy(() -> new DiskBackup(List.of(data), PRIMITIVES).save(work.resolve("backup.tar"), Map.of()))
                .withMessageContaining(message)
                .withMessageNotContaining(".work-");

        assertThat(work.toFile().list()).containsExactlyInAnyOrder(before);
    }
}
