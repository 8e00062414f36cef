package io.holdfast.core;

import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * An ordered key-value store outside the heap, for the large part of a machine's state. Its content belongs to the
 * state like any row: it is part of the group's snapshots, though never copied for them, and only
 * {@link Machine#apply}, {@link Machine#timePassed} and {@link Machine#load} change it. Keys are ordered as unsigned
 * bytes.
 *
 * <p>One thread at a time may write; any number may read meanwhile.
 */
public interface KeyValueStore {

    /** The store may keep the arrays, which must not change afterwards. */
    void put(byte[] key, byte[] value);

    /**
     * Like {@link #put}, but the key must not exist yet. Much cheaper than a put if the row is removed soon
     * afterwards.
     */
    default void insert(byte[] key, byte[] value) {
        put(key, value);
    }

    /** The value of the key; null if there is none. The caller may keep the array and must not change it. */
    byte @Nullable [] get(byte[] key);

    void remove(byte[] key);

    /**
     * Removes every key that is at least {@code from} and less than {@code to}, at a cost that hardly depends on their
     * number. Use sparingly: on disk, each removed range slows down reads for a while.
     */
    void removeRange(byte[] from, byte[] to);

    /**
     * Visits the keys that are at least {@code from} and less than {@code to}, in order, until the visitor returns
     * false.
     */
    void scan(byte[] from, byte[] to, BiPredicate<byte[], byte[]> goesOn);
}
