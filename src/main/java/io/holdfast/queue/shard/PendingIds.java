package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.RECLAMATION;

import io.holdfast.queue.MessageState;
import org.jspecify.annotations.Nullable;

/**
 * The deduplication ids of a shard whose queue deduplicates while a message is pending. They are in storage only: one
 * half of an id's 128-bit hash is the key, and the other half is in the row. An id is free while its message is dead,
 * and is removed with the message.
 */
final class PendingIds {

    /** The hashes of an id and of its message. A message from before feature level 6 remembers only the key. */
    record Id(long key, long hash, long fingerprint) {

        static final long UNKNOWN = 0;
        static final Id NONE = ofKey(0);

        static Id of(String id, long fingerprint) {
            return of(Deduplication.leftHash(id), Deduplication.rightHash(id), fingerprint);
        }

        static Id of(long leftHash, long rightHash, long fingerprint) {
            return new Id(leftHash | 1, rightHash, fingerprint);
        }

        static Id ofKey(long key) {
            return new Id(key, UNKNOWN, UNKNOWN);
        }
    }

    /** The message that holds an id, and whether it has the content in question. */
    record Holder(long number, boolean isSame) {}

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
    Holder find(Id id) {
        var entry = entry(id.key());
        if (entry == null) {
            return null;
        }
        long hash = BigEndian.getLong(entry, HASH);
        boolean isKeyOnly = hash == Id.UNKNOWN || id.hash() == Id.UNKNOWN;
        if (!isKeyOnly && hash != id.hash()) {
            return null;
        }
        long number = BigEndian.getLong(entry, NUMBER);
        // A message with extras is never paged out.
        boolean isDead = state.slab.state(state.index.find(number)) == MessageState.DEAD;
        return isDead
                ? null
                : new Holder(number, isKeyOnly || BigEndian.getLong(entry, FINGERPRINT) == id.fingerprint());
    }

    /** Reserves the id of a dead letter again; false if a pending message has taken it meanwhile. */
    boolean regain(int row) {
        var id = state.follows(RECLAMATION) ? state.extrasOf(row).pendingId() : Id.NONE;
        return id.equals(Id.NONE) || reserve(id, state.slab.number(row));
    }

    /** Takes over the id at this position of the deduplication window, if its message is still in the shard. */
    void adopt(long position) {
        long number = state.deduplication.number(position);
        int row = state.paging.takeOut(number);
        if (row == MessageSlab.NONE) {
            return;
        }
        var id = state.deduplication.asPendingId(position);
        state.storage.putExtras(number, new MessageExtras(state.extrasOf(row).ttlMillis(), id));
        state.slab.mark(row, MessageFlags.EXTRAS, true);
        var consumer = MessageHeader.consumer(state.storage.header(number));
        state.storage.putHeader(number, MessageHeader.pack(state.slab, row, state.groups.of(row), consumer));
        reserve(id, number);
    }

    /** Gives the id to a message unless a pending message holds it; returns whether it did. */
    private boolean reserve(Id id, long number) {
        if (find(id) != null) {
            return false;
        }
        var entry = entry(id.key());
        if (entry == null || BigEndian.getLong(entry, NUMBER) != number) {
            add(id, number);
        }
        return true;
    }

    void add(Id id, long number) {
        var entry = new byte[SIZE];
        entry[0] = VERSION;
        BigEndian.putLong(entry, HASH, id.hash());
        BigEndian.putLong(entry, NUMBER, number);
        BigEndian.putLong(entry, FINGERPRINT, id.fingerprint());
        state.storage.putPendingId(id.key(), entry);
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
}
