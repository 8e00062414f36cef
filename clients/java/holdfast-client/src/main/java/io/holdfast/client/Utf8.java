package io.holdfast.client;

import java.nio.charset.StandardCharsets;

/** Rejects text that UTF-8 cannot represent, in which the JDK would silently substitute question marks. */
final class Utf8 {

    private Utf8() {}

    static byte[] encode(String text) {
        return requireValid(text).getBytes(StandardCharsets.UTF_8);
    }

    static String requireValid(String text) {
        int at = 0;
        while (at < text.length()) {
            int codePoint = text.codePointAt(at);
            if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException("the text has an unpaired surrogate at index " + at
                        + ", which UTF-8 cannot represent; cut text only between code points");
            }
            at += Character.charCount(codePoint);
        }
        return text;
    }
}
