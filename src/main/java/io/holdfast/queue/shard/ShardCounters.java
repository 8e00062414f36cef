package io.holdfast.queue.shard;

import io.holdfast.queue.QueueQueryResult.Counts;

/** The counters of a shard since it was created. */
final class ShardCounters {

    long sent;
    long duplicates;
    long refused;
    long delivered;
    long redelivered;
    long acked;
    long failed;
    long released;
    long lapsed;
    long expired;
    long buried;
    long redriven;
    long cancelled;
    long purged;
    long deadExpired;
    long skipped;

    Counts counts() {
        return new Counts(
                sent,
                duplicates,
                refused,
                delivered,
                redelivered,
                acked,
                failed,
                released,
                lapsed,
                expired,
                buried,
                redriven,
                cancelled,
                purged,
                deadExpired,
                skipped);
    }

    void load(Counts counts) {
        sent = counts.sent();
        duplicates = counts.duplicates();
        refused = counts.refused();
        delivered = counts.delivered();
        redelivered = counts.redelivered();
        acked = counts.acked();
        failed = counts.failed();
        released = counts.released();
        lapsed = counts.lapsed();
        expired = counts.expired();
        buried = counts.buried();
        redriven = counts.redriven();
        cancelled = counts.cancelled();
        purged = counts.purged();
        deadExpired = counts.deadExpired();
        skipped = counts.skipped();
    }

    /** Number of messages that are still in the shard. */
    long left() {
        return sent - acked - expired - deadExpired - cancelled - purged;
    }
}
