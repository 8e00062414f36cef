package io.holdfast.queue.shard;

import org.jspecify.annotations.Nullable;

/**
 * Reads the attribute {@code schedule} from a payload, which is otherwise opaque to the state machine. A payload begins
 * with a version, the content type, and the number of attributes. Texts are in UTF-8, and follow their length.
 */
final class ScheduleAttribute {

    private static final byte VERSION = 1;

    private ScheduleAttribute() {}

    /** Returns null if there is no such attribute. A malformed payload must not halt the replica, so it has none. */
    static @Nullable String of(byte[] payload) {
        try {
            if (payload[0] != VERSION) {
                return null;
            }
            int at = 2 + Byte.toUnsignedInt(payload[1]);
            for (int left = payload[at++]; left > 0; left--) {
                int nameEnd = at + 1 + Byte.toUnsignedInt(payload[at]);
                int valueEnd = nameEnd + 2 + BigEndian.getShort(payload, nameEnd);
                if (decode(payload, at + 1, nameEnd).equals("schedule")) {
                    return decode(payload, nameEnd + 2, valueEnd);
                }
                at = valueEnd;
            }
            return null;
        } catch (IndexOutOfBoundsException | IllegalArgumentException _) {
            return null;
        }
    }

    private static String decode(byte[] bytes, int from, int to) {
        var text = new StringBuilder();
        int at = from;
        while (at < to) {
            int leadingOnes = Integer.numberOfLeadingZeros(~(bytes[at] << 24));
            int codePoint = bytes[at++] & (0x7f >> leadingOnes);
            for (int i = 1; i < leadingOnes; i++) {
                codePoint = codePoint << 6 | (bytes[at++] & 0x3f);
            }
            text.appendCodePoint(codePoint);
        }
        return text.toString();
    }
}
