package io.holdfast.core;

import org.jspecify.annotations.Nullable;

/** Checks text that clients send. The log stores it as UTF-8, which cannot encode half a surrogate pair. */
public final class Text {

    static final String BROKEN = "has half a surrogate pair, which is not a character; send valid Unicode text";

    private Text() {}

    /**
     * Throws if the text could not be written to the log.
     *
     * @param what the field name for the error message
     */
    public static void check(String what, @Nullable String text) {
        if (text != null && bytesOf(text) < 0) {
            throw new IllegalArgumentException(what + ' ' + BROKEN);
        }
    }

    /** The length of the text in UTF-8 bytes; negative if it contains an unpaired surrogate. */
    public static int bytesOf(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                bytes++;
            } else if (c < 0x800) {
                bytes += 2;
            } else if (!Character.isSurrogate(c)) {
                bytes += 3;
            } else if (Character.isHighSurrogate(c)
                    && i + 1 < text.length()
                    && Character.isLowSurrogate(text.charAt(i + 1))) {
                bytes += 4;
                i++;
            } else {
                return -1;
            }
        }
        return bytes;
    }

    /** The Unicode code point of a character, such as {@code U+200B}. */
    public static String codeOf(int character) {
        return "U+%04X".formatted(character);
    }
}
