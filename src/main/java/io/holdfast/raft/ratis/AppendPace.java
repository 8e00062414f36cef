package io.holdfast.raft.ratis;

import java.util.concurrent.TimeUnit;

/**
 * Computes the delay before an appender's next request from its recent sends and failures. Written under the
 * appender's lock, and read by any thread.
 */
final class AppendPace {

    /** A commit is announced with a heartbeat if no other request has carried its index within this time. */
    static final long COMMIT_NOTICE_MILLIS = 5;

    /**
     * The maximum back-off after a failure. It is short, so that a recovered follower hears from its leader quickly.
     */
    static final long RETRY_MILLIS_MAX = 250;

    private static final int QUICK_RETRIES = 10;
    private static final int MEDIUM_RETRIES = 30;

    private volatile long sentCommit = -1;
    private volatile long sentNanos;

    private volatile long retryNanos;
    private int failures;

    AppendPace(long nowNanos) {
        sentNanos = nowNanos;

        retryNanos = nowNanos;
    }

    void sent(long commit, long nowNanos) {
        sentCommit = Math.max(sentCommit, commit);
        sentNanos = nowNanos;
    }

    /** The highest commit index that was sent. */
    long sentCommit() {
        return sentCommit;
    }

    void succeeded() {
        failures = 0;
    }

    /**
     * Records a failed or rejected request. The first few are retried immediately, because that is how the end of a
     * follower's log is found.
     */
    void failed(long nowNanos) {
        failures = Math.min(failures + 1, MEDIUM_RETRIES + 1);
        long millis = failures <= QUICK_RETRIES ? 1 : failures <= MEDIUM_RETRIES ? 100 : RETRY_MILLIS_MAX;
        retryNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    /**
     * A snapshot attempt is expensive for both nodes, and a successful heartbeat in between does not mean that the
     * next attempt will succeed.
     */
    void snapshotFailed(long nowNanos) {
        failures = MEDIUM_RETRIES;
        failed(nowNanos);
    }

    long untilRetry(long nowNanos) {
        return millisUntil(retryNanos, 0, nowNanos);
    }

    long untilNews(long nowNanos) {
        return millisUntil(sentNanos, COMMIT_NOTICE_MILLIS, nowNanos);
    }

    /** The remaining milliseconds, rounded up; 0 if the time has passed. */
    private static long millisUntil(long sinceNanos, long millis, long nowNanos) {
        return Math.max(0, millis + Math.ceilDiv(sinceNanos - nowNanos, 1_000_000));
    }
}
