package io.holdfast.archive;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The header of a file in a tar archive (POSIX ustar). There is exactly one encoding for each header, so re-encoding a
 * decoded header detects any modification.
 *
 * @param seconds the modification time since 1970
 */
record TarHeader(String name, long bytes, long seconds) {

    /** Headers and contents begin at a multiple of this. */
    static final int BLOCK = 512;

    private static final int NAME_BYTES = 100;
    private static final int NUMBER_BYTES = 12;
    private static final long NUMBER_MAX = (1L << 33) - 1;
    private static final int MODE = 100;
    private static final int USER = 108;
    private static final int GROUP = 116;
    private static final int SIZE = 124;
    private static final int TIME = 136;
    private static final int CHECKSUM = 148;
    private static final int CHECKSUM_BYTES = 8;
    private static final int TYPE = 156;
    private static final int MAGIC = 257;

    TarHeader {
        if (name.isEmpty() || name.getBytes(StandardCharsets.US_ASCII).length > NAME_BYTES) {
            throw new IllegalArgumentException("a file name must have 1 to " + NAME_BYTES + " characters: " + name);
        }
        if (bytes < 0 || bytes > NUMBER_MAX || seconds < 0 || seconds > NUMBER_MAX) {
            throw new IllegalArgumentException(
                    name + " has " + bytes + " bytes, but the limit is " + NUMBER_MAX + " bytes");
        }
    }

    byte[] encode() {
        var block = new byte[BLOCK];
        put(block, 0, name);
        put(block, MODE, "0000600");
        put(block, USER, "0000000");
        put(block, GROUP, "0000000");
        put(block, SIZE, octal(bytes, NUMBER_BYTES - 1));
        put(block, TIME, octal(seconds, NUMBER_BYTES - 1));
        Arrays.fill(block, CHECKSUM, CHECKSUM + CHECKSUM_BYTES, (byte) ' ');
        block[TYPE] = '0';
        put(block, MAGIC, "ustar\0" + "00");
        int sum = 0;
        for (byte b : block) {
            sum += b & 0xff;
        }
        put(block, CHECKSUM, octal(sum, CHECKSUM_BYTES - 2) + '\0');
        return block;
    }

    /** Decodes the header in this block; null if {@link #encode} could not have written it. */
    static @Nullable TarHeader decode(byte[] block) {
        try {
            int end = 0;
            while (end < NAME_BYTES && block[end] != 0) {
                end++;
            }
            var header = new TarHeader(
                    new String(block, 0, end, StandardCharsets.US_ASCII), number(block, SIZE), number(block, TIME));
            return Arrays.equals(header.encode(), block) ? header : null;
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    /** The number of zero bytes after the content, up to the next block. */
    int padding() {
        return (int) (-bytes & (BLOCK - 1));
    }

    private static void put(byte[] block, int at, String text) {
        var ascii = text.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(ascii, 0, block, at, ascii.length);
    }

    private static String octal(long number, int digits) {
        var octal = Long.toOctalString(number);
        return "0".repeat(digits - octal.length()) + octal;
    }

    private static long number(byte[] block, int at) {
        return Long.parseLong(new String(block, at, NUMBER_BYTES - 1, StandardCharsets.US_ASCII), 8);
    }
}
