package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RetryingClient;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.HoldMode;
import io.holdfast.linearizability.LinearizabilityChecker;
import io.holdfast.linearizability.LockInput;
import io.holdfast.linearizability.LockOutput;
import io.holdfast.linearizability.LockSpecification;
import io.holdfast.linearizability.Verdict;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LoadThrottle;
import io.holdfast.workload.LockAnswer.Granted;
import io.holdfast.workload.LockAnswer.Released;
import io.holdfast.workload.LockAnswer.Seen;
import io.holdfast.workload.LocksApi;
import io.holdfast.workload.LocksApi.AcquireRequest;
import io.holdfast.workload.LocksApi.ReleaseRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A leader that was replaced during a pause still considers itself the leader when it resumes. It must not serve stale
 * reads.
 */
@Tag(Lane.SIGNALS)
@OnSharedCluster
@Timeout(300)
class StaleReadIT {

    private static final int ROUNDS = LoadThrottle.THOROUGH ? 5 : 2;
    private static final int READERS = 8;
    private static final int READS_IN_FLIGHT = 48;
    private static final int WRITES_MEANWHILE = 5;
    private static final Duration SENT = Duration.ofMillis(300);
    private static final Duration WATCHED = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static ProcessCluster cluster;

    @BeforeAll
    static void open(ProcessCluster shared) {
        cluster = shared;
    }

    @Test
    void pausedAndDeposedLeaderServesNoStaleReads() {
        for (int round = 0; round < ROUNDS; round++) {
            pauseAndRead();
        }
    }

    private static void pauseAndRead() {
        var old = cluster.awaitLeader();
        try (var lockHistory = new LockHistory("stale-" + System.nanoTime())) {
            lockHistory.write(old);
            lockHistory.keepReading(old, READERS);

            cluster.pause(old);
            var successor = cluster.awaitLeaderOtherThan(old);
            for (int i = 0; i < WRITES_MEANWHILE; i++) {
                lockHistory.write(successor);
            }
            lockHistory.readOnce(old, READS_IN_FLIGHT);
            pass(SENT);
            int answeredBefore = lockHistory.answered.get();
            cluster.resume(old);
            for (long end = System.nanoTime() + WATCHED.toNanos(); System.nanoTime() < end; ) {
                lockHistory.write(successor);
            }
            cluster.awaitReady(old);
            Eventually.until(
                    TIMEOUT, "reads from " + old, lockHistory.answered::get, count -> count > answeredBefore + READERS);
            lockHistory.stop();

            System.out.printf(
                    "%d reads from the deposed leader answered after its pause%n",
                    lockHistory.answered.get() - answeredBefore);
            assertThat(lockHistory.verdict()).isInstanceOf(Verdict.Linearizable.class);
        }
    }

    private static void pass(Duration time) {
        long end = System.nanoTime() + time.toNanos();
        Eventually.until(TIMEOUT, "time to pass", System::nanoTime, now -> now > end);
    }

    /** The history of one lock: writes through the current leader, and concurrent reads from the old one. */
    private static final class LockHistory implements AutoCloseable {

        private static final Duration TTL = Duration.ofMinutes(10);

        private final String lock;
        private final History<LockInput, LockOutput> history = new History<>();
        private final HttpApi http = new HttpApi(cluster::url, TIMEOUT);
        private final LocksApi locks = new LocksApi(http);
        private final List<Thread> threads = new ArrayList<>();
        private final AtomicBoolean stopping = new AtomicBoolean();
        private final AtomicInteger answered = new AtomicInteger();
        private int writes;

        LockHistory(String lock) {
            this.lock = lock;
        }

        /** Acquires and releases the lock; a reader can identify each state by its holder or token. */
        void write(String node) {
            var owner = "owner-" + ++writes;
            var key = lock + "-" + writes;
            var asked = new AcquireRequest(lock, null, owner, HoldMode.X, Duration.ZERO, TTL);
            var taking = history.invoke(0, new LockInput.Acquire(lock, owner, HoldMode.X, false));
            var nodes = List.of(node);
            var granted = (Granted) RetryingClient.decided(nodes, TIMEOUT, to -> locks.acquire(to, asked, key));
            taking.completed(new LockOutput.Granted(granted.token(), granted.holdCount()));

            var back = new ReleaseRequest(lock, granted.session(), owner, granted.token(), false);
            var giving = history.invoke(0, new LockInput.Release(lock, owner, granted.token(), false));
            var released =
                    (Released) RetryingClient.decided(nodes, TIMEOUT, to -> locks.release(to, back, key + "-back"));
            giving.completed(new LockOutput.Released(released.holdCount()));
        }

        void keepReading(String node, int readers) {
            for (int reader = 1; reader <= readers; reader++) {
                int client = reader;
                threads.add(Thread.ofVirtual().start(() -> {
                    while (!stopping.get()) {
                        read(client, node);
                    }
                }));
            }
        }

        void readOnce(String node, int readers) {
            for (int reader = 1; reader <= readers; reader++) {
                int client = READERS + reader;
                threads.add(Thread.ofVirtual().start(() -> read(client, node)));
            }
        }

        private void read(int client, String node) {
            var reading = history.invoke(client, new LockInput.Inspect(lock));
            if (locks.inspect(node, lock) instanceof Seen seen) {
                reading.completed(seen.seen());
                answered.incrementAndGet();
            } else {
                reading.withdrawn();
            }
        }

        void stop() {
            stopping.set(true);
            try {
                for (var thread : threads) {
                    thread.join();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        Verdict verdict() {
            return new LinearizabilityChecker<>(LockSpecification.withoutWaiting()).check(history.operations());
        }

        @Override
        public void close() {
            stopping.set(true);
            http.close();
        }
    }
}
