package io.holdfast.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Creates the loads that run through a Java client. They check each result, and a single error fails a run. */
record ClientLoads(Driver driver, Cluster cluster) {

    /** Local reads are timed in groups, because reading the clock takes about as long as one of them. */
    static final int READS_PER_OPERATION = 1_000;

    private static final List<String> KEYS =
            IntStream.range(0, CacheFixture.KEYS).mapToObj(key -> "k" + key).toList();
    private static final byte[] VALUE = CacheFixture.VALUE.getBytes(StandardCharsets.US_ASCII);

    private interface Operation {
        ClosedLoop.OperationKind run() throws IOException;
    }

    private interface Operations {
        Operation of(int thread) throws IOException;
    }

    /** @param contended whether all threads use the same lock, instead of one each */
    Comparison.Load locks(boolean contended) {
        return loop(lockCycles(contended));
    }

    /** Lock cycles at 20 a second for all threads together, which leaves the servers nearly idle. */
    Comparison.Load everydayLocks() {
        return loop(lockCycles(false), Duration.ofMillis(50));
    }

    private Operations lockCycles(boolean contended) {
        var sharedToken = new AtomicLong(-1);
        return thread -> {
            var mutex = driver.mutex(contended ? "bench-contended" : "bench-thread-" + thread, thread);
            var lastToken = contended ? sharedToken : new AtomicLong(-1);
            return () -> {
                long token = mutex.acquire();
                long previous = lastToken.getAndSet(token);
                mutex.release();
                if (token <= previous) {
                    throw new IOException("a lock was granted out of order: token " + token + " after " + previous);
                }
                return ClosedLoop.OperationKind.WRITE;
            };
        };
    }

    Comparison.Load mix(boolean copies) throws IOException {
        return loop(entries(copies, EntryMix.WRITE_PERCENT));
    }

    /** The mix with 1 % writes. */
    Comparison.Load readMostly(boolean copies) throws IOException {
        return loop(entries(copies, 1));
    }

    Comparison.Load repeatedReads() throws IOException {
        var reads = entries(true, 0);
        return loop(thread -> {
            var read = reads.of(thread);
            return () -> {
                for (int i = 0; i < READS_PER_OPERATION; i++) {
                    read.run();
                }
                return ClosedLoop.OperationKind.READ;
            };
        });
    }

    Comparison.Load messages(int batch) {
        return Comparison.flow(driver::queue, cluster, batch);
    }

    Comparison.Load prefetchedMessages(int prefetch) {
        return Comparison.flow((node, name, _) -> driver.prefetchingQueue(node, name, prefetch), cluster, 1);
    }

    Comparison.Load pacedMessages(double perSecond) {
        return (threads, warmup, measure) -> {
            var load = new QueueFlow.Load(threads, 1, warmup, measure, perSecond);
            return new QueueFlow(driver::queue, cluster.endpoints(), cluster.pids(), load).run();
        };
    }

    Comparison.Load publications(int subscriptions) {
        return (threads, warmup, measure) -> {
            var load = new QueueFlow.Load(threads, 1, warmup, measure);
            return new QueueFlow(driver::queue, cluster.endpoints(), cluster.pids(), load).runTopic(subscriptions);
        };
    }

    private Operations entries(boolean copies, int writePercent) throws IOException {
        driver.cache(copies, 0).fill(KEYS, VALUE);
        var written = new AtomicLongArray(KEYS.size());
        return thread -> {
            var store = new CheckedStore(driver.cache(copies, thread), written);
            return new EntryMix(store, EntryMix.POPULARITY.seeded(thread), writePercent)::once;
        };
    }

    private Comparison.Load loop(Operations operations) {
        return loop(operations, Duration.ZERO);
    }

    /** @param interval the mean time between the starts of operations; zero for no pauses */
    private Comparison.Load loop(Operations operations, Duration interval) {
        return (threads, warmup, measure) -> {
            var clients = new ArrayList<Caller>();
            for (int thread = 0; thread < threads; thread++) {
                clients.add(new Caller(operations.of(thread), interval.toNanos() * threads));
            }
            var outcome = new ClosedLoop(cluster.pids(), warmup, measure).run(clients);
            if (!outcome.trouble().firstError().isEmpty()) {
                throw new IOException(outcome.trouble().firstError());
            }
            return outcome;
        };
    }

    /** A thread of the application, which has no connection of its own. */
    private record Caller(Operation operation, long periodNanos) implements ClosedLoop.Client {

        @Override
        public void between() {
            if (periodNanos > 0) {
                long due = Math.ceilDiv(System.nanoTime(), periodNanos) * periodNanos;
                while (due - System.nanoTime() > 0) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
            }
        }

        @Override
        public ClosedLoop.OperationKind once() throws IOException {
            return operation.run();
        }

        @Override
        public long connections() {
            return 0;
        }

        @Override
        public void close() {}
    }

    /** @param written for each key, the highest version whose write has returned, in any thread */
    private record CheckedStore(Driver.Cache cache, AtomicLongArray written) implements EntryMix.Store {

        @Override
        public void read(int key) throws IOException {
            long expected = written.get(key);
            var entry = cache.get(KEYS.get(key));
            if (entry.size() != VALUE.length) {
                throw new IOException("unexpected value of " + KEYS.get(key));
            }
            if (entry.version() < expected) {
                throw new IOException(
                        "stale read of " + KEYS.get(key) + ": version " + entry.version() + " after " + expected);
            }
        }

        @Override
        public void write(int key) throws IOException {
            written.accumulateAndGet(key, cache.put(KEYS.get(key), VALUE), Math::max);
        }

        @Override
        public void close() {}
    }
}
