package io.holdfast.raft;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.queue.shard.QueuePrimitive.QUEUES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Shard;
import io.holdfast.raft.storage.GroupStorage;
import io.holdfast.raft.storage.SharedStorage;
import io.holdfast.raft.storage.SnapshotTrigger;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.Slow;
import io.holdfast.testing.Snapshot;
import io.holdfast.testing.UsedHeap;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A queue on disk, filled to its default capacity with small messages; quick runs use a twentieth of that. */
@Slow
@Isolated
class LongBacklogTest {

    private static final int BATCH = 100;
    private static final int MESSAGES = Boolean.getBoolean("holdfast.soak") ? 10_000_000 : 500_000;
    private static final long HEAP_BYTES_MAX = 32 << 20;
    private static final Shard JOBS = new Shard(new QueueName("jobs"), 0);

    private static final QueueCommand.Send BATCH_OF_SMALL = new QueueCommand.Send(
            JOBS, Collections.nCopies(BATCH, new NewMessage(null, null, 0, 0, 0, 0, new Payload(new byte[20]))));

    @TempDir
    private Path data;

    private static Result apply(Replica replica, Command command) {
        return replica.apply(new LogEntry(1, List.of(new Request(null, 0, null, command))))
                .outcomes()
                .getFirst()
                .result();
    }

    private static void receiveInOrder(Replica replica, int count) {
        long last = 0;
        for (int received = 0; received < count; received += BATCH) {
            var receive = new QueueCommand.Receive(JOBS, BATCH, 1 << 20, 0, "worker", 1);
            var leases = ((Delivered) apply(replica, receive)).leases();
            assertThat(leases).hasSize(BATCH);
            for (var lease : leases) {
                assertThat(lease.message()).isGreaterThan(last);
                last = lease.message();
            }
        }
    }

    /** More messages than are kept in memory, with snapshots in between. */
    @Test
    void aLargeBacklogSurvivesARestart() throws Exception {
        int batches = 500;
        try (var cluster = new LocalCluster(data, 1, List.of(LOCKS, QUEUES)).startAll()) {
            submit(cluster, new QueueCommand.Configure(JOBS, 1, 1, QueueSettings.DEFAULT));
            for (int i = 0; i < batches; i++) {
                submit(cluster, BATCH_OF_SMALL);
            }

            cluster.stop("n1");
            cluster.start("n1");
            cluster.awaitReady("n1");

            long last = 0;
            for (int i = 0; i < batches; i++) {
                var receive = new QueueCommand.Receive(JOBS, BATCH, 1 << 20, 600_000, "worker", 1);
                var leases = ((Delivered) submit(cluster, receive)).leases();
                assertThat(leases).hasSize(BATCH);
                for (var lease : leases) {
                    assertThat(lease.message()).isGreaterThan(last);
                    last = lease.message();
                }
                submit(cluster, new QueueCommand.Settle(JOBS, acksOf(leases)));
            }
            assertThat(submit(cluster, new QueueCommand.Receive(JOBS, 1, 1 << 20, 0, "worker", 1)))
                    .isEqualTo(new Delivered(List.of()));
        }
    }

    private static Result submit(LocalCluster cluster, Command command) {
        return cluster.group("n1", 0)
                .submit(new Request(null, 0, null, command), Payload.NONE)
                .result();
    }

    private static List<Settlement> acksOf(List<MessageLease> leases) {
        return leases.stream()
                .map(lease ->
                        new Settlement(lease.message(), lease.lease(), lease.nonce(), Settlement.Verdict.ACK, -1, null))
                .toList();
    }

    @Test
    void aLargeBacklogUsesLittleHeapAndIsReadInOrder() throws Exception {
        var stores = new SharedStorage(data, 1L << 30, SnapshotTrigger.Tolerance.usual(0)).of(List.of(QUEUES));
        stores.place(data);
        try (var opened = stores.open(null)) {
            var saved = new AtomicReference<Snapshot>();
            long heap = UsedHeap.roughlyKeptBy(() -> {
                var replica = Replicas.of(List.of(QUEUES), GroupStorage.of(opened));
                fill(replica);
                saved.set(Snapshot.of(replica));
                return replica;
            });
            assertThat(heap).isLessThan(HEAP_BYTES_MAX);

            long begun = System.nanoTime();
            var restarted = saved.get().restore(Replicas.of(List.of(QUEUES), GroupStorage.of(opened)));
            System.out.printf(
                    "%d messages: %d KB of heap, %d ms to load%n",
                    MESSAGES, heap >> 10, (System.nanoTime() - begun) / 1_000_000);
            assertThat(restarted.heapBytes()).isLessThan(HEAP_BYTES_MAX);
            receiveInOrder(restarted, 20_000);
        }
    }

    private static void fill(Replica replica) {
        apply(replica, new QueueCommand.Configure(JOBS, 1, 1, QueueSettings.DEFAULT));
        for (int sent = 0; sent < MESSAGES; sent += BATCH) {
            apply(replica, BATCH_OF_SMALL);
        }
        assertThat(replica.heapBytes()).isLessThan(HEAP_BYTES_MAX);
        assertThat(replica.machine(QUEUES).messageCount()).isEqualTo(MESSAGES);
    }
}
