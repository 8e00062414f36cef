package io.holdfast.queue.service;

import io.holdfast.placement.HashSlots;
import org.jspecify.annotations.Nullable;

/**
 * The key that selects a message's shard: its group, which preserves the group's order; otherwise its deduplication
 * id, so that duplicates reach the same shard; otherwise the request's idempotency key and the message's position, so
 * that a retry reaches the same shard.
 */
public record ShardKey(String text) {

    static ShardKey of(@Nullable String group, @Nullable String deduplicationId, String key, int position) {
        if (group != null) {
            return ofGroup(group);
        }
        return new ShardKey(deduplicationId != null ? "d" + deduplicationId : "k" + key + '#' + position);
    }

    public static ShardKey ofGroup(String group) {
        return new ShardKey("g" + group);
    }

    public int shard(int shards) {
        return HashSlots.shard(text, shards);
    }
}
