package io.holdfast.raft;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.raft.storage.DiskSpace;
import io.holdfast.raft.storage.StorageRefusedException;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a three-node cluster in which some nodes are low on disk space. */
@Slow
@Concurrent
class DiskLimitTest {

    private static final long RESERVE = 800;
    private static final long AMPLE = 10_000;
    private static final long LOW = 700;
    private static final long SCARCE = 300;
    private static final long NONE = 50;
    private static final SessionId WORKER = new SessionId(7, 7);

    @TempDir
    private Path data;

    private final Map<String, AtomicLong> left = new ConcurrentHashMap<>();
    private final AtomicLong keys = new AtomicLong();
    private LocalCluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new LocalCluster(data, 3, List.of(LOCKS, STORE))
                .disks(node -> new DiskSpace(RESERVE, left.computeIfAbsent(node, _ -> new AtomicLong(AMPLE))::get))
                .startAll();
        cluster.submit(new OpenSession(WORKER, "worker", 600_000, Map.of()));
        // A node that is not known to be alive counts as having no space.
        cluster.awaitContact();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Request keyed(Command command) {
        return new Request(new IdempotencyKey("", "k" + keys.incrementAndGet()), 1, null, command);
    }

    /** The reason why the request was rejected; null if it was accepted. Retries during a leader change. */
    private static @Nullable NoRoomException submit(Supplier<?> change) {
        var refusal = new NoRoomException[1];
        Eventually.until(
                () -> {
                    try {
                        var unused = change.get();
                        return true;
                    } catch (NoRoomException e) {
                        refusal[0] = e;
                        return true;
                    } catch (ClusterException e) {
                        return false;
                    }
                },
                () -> "no answer");
        return refusal[0];
    }

    private @Nullable NoRoomException fill() {
        return submit(() -> cluster.group(cluster.running().getFirst(), 0)
                .submit(keyed(new StoreTestPrimitive.Fill(0, 1, 10, 1, "jam"))));
    }

    private @Nullable NoRoomException remove() {
        return submit(() ->
                cluster.group(cluster.running().getFirst(), 0).submit(keyed(new StoreTestPrimitive.Remove(0, 1))));
    }

    private @Nullable NoRoomException lock() {
        var name = new LockName("lock-" + keys.incrementAndGet());
        return submit(() ->
                cluster.leader().submit(keyed(new Acquire(name, new Owner(WORKER, "w"), LockMode.X, 0, 0))));
    }

    private void leave(long bytes, String... nodes) {
        for (var node : nodes) {
            left.get(node).set(bytes);
        }
    }

    @Test
    void fillingDiskRejectsMessagesBeforeLocksAndAlwaysAllowsDeletions() {
        assertThat(fill()).isNull();

        leave(LOW, "n1", "n2", "n3");
        assertThat(LocalCluster.awaitValue(() -> Optional.ofNullable(fill()), () -> "values are accepted"))
                .hasMessageContaining("is nearly full")
                .hasMessageContaining("delete something")
                .extracting(NoRoomException::resource)
                .isEqualTo(NoRoomException.Resource.DISK);
        assertThat(remove()).isNull();
        assertThat(lock()).isNull();

        leave(SCARCE, "n1", "n2", "n3");
        Eventually.until(() -> lock() != null, () -> "locks are granted");
        assertThat(remove()).isNull();

        leave(AMPLE, "n1", "n2", "n3");
        Eventually.until(() -> fill() == null && lock() == null, () -> "refused");
    }

    @Test
    void aNodeWithAFullDiskStopsAndTheOthersContinueWhileTheyHaveSpace() {
        leave(LOW, "n3");
        assertThat(fill()).isNull();

        leave(NONE, "n3");
        Eventually.until(() -> cluster.exitCode("n3") != null, () -> "n3 goes on");
        assertThat(cluster.exitCode("n3")).isEqualTo(StorageRefusedException.EXIT_CODE);
        assertThat(cluster.raftNode("n3").sharedStorage().failure()).hasMessageContaining("is full");
        cluster.stop("n3");
        assertThat(fill()).isNull();

        leave(LOW, "n2");
        // The refusal may also name n3, until the leader notices that it has stopped.
        Eventually.until(
                () -> String.valueOf(fill()).contains("the disk of n2 is nearly full"),
                () -> "n2 is nearly full and required for a majority, but the refusal is " + fill());
    }
}
