package io.holdfast.lock;

import io.holdfast.core.SessionBounds;
import io.holdfast.core.Text;

/** Fixed limits of locks. They decide how replicas apply a log entry, so they are not configurable. */
public final class LockLimits {

    public static final int LOCKS_MAX = 1_000_000;
    public static final int WAITERS_MAX = 10_000;
    /** Locks in one request. */
    public static final int WANTS_MAX = 64;
    /** How many times one owner may acquire one lock. */
    public static final int HOLD_COUNT_MAX = 1_000;
    /** Locks that one session holds or waits for. */
    public static final int SESSION_LOCKS_MAX = 10_000;

    public static final long WAIT_MILLIS_MAX = 600_000;
    public static final long LEASE_MILLIS_MAX = 86_400_000;
    public static final long MIN_HOLD_MILLIS_MAX = 86_400_000;
    public static final long DELAY_MILLIS_MAX = SessionBounds.LOCK_DELAY_MILLIS_MAX;
    public static final long CLAIM_MILLIS_MAX = 60_000;
    public static final long REVOKE_GRACE_MILLIS_MAX = 3_600_000;
    /** The maximum absolute value of a deadlock priority. */
    public static final int DEADLOCK_PRIORITY_MAX = 10;
    /** Characters of a comment or a reason. */
    public static final int TEXT_LENGTH_MAX = 255;

    /** How many ended tickets are kept for clients that poll them; the oldest are dropped first. */
    public static final int ENDED_TICKETS_MAX = 10_000;
    /** How many deadlocks, and how many forced releases, are kept on record; the oldest are dropped first. */
    public static final int RECORDS_MAX = 100;
    /** Edges in the cycles of all recorded deadlocks; the oldest deadlocks are dropped first. */
    public static final int RECORDED_LINKS_MAX = 20_000;
    /**
     * How many owners a deadlock search visits before it is aborted, and the request waits although it may close a
     * cycle.
     */
    public static final int SEARCH_OWNERS_MAX = 10_000;
    /**
     * How long the victim of a deadlock keeps its age, so that it is not chosen as the youngest each time it retries.
     */
    public static final long AGE_KEPT_MILLIS = 60_000;

    private LockLimits() {}

    static void checkText(String what, String text) {
        if (text.length() > TEXT_LENGTH_MAX) {
            throw new IllegalArgumentException(what + " must have at most " + TEXT_LENGTH_MAX + " characters");
        }
        Text.check(what, text);
    }
}
