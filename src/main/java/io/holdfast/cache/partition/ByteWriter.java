package io.holdfast.cache.partition;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growing byte buffer for numbers and texts, in big-endian order. */
final class ByteWriter {

    private byte[] bytes = new byte[96];
    private int size;

    private ByteWriter room(int more) {
        if (size + more > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, size + more));
        }
        return this;
    }

    ByteWriter put(int value) {
        room(1).bytes[size++] = (byte) value;
        return this;
    }

    ByteWriter putLong(long value) {
        room(Long.BYTES);
        for (int shift = 56; shift >= 0; shift -= 8) {
            bytes[size++] = (byte) (value >>> shift);
        }
        return this;
    }

    ByteWriter putInt(int value) {
        return put(value >>> 24).put(value >>> 16).put(value >>> 8).put(value);
    }

    /** The encoded text must not be longer than 65,535 bytes. */
    ByteWriter putText(String text) {
        var octets = text.getBytes(StandardCharsets.UTF_8);
        return put(octets.length >>> 8).put(octets.length).putAll(octets);
    }

    ByteWriter putAll(byte[] more) {
        room(more.length);
        System.arraycopy(more, 0, bytes, size, more.length);
        size += more.length;
        return this;
    }

    byte[] take() {
        return Arrays.copyOf(bytes, size);
    }

    /** Reads a text that {@link #putText} has written. */
    static String getText(ByteBuffer in) {
        var octets = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(octets);
        return new String(octets, StandardCharsets.UTF_8);
    }
}
