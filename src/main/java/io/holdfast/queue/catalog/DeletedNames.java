package io.holdfast.queue.catalog;

import io.holdfast.core.Payload;
import io.holdfast.queue.QueueName;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** A Bloom filter of the names of deleted queues. It takes at most 8 KiB, and never forgets a name. */
final class DeletedNames {

    /** A prime, so that all bits of a hash count. */
    private static final int BITS = 65_521;

    private final BitSet bits;

    /** @param saved the result of {@link #save} */
    DeletedNames(@Nullable Payload saved) {
        bits = saved == null ? new BitSet() : BitSet.valueOf(saved.bytes());
    }

    void add(QueueName queue) {
        bits.set(bitOf(queue));
    }

    boolean mayContain(QueueName queue) {
        return bits.get(bitOf(queue));
    }

    /** Returns null if the filter is empty. */
    @Nullable
    Payload save() {
        return bits.isEmpty() ? null : new Payload(bits.toByteArray());
    }

    private static int bitOf(QueueName queue) {
        return Math.floorMod(queue.value().hashCode(), BITS);
    }
}
