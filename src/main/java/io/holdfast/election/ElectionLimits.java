package io.holdfast.election;

import io.holdfast.core.Text;

/** Fixed limits of elections. They decide how replicas apply a log entry, so they are not configurable. */
public final class ElectionLimits {

    public static final int ELECTIONS_MAX = 100_000;
    /** Waiting candidates of one election. */
    public static final int CANDIDATES_MAX = 10_000;
    /** Elections in which one session leads or waits. */
    public static final int SESSION_ROWS_MAX = 10_000;

    public static final int NAME_LENGTH_MAX = 255;
    public static final int VALUE_LENGTH_MAX = 1_024;
    /** The maximum absolute value of a priority. */
    public static final int PRIORITY_MAX = 10;

    public static final long WAIT_MILLIS_MAX = 600_000;
    public static final long CLAIM_MILLIS_MIN = 1_000;
    public static final long CLAIM_MILLIS_MAX = 60_000;
    /** How many ended tickets are kept for clients that poll them; the oldest are dropped first. */
    public static final int ENDED_TICKETS_MAX = 10_000;
    /** How many vacant elections are kept for their observers; the oldest are dropped first. */
    public static final int VACANT_MAX = 10_000;

    private ElectionLimits() {}

    static void checkValue(String value) {
        if (value.length() > VALUE_LENGTH_MAX) {
            throw new IllegalArgumentException("a value must have at most " + VALUE_LENGTH_MAX + " characters");
        }
        Text.check("a value", value);
    }
}
