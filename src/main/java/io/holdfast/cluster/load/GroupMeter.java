package io.holdfast.cluster.load;

import io.holdfast.core.Command;
import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that this node serves as the leader of one Raft group. Thread-safe. */
public final class GroupMeter {

    /**
     * The counts of a period.
     *
     * @param bytes the size of the writes in the log
     * @param waitNanos the total time that the writes were queued for a log entry
     */
    public record Counts(long writes, long reads, long bytes, long waitNanos) {

        static final Counts ZERO = new Counts(0, 0, 0, 0);

        Counts plus(Counts other) {
            return new Counts(
                    writes + other.writes, reads + other.reads, bytes + other.bytes, waitNanos + other.waitNanos);
        }

        double meanWaitMillis() {
            return writes == 0 ? 0 : waitNanos / 1e6 / writes;
        }
    }

    private final LongAdder writes = new LongAdder();
    private final LongAdder reads = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder waitNanos = new LongAdder();
    private final ResourceSampler resources = new ResourceSampler();

    /** Counts a command that is proposed to the log. */
    public void countWrite(Command command, int size, long queuedNanos) {
        writes.increment();
        bytes.add(size);
        waitNanos.add(queuedNanos);
        command.countResources(resources);
    }

    /** Counts a read that the leader confirms. */
    public void countRead() {
        reads.increment();
    }

    /** Returns the counts and starts a new period. */
    Counts drain() {
        return new Counts(writes.sumThenReset(), reads.sumThenReset(), bytes.sumThenReset(), waitNanos.sumThenReset());
    }

    public ResourceSampler resources() {
        return resources;
    }
}
