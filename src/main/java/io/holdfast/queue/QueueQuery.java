package io.holdfast.queue;

import io.holdfast.core.Bounds;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.Since;
import org.jspecify.annotations.Nullable;

/** Read-only queries of a queue shard. */
public sealed interface QueueQuery<A extends QueueQueryResult> extends RemoteQuery<A> {

    Shard shard();

    record OfShard(Shard shard) implements QueueQuery<QueueQueryResult.ShardView> {}

    /** The consumers of the oldest {@link QueueLimits#SCAN_MAX} deliveries that are not settled. */
    record Holders(Shard shard) implements QueueQuery<QueueQueryResult.HolderCounts> {}

    /** One message, with its payload. */
    record OfMessage(Shard shard, long message) implements QueueQuery<QueueQueryResult.Messages> {}

    /**
     * A page of messages in the order of their numbers.
     *
     * @param state null for all
     * @param group null for all
     * @param after only messages with a greater number
     * @param payloads whether to include the payloads
     */
    record Peek(
            Shard shard,
            @Nullable MessageState state,
            @Nullable String group,
            long after,
            int limit,
            boolean payloads) implements QueueQuery<QueueQueryResult.Messages> {

        public Peek {
            Bounds.check("limit", limit, 1, QueueLimits.PAGE_MAX);
        }
    }

    /** A page of the groups whose names follow {@code after}. */
    record Groups(
            Shard shard,
            String after,
            int limit,
            @Since(FeatureBound.ISOLATION) Selection selection) implements QueueQuery<QueueQueryResult.GroupViews> {

        /** A smaller backlog has no dominant group. */
        public static final int DOMINATED_BACKLOG_MIN = 1_000;

        public enum Selection {
            /** The groups that have messages, by name. */
            ALL,
            /** The paused groups, by name. */
            PAUSED,
            /** The groups with the most ready messages among those that one query scans. */
            LARGEST,
            /** The groups that have reached their limit, by name. */
            FULL,
            /** The group that has most of a large backlog. */
            DOMINANT,
            /** Like {@link #LARGEST}, by the messages in all states. Requires {@link FeatureBound#SAFE_DEFAULTS}. */
            MOST_MESSAGES
        }

        public Groups(Shard shard, String after, int limit) {
            this(shard, after, limit, Selection.ALL);
        }

        public Groups {
            Bounds.check("limit", limit, 1, QueueLimits.PAGE_MAX);
        }
    }

    /**
     * The longest wait in the blocked groups of one page of groups.
     */
    record OldestBlocked(Shard shard, String after) implements QueueQuery<QueueQueryResult.BlockedAge> {}

    /**
     * Whether there is anything to receive. Cheaper than {@link OfShard}, because nodes run it before each receive.
     */
    record CheckAvailability(Shard shard) implements QueueQuery<QueueQueryResult.Availability> {}

    /**
     * A page of the shards in this data group, in their order.
     *
     * @param shard where the page begins; this shard need not exist
     */
    record ListShards(Shard shard, int limit) implements QueueQuery<QueueQueryResult.ShardPage> {

        /** No shard comes before this one. */
        public static final Shard FIRST = new Shard(new QueueName("-"), 0);

        public ListShards {
            Bounds.check("limit", limit, 1, QueueLimits.SHARD_PAGE_MAX);
        }
    }
}
