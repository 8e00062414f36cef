package io.holdfast.cache.partition;

import io.holdfast.cache.EntryContent;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Parses a 64-bit number in decimal text. */
final class DecimalText {

    private static final int LENGTH_MAX = 20;

    private DecimalText() {}

    /** Returns the number; null if the content is not one. */
    static @Nullable Long read(EntryContent content) {
        var bytes = content.value().bytes();
        if (content.deflated() || bytes.length == 0 || bytes.length > LENGTH_MAX || bytes[0] == '+') {
            return null;
        }
        try {
            return Long.valueOf(new String(bytes, StandardCharsets.US_ASCII));
        } catch (NumberFormatException _) {
            return null;
        }
    }
}
