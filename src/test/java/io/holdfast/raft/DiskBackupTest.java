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
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.lock.LockResult;
import io.holdfast.raft.backup.DiskBackup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.session.SessionCommand;
import io.holdfast.store.Identity;
import io.holdfast.store.SnapshotCopy;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.FileSystemUtils;

/** Tests backups taken from the data directory of the only surviving node. */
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
            cluster.raftNode("n1").backup().take().close();
            cluster.group("n1", 0).submit(request(new StoreTestPrimitive.Fill(40, 30, 1_000, 2)));

            inventory = inventory(cluster, "n1");
            assertThatIOException()
                    .isThrownBy(() -> new DiskBackup(cluster.data("n1"), PRIMITIVES).save(root.resolve("early.tar")))
                    .withMessageContaining("stop its node first");
            for (var group : cluster.raftNode("n1").groups()) {
                var directory = group.division()
                        .getRaftStorage()
                        .getStorageDir()
                        .getRoot()
                        .toPath();
                for (var part : List.of("current", "sm")) {
                    copy(
                            directory.resolve(part),
                            crashed.resolve(cluster.data("n1").relativize(directory))
                                    .resolve(part));
                }
            }
            cluster.stop("n1");
            for (var file : List.of("identity.json", "durable-coordination", "durable-data-0")) {
                Files.copy(cluster.data("n1").resolve(file), crashed.resolve(file));
            }
        }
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
        var before = contentOf(crashed);
        var archive = work.resolve("backup.tar");

        assertThat(new DiskBackup(crashed, PRIMITIVES).save(archive)).containsOnlyKeys("coordination", "data-0");

        assertThat(contentOf(crashed)).isEqualTo(before);
        assertThat(work.toFile().list()).containsExactly("backup.tar");
        try (var restored = new LocalCluster(work.resolve("new"), 3, PRIMITIVES)
                .restoring(archive)
                .startAll()) {
            assertThat(restored.running())
                    .extracting(node -> inventory(restored, node))
                    .containsOnly(inventory);
            assertThat(acquire(restored, 2)).isGreaterThan(token);
        }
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
        var data = work.resolve("data");
        copy(crashed, data);
        damage.to(
                data,
                new DataDirectory(data)
                        .directory(LocalGroups.idOf(Identity.load(data).clusterId(), "data-0")));
        var before = work.toFile().list();

        assertThatExceptionOfType(DiskBackup.RefusedException.class)
                .isThrownBy(() -> new DiskBackup(data, PRIMITIVES).save(work.resolve("backup.tar")))
                .withMessageContaining(message)
                .withMessageNotContaining(".work-");

        assertThat(work.toFile().list()).containsExactlyInAnyOrder(before);
    }
}
