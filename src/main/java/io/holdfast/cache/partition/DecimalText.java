package io.holdfast.cache.partition;

import io.holdfast.cache.EntryContent;
import org.jspecify.annotations.Nullable;

/** Parses a 64-bit number in decimal text. */
final class DecimalText {

    private static final int LENGTH_MAX = 20;

    private DecimalText() {}

    /** Returns the number; null if the content is not one. */
    static @Nullable Long read(EntryContent content) {
        var bytes = content.value().bytes();
        if (content.deflated() || bytes.length == 0 || bytes.length > LENGTH_MAX) {
            return null;
        }
        int first = bytes[0] == '-' ? 1 : 0;
        if (first == bytes.length) {
            return null;
        }
        long value = 0;
        for (int i = first; i < bytes.length; i++) {
            int digit = bytes[i] - '0';
            // Accumulates as a negative number, because the negative range is larger by one.
            if (digit < 0 || digit > 9 || value < (Long.MIN_VALUE + digit) / 10) {
                return null;
            }
            value = value * 10 - digit;
        }
        if (first == 1) {
            return value;
        }
        return value == Long.MIN_VALUE ? null : Long.valueOf(-value);
    }
}
