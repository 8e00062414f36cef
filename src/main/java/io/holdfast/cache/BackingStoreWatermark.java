package io.holdfast.cache;

import io.holdfast.core.Bounds;

/**
 * The replicated state of a cache partition's backing store. Data in the store is valid only if the store has lost
 * nothing; a restart or flush is detected by comparing the store's own watermark with this one.
 *
 * @param epoch data written to the store in another epoch is ignored; each clear and each data loss starts a new epoch
 * @param life the connection generation, which changes on each reconnect; entries written in another generation are
 *     not marked as clean
 * @param run the last run id reported by the store; empty before the first contact
 * @param mark the log sequence that the store must have reached in this epoch. After a data loss, delayed writes sent
 *     before the loss cannot raise the store's watermark to this value again
 */
public record BackingStoreWatermark(long epoch, long life, String run, long mark) {

    static final int RUN_LENGTH_MAX = 64;

    /** The watermark before the first contact with the store. */
    public static final BackingStoreWatermark START = new BackingStoreWatermark(0, 0, "", 0);

    public BackingStoreWatermark {
        Bounds.check("the length of a run id", run.length(), 0, RUN_LENGTH_MAX);
    }

    /** Invalidates everything that is in the store. */
    public BackingStoreWatermark anew(long sequence) {
        return new BackingStoreWatermark(sequence, sequence, run, 0);
    }

    public BackingStoreWatermark written(long upTo) {
        return new BackingStoreWatermark(epoch, life, run, Math.max(mark, upTo));
    }

    /**
     * Records the run id and watermark reported by the store. A watermark below the expected one means that the store
     * has lost data, and starts a new epoch.
     */
    public BackingStoreWatermark attached(long sequence, String nextRun, long found) {
        return found < mark
                ? new BackingStoreWatermark(sequence, sequence, nextRun, 0)
                : new BackingStoreWatermark(epoch, sequence, nextRun, mark);
    }
}
