package io.holdfast.raft.group;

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
 * Estimates how much more state the heap has room for, from what was left after the last collection of the old
 * generation. That includes what is not counted otherwise: the end of the log, copies of cache entries, requests in
 * flight. For one thread at a time.
 *
 * <p>Such a collection happens when the heap fills up, and so not at all once the load that filled it is gone. So that
 * no request is refused for lack of memory that was freed long ago, a collection is requested if none happens while
 * requests are being refused.
 */
final class HeapMeasurement {

    /**
     * How much of the old generation may be live data; with less room, a collector pauses the program often and for
     * long.
     */
    private static final int LIVE_PERCENT = 85;

    /** How old a measurement may be while requests are refused because of it. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    /**
     * The longest interval between requested collections. They pause the program, so the interval grows as long as they
     * free nothing.
     */
    private static final long PATIENCE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<@Nullable MemoryUsage> lastCollection;
    private final Runnable collector;
    private final LongSupplier nanos;
    private long left;
    private long stateThen;
    private long measured;
    private long timeout = PATIENCE_NANOS;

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
        Thread.ofPlatform().daemon().name("collect").start(System::gc);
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
        // A state that only hovers at the limit is full, too: collecting every few seconds would end leaderships.
        if (stateBytes < max / 10 * 9 || max == most) {
            timeout = PATIENCE_NANOS;
        } else if (stateBytes >= max && nanos.getAsLong() - measured >= timeout) {
            measured = nanos.getAsLong();
            timeout = Math.min(2 * timeout, PATIENCE_NANOS_MAX);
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
