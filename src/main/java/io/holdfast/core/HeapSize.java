package io.holdfast.core;

/** Estimates the heap size of values of variable length, for machines that keep a running total of their memory. */
public final class HeapSize {

    /** The size of a string object, excluding the array of a non-empty string. */
    private static final long STRING_BYTES = 24;

    private static final long ARRAY_BYTES = 20;

    private HeapSize() {}

    /** Java uses one byte per character for Latin-1 strings, and two otherwise. */
    public static long of(String text) {
        int length = text.length();
        if (length == 0) {
            return STRING_BYTES;
        }
        for (int i = 0; i < length; i++) {
            if (text.charAt(i) > 0xff) {
                return STRING_BYTES + ARRAY_BYTES + 2 * (long) length;
            }
        }
        return STRING_BYTES + ARRAY_BYTES + length;
    }
}
