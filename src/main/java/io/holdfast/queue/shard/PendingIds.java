package io.holdfast.queue.shard;

import io.holdfast.queue.MessageState;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication ids of a shard whose queue deduplicates while a message is pending. They are in storage only: one
 * half of an id's 128-bit hash is the key, and the other half is in the row. An id is free while its message is dead,
 * and is removed with the message.
 */
final class PendingIds {

    /** The message that holds an id. */
    record Holder(long number, long fingerprint) {}

    private static final byte VERSION = 1;
    private static final int HASH = 1;
    private static final int NUMBER = 9;
    private static final int FINGERPRINT = 17;
    private static final int SIZE = 25;

    private final ShardState state;

    PendingIds(ShardState state) {
        this.state = state;
    }

    /** The pending message with this id; null if there is none. */
    @Nullable
    Holder find(String id) {
        var entry = entry(key(id));
        if (entry == null || BigEndian.getLong(entry, HASH) != Deduplication.rightHash(id)) {
            return null;
        }
        long number = BigEndian.getLong(entry, NUMBER);
        // A message with extras is never paged out.
        boolean isDead = state.slab.state(state.index.find(number)) == MessageState.DEAD;
        return isDead ? null : new Holder(number, BigEndian.getLong(entry, FINGERPRINT));
    }

    /** Gives the id to a message; returns its key, which is never 0. */
    long add(String id, long number, long fingerprint) {
        var entry = new byte[SIZE];
        entry[0] = VERSION;
        BigEndian.putLong(entry, HASH, Deduplication.rightHash(id));
        BigEndian.putLong(entry, NUMBER, number);
        BigEndian.putLong(entry, FINGERPRINT, fingerprint);
        state.storage.putPendingId(key(id), entry);
        return key(id);
    }

    /** Frees an id, unless another message has taken it while this one was dead. */
    void remove(long key, long number) {
        var entry = entry(key);
        if (entry != null && BigEndian.getLong(entry, NUMBER) == number) {
            state.storage.removePendingId(key);
        }
    }

    private byte @Nullable [] entry(long key) {
        var entry = state.storage.pendingId(key);
        if (entry != null) {
            MessageHeader.expect(VERSION, entry[0]);
        }
        return entry;
    }

    private static long key(String id) {
        return Deduplication.leftHash(id) | 1;
    }
}
