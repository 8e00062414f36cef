package io.holdfast.web.load;

import io.holdfast.cluster.HeapConsumer;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** The heap that is left for connections and requests. It shrinks as the state and the copies of cache entries grow. */
public final class RequestBudget implements LongSupplier {

    /** The objects of an idle node, and the cached tails of its Raft logs. */
    private static final long IDLE_BYTES = 112L << 20;

    /** The rest of the free heap is left to the garbage collector, and to the logs of further groups. */
    private static final int USABLE_PERCENT = 87;

    /** Requests get at least this fraction of the heap, an eighth, and twice the reserve of the limit. */
    private static final int GUARANTEED_PART = 8;

    private static final long MEASUREMENT_NANOS = Duration.ofMillis(100).toNanos();

    private final long heapBytes;
    private final List<HeapConsumer> consumers;
    private volatile long bytes;
    private volatile long measuredNanos = System.nanoTime() - MEASUREMENT_NANOS;

    public RequestBudget(long heapBytes, List<HeapConsumer> consumers) {
        this.heapBytes = heapBytes;
        this.consumers = List.copyOf(consumers);
    }

    @Override
    public long getAsLong() {
        long now = System.nanoTime();
        if (now - measuredNanos >= MEASUREMENT_NANOS) {
            long used = IDLE_BYTES
                    + consumers.stream().mapToLong(HeapConsumer::usedBytes).sum();
            long guaranteed = Math.max(heapBytes / GUARANTEED_PART, 2 * LoadLimit.RESERVE_BYTES_MIN);
            bytes = Math.max(guaranteed, (heapBytes - used) / 100 * USABLE_PERCENT);
            measuredNanos = now;
        }
        return bytes;
    }
}
