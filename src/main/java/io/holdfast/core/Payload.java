package io.holdfast.core;

import java.util.Arrays;

/** Opaque bytes that a machine stores and never interprets. The array is not copied, so it must not be modified. */
public record Payload(byte[] bytes) {

    /** The empty payload. */
    public static final Payload NONE = new Payload(new byte[0]);

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Payload payload && Arrays.equals(bytes, payload.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return bytes.length + " B";
    }
}
