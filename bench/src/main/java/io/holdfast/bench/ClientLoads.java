package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/** Creates the loads that run through a Java client. They check each result, and a single error fails a run. */
record ClientLoads(Driver driver, Cluster cluster) {

    /** @param contended whether all threads use the same lock, instead of one each */
    Comparison.Load locks(boolean contended) {
        return new ClosedLoop(cluster.pids(), Duration.ZERO, lockCycles(contended));
    }

    /** Lock cycles at 20 a second for all threads together, which leaves the servers nearly idle. */
    Comparison.Load everydayLocks() {
        return new ClosedLoop(cluster.pids(), Duration.ofMillis(50), lockCycles(false));
    }

    private ClosedLoop.Operations lockCycles(boolean contended) {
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
            };
        };
    }

    /** @param copies whether the client keeps copies of entries, if it supports that */
    Comparison.Load cache(int writePercent, boolean copies) throws IOException {
        driver.cache(copies, 0).fill(EntryMix.KEYS, EntryMix.VALUE);
        var written = new AtomicLongArray(EntryMix.KEYS.size());
        return new ClosedLoop(
                cluster.pids(),
                Duration.ZERO,
                thread -> new EntryMix(driver.cache(copies, thread), written, thread, writePercent));
    }

    Comparison.Load messages(int batch) {
        return flow(driver::queue, batch, 0);
    }

    Comparison.Load prefetchedMessages(int prefetch) {
        return flow((name, _) -> driver.prefetchingQueue(name, prefetch), 1, 0);
    }

    Comparison.Load pacedMessages(double perSecond) {
        return flow(driver::queue, 1, perSecond);
    }

    Comparison.Load publications(int subscriptions) {
        return (threads, warmup, measure) -> {
            var load = new QueueFlow.Load(threads, 1, warmup, measure, 0);
            return new QueueFlow(driver::queue, cluster.pids(), load).runTopic(subscriptions);
        };
    }

    private Comparison.Load flow(QueueClient.Connector connector, int batch, double perSecond) {
        return (threads, warmup, measure) -> {
            var load = new QueueFlow.Load(threads, batch, warmup, measure, perSecond);
            return new QueueFlow(connector, cluster.pids(), load).run();
        };
    }
}
