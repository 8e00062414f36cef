package io.holdfast.raft;

import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.queue.shard.QueuePrimitive.QUEUES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Owner;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.session.SessionCommand.OpenSession;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a three-node cluster in which one node has far less memory than the others. */
@Slow
@Concurrent
class MemoryLimitTest {

    private static final SessionId WORKER = new SessionId(7, 7);
    private static final Shard JOBS = new Shard(new QueueName("jobs"), 0);
    private static final long SMALL = 1_000_000;
    private static final int MANY = 20_000;

    @TempDir
    private Path data;

    private final AtomicInteger keys = new AtomicInteger();
    private LocalCluster cluster;

    @BeforeEach
    void prepare() throws IOException {
        cluster =
                new LocalCluster(data, 3, List.of(LOCKS, QUEUES)).memory(node -> node.equals("n2") ? SMALL : 1L << 30);
    }

    private Request keyed(Command command) {
        return new Request(new IdempotencyKey("", "k" + keys.incrementAndGet()), command.hashCode(), null, command);
    }

    /** Uses no idempotency key, because a stored result would occupy memory for some minutes. */
    private static Result submit(DataGroup group, Command command) {
        return LocalCluster.acrossElections(
                () -> group.submit(new Request(null, 0, null, command)).result());
    }

    private static Acquire lock(int number) {
        return new Acquire(new LockName("lock-" + number), new Owner(WORKER, "w"), LockMode.X, 0, 0);
    }

    /** Repeats a request until it is refused for lack of memory. */
    private NoRoomException untilFull(Runnable request) {
        for (int i = 0; i < MANY; i++) {
            try {
                request.run();
            } catch (NoRoomException full) {
                return full;
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private boolean hasRoom() {
        return cluster.running().stream()
                .noneMatch(node -> cluster.raftNode(node).memory().isFull());
    }

    private static boolean accepts(DataGroup group, Command command) {
        try {
            submit(group, command);
            return true;
        } catch (NoRoomException _) {
            return false;
        }
    }

    private static void drain(DataGroup group) {
        while (submit(group, new Receive(JOBS, 100, 1 << 20, 10_000, "w", 1)) instanceof Delivered(var leases)
                && !leases.isEmpty()) {
            var acks = leases.stream()
                    .map(lease -> new Settlement(lease.message(), lease.lease(), lease.nonce(), Verdict.ACK, -1, null))
                    .toList();
            submit(group, new QueueCommand.Settle(JOBS, acks));
        }
    }

    @Test
    void theLeaderEnforcesTheMemoryLimitOfTheSmallestNode() {
        try (var nodes = cluster.startAll()) {
            nodes.submit(keyed(new OpenSession(WORKER, "worker", 600_000, Collections.emptyMap())));
            var first = keyed(lock(0));
            var granted = nodes.submit(first);
            var count = new AtomicInteger();

            var refusal = untilFull(() -> nodes.submit(keyed(lock(count.incrementAndGet()))));

            assertThat(refusal.resource()).isEqualTo(NoRoomException.Resource.MEMORY);
            assertThat(refusal).hasMessageContaining("n2 has no memory for more");
            assertThat(nodes.running())
                    .anyMatch(node -> nodes.raftNode(node).memory().refusals() > 0);
            // Retries still get their stored result, and requests that free memory are still accepted.
            assertThat(nodes.submit(first)).isEqualTo(granted);
            nodes.submit(keyed(new EndSession(WORKER)));
        }
    }

    @Test
    void aFullQueueCanBeEmptiedThroughAnyNode() {
        try (var nodes = cluster.startAll()) {
            var port = nodes.group(nodes.followers().getFirst(), 0);
            submit(port, new QueueCommand.Configure(JOBS, 1, 1, QueueSettings.DEFAULT));
            var newMessages =
                    Collections.nCopies(100, new NewMessage("g", null, 0, 0, 0, 0, new Payload(new byte[10])));

            untilFull(() -> submit(port, new Send(JOBS, newMessages)));

            // If the response to a receive is lost, its messages block the rest until their leases expire.
            Eventually.until(
                    () -> {
                        drain(port);
                        return hasRoom() && accepts(port, new Send(JOBS, newMessages));
                    },
                    "a node is still full");
        }
    }

    /** Otherwise the node would run out of memory when it comes back and receives the state. */
    @Test
    void theMemoryLimitOfAnUnreachableNodeStillApplies() {
        try (var nodes = cluster.startAll()) {
            Eventually.until(
                    () -> nodes.raftNode("n1").memory().knows("n2")
                            && nodes.raftNode("n3").memory().knows("n2"),
                    () -> "n2 has not reported its capacity");
            nodes.stop("n2");
            nodes.submit(keyed(new OpenSession(WORKER, "worker", 600_000, Collections.emptyMap())));
            var count = new AtomicInteger();

            assertThat(untilFull(() -> nodes.submit(keyed(lock(count.incrementAndGet())))))
                    .hasMessageContaining("n2");

            assertThatThrownBy(() -> nodes.submit(keyed(lock(count.incrementAndGet()))))
                    .isInstanceOf(NoRoomException.class);
        }
    }
}
