package io.holdfast.raft.ratis;

import java.util.concurrent.TimeUnit;

/**
 * What an appender has last sent to its follower and what has failed, and from that how long the next request has to wait.
 * Written under the appender's lock, and read by any thread.
 */
final class AppendPace {

    /** A commit is announced with a heartbeat if no other request has carried its index within this time. */
    static final long NEWS_MILLIS = 5;

    /** A follower that no commit waits for gets its entries this often. */
    static final long DELAY_MILLIS = 10;

    /** The longest pause after a failure: a follower that comes back must soon hear of its leader. */
    static final long RETRY_MILLIS_MAX = 250;

    private static final int QUICK_RETRIES = 10;
    private static final int MEDIUM_RETRIES = 30;

    private volatile long sentCommit = -1;
    private volatile long sentNanos;
    private volatile long entriesNanos;
    private volatile long retryNanos;
    private int failures;

    AppendPace(long nowNanos) {
        sentNanos = nowNanos;
        entriesNanos = nowNanos;
        retryNanos = nowNanos;
    }

    void sent(long commit, boolean hasEntries, long nowNanos) {
        sentCommit = Math.max(sentCommit, commit);
        sentNanos = nowNanos;
        if (hasEntries) {
            entriesNanos = nowNanos;
        }
    }

    /** The highest commit index that was sent. */
    long sentCommit() {
        return sentCommit;
    }

    void succeeded() {
        failures = 0;
    }

    /** A request failed or was rejected. The first few are repeated at once: that is how a follower's log is searched. */
    void failed(long nowNanos) {
        failures = Math.min(failures + 1, MEDIUM_RETRIES + 1);
        long millis = failures <= QUICK_RETRIES ? 1 : failures <= MEDIUM_RETRIES ? 100 : RETRY_MILLIS_MAX;
        retryNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /** An attempt costs both nodes much, and a heartbeat that succeeds in between says nothing about the next. */
    void snapshotFailed(long nowNanos) {
        failures = MEDIUM_RETRIES;
        failed(nowNanos);
    }

    long untilRetry(long nowNanos) {
        return millisUntil(retryNanos, 0, nowNanos);
    }

    long untilNews(long nowNanos) {
        return millisUntil(sentNanos, NEWS_MILLIS, nowNanos);
    }

    long untilDelayedEntries(long nowNanos) {
        return millisUntil(entriesNanos, DELAY_MILLIS, nowNanos);
    }

    /** Rounded up, and 0 if the time has come. */
    private static long millisUntil(long sinceNanos, long millis, long nowNanos) {
        return Math.max(0, millis + Math.ceilDiv(sinceNanos - nowNanos, 1_000_000));
    }
}
