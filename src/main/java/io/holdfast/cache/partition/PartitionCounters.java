package io.holdfast.cache.partition;

import io.holdfast.cache.CacheQueryResult;

/** Counters of a partition since it was created. */
final class PartitionCounters {

    long written;
    long deleted;
    long expired;
    long swept;
    long evicted;
    long evictedBytes;
    long purges;
    long clears;
    long fills;
    long fillsVoid;
    long refused;
    long writtenBack;
    long reloaded;
    long presumedPurged;

    CacheQueryResult.Tally view() {
        return new CacheQueryResult.Tally(
                written,
                deleted,
                expired,
                swept,
                evicted,
                evictedBytes,
                purges,
                clears,
                fills,
                fillsVoid,
                refused,
                writtenBack,
                reloaded,
                presumedPurged);
    }

    /** Adds the counts of a snapshot. */
    void add(CacheQueryResult.Tally tally) {
        written += tally.written();
        deleted += tally.deleted();
        expired += tally.expired();
        swept += tally.swept();
        evicted += tally.evicted();
        evictedBytes += tally.evictedBytes();
        purges += tally.purges();
        clears += tally.clears();
        fills += tally.fills();
        fillsVoid += tally.fillsVoid();
        refused += tally.refused();
        writtenBack += tally.writtenBack();
        reloaded += tally.reloaded();
        presumedPurged += tally.presumedPurged();
    }
}
