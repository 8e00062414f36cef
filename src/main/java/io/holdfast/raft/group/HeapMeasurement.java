package io.holdfast.raft.group;

import io.holdfast.concurrent.PlatformThreads;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how much more state the heap has room for, from the old generation's usage after its last collection. That
 * includes otherwise untracked memory: the log tail, copies of cache entries, requests in flight. Not thread-safe.
 *
 * <p>The JVM collects the old generation only when it fills up, so the measurement goes stale when the load drops. To
 * avoid refusing requests because of a stale measurement, a collection is requested if none happens while requests are
 * being refused.
 */
final class HeapMeasurement {

    /**
     * How much of the old generation may be live data; with less room, a collector pauses the program frequently and
     * for a long time.
     */
    private static final int LIVE_PERCENT = 85;

    /** The maximum age of a measurement while requests are refused because of it. */
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The longest interval between requested collections. They pause the program, so the interval grows as long as they
     * free nothing.
     */
    private static final long INTERVAL_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<@Nullable MemoryUsage> lastCollection;
    private final Runnable collector;
    private final LongSupplier nanos;
    private long left;
    private long stateThen;
    private long measured;
    private long timeout = INTERVAL_NANOS;

    HeapMeasurement() {
        this(ofOldGeneration(), HeapMeasurement::collect, System::nanoTime);
    }

    /**
     * @param lastCollection the usage of the old generation after its last collection
     * @param collector starts a collection and does not wait for it
     */
    HeapMeasurement(Supplier<@Nullable MemoryUsage> lastCollection, Runnable collector, LongSupplier nanos) {
        this.lastCollection = lastCollection;
        this.collector = collector;
        this.nanos = nanos;
    }

    private static Supplier<@Nullable MemoryUsage> ofOldGeneration() {
        var old = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported())
                .max(Comparator.comparingLong(pool -> pool.getUsage().getMax()));
        return () -> old.map(MemoryPoolMXBean::getCollectionUsage).orElse(null);
    }

    private static void collect() {
        PlatformThreads.start("collect", System::gc);
    }

    /**
     * Returns how large the state may get.
     *
     * @param stateBytes the current size
     * @param least the minimum, whatever was measured
     * @param most the maximum, which also applies before the first collection
     */
    long stateBytesMax(long stateBytes, long least, long most) {
        long max = Math.clamp(roomFor(stateBytes), least, most);
        long refusedFrom = max / 100 * MemoryShares.SHARED_PERCENT;
        // A state that hovers at the limit also counts as full: a collection every few seconds would cause leader
        // changes.
        if (stateBytes < refusedFrom / 10 * 9 || max == most) {
            timeout = INTERVAL_NANOS;
        } else if (stateBytes >= refusedFrom && nanos.getAsLong() - measured >= timeout) {
            measured = nanos.getAsLong();
            timeout = Math.min(2 * timeout, INTERVAL_NANOS_MAX);
            collector.run();
        }
        return max;
    }

    private long roomFor(long stateBytes) {
        var usage = lastCollection.get();
        if (usage == null || usage.getUsed() == 0 || usage.getMax() <= 0) {
            return Long.MAX_VALUE;
        }
        long now = usage.getUsed();
        if (now != left) {
            left = now;
            stateThen = stateBytes;
            measured = nanos.getAsLong();
        }
        return Math.max(0, stateThen + usage.getMax() / 100 * LIVE_PERCENT - left);
    }
}
