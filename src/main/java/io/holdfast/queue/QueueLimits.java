package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.Text;
import org.jspecify.annotations.Nullable;

/**
 * Limits of queue commands. They are part of the log format and must not change: every node has to accept what is in
 * any log.
 */
public final class QueueLimits {

    public static final int SHARDS_MAX = 64;
    /** Messages in one send, receipts in one settlement, messages in one receive. */
    public static final int BATCH_MAX = 100;
    /** Bytes of one message's payload: its body, its content type and its attributes. */
    public static final int PAYLOAD_BYTES_MAX = 1 << 20;
    /** Bytes of all payloads of one send, so that a log entry stays within its limit. */
    public static final int SEND_BYTES_MAX = 2 << 20;

    public static final int GROUP_LENGTH_MAX = 128;
    public static final int DEDUPLICATION_ID_LENGTH_MAX = 128;
    public static final int CONSUMER_LENGTH_MAX = 128;
    public static final int REASON_LENGTH_MAX = 256;
    public static final int PRIORITY_MAX = 9;
    public static final long VISIBILITY_MILLIS_MIN = 1_000;
    public static final long VISIBILITY_MILLIS_MAX = 12 * 3_600_000L;
    public static final long DELAY_MILLIS_MAX = 365 * 86_400_000L;
    public static final long TTL_MILLIS_MAX = 365 * 86_400_000L;
    public static final long BACKOFF_MILLIS_MAX = 24 * 3_600_000L;
    public static final long DEDUPLICATION_MILLIS_MAX = 24 * 3_600_000L;
    public static final int FAILURES_MAX = 10_000;
    public static final int ATTEMPTS_MAX = 10_000;
    public static final long MESSAGES_MAX = 100_000_000L;
    public static final long BYTES_MAX = 1L << 40;
    public static final int IN_FLIGHT_MAX = 1_000_000;
    /** Messages that one purge command or one step of a redrive changes, so that no command blocks others for long. */
    public static final int SWEEP_MAX = 1_000;

    /** Messages that one query or one purge command scans, matching or not. */
    public static final int SCAN_MAX = 5_000;
    /**
     * Deadlines that one clock tick handles. The rest is left to the next tick, so that commands can run in between.
     */
    public static final int DEADLINES_MAX = 10_000;
    /** Deduplication ids that a shard remembers. */
    public static final int DEDUPLICATION_IDS_MAX = 1_000_000;
    /** Receipts that a shard remembers after they were settled. */
    public static final int SETTLED_MAX = 10_000;

    public static final int REDRIVE_PER_SECOND_MAX = 100_000;
    /** Messages on one page of a peek. */
    public static final int PAGE_MAX = 100;
    /** Shards on one page of a {@link QueueQuery.ListShards}. */
    public static final int SHARD_PAGE_MAX = 1_000;

    /** Patterns of one subscription. */
    public static final int PATTERNS_MAX = 128;

    /** Words in all patterns of one subscription, which bound the time to match a subject. */
    public static final int PATTERN_WORDS_MAX = 1_024;

    /** Permanent subscriptions of one topic. Below feature level 7, temporary ones count too. */
    public static final int SUBSCRIPTIONS_MAX = 100;

    public static final int TEMPORARY_SUBSCRIPTIONS_MAX = 1_000;

    /** Temporary queues of one session. */
    public static final int SESSION_QUEUES_MAX = 100;

    /** Bytes of all copies that one publish command makes: the largest message fits all permanent subscriptions. */
    public static final int COPY_BYTES_MAX = SUBSCRIPTIONS_MAX * PAYLOAD_BYTES_MAX;

    /** Copies that one publish command makes at feature level 6, and their total size. */
    public static final int LEVEL_6_COPIES_MAX = 2_000;

    public static final int LEVEL_6_COPY_BYTES_MAX = 8 << 20;

    public static final int RATE_COUNT_MAX = 1_000_000;
    public static final long RATE_PERIOD_MILLIS_MAX = 24 * 3_600_000L;

    /** Message groups whose rate a shard tracks at a time. */
    public static final int RATED_GROUPS_MAX = 100_000;

    /** Message groups of a shard that are paused at a time. */
    public static final int PAUSED_GROUPS_MAX = 1_000;

    private QueueLimits() {}

    static void checkGroup(@Nullable String group) {
        if (group != null) {
            Bounds.check("the length of a group", group.length(), 1, GROUP_LENGTH_MAX);
            Text.check("a group", group);
        }
    }

    static void checkLength(String what, int length, int most) {
        if (length > most) {
            throw new IllegalArgumentException(what + " must have at most " + most + " characters, not " + length);
        }
    }
}
