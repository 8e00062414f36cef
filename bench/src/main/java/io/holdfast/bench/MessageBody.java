package io.holdfast.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.stream.Collectors;

/** The message body used for all systems: the send timestamp, padded with letters. */
final class MessageBody {

    static final int BYTES = 1_024;
    static final String PREFIX = "stamp:";
    static final int STAMP_DIGITS = 16;

    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    /** Random letters, so that a disk with compression has no advantage. */
    private static final String FILLER = new Random(1)
            .ints(BYTES - PREFIX.length() - STAMP_DIGITS, 0, ALPHABET.length())
            .mapToObj(ALPHABET::charAt)
            .map(String::valueOf)
            .collect(Collectors.joining());

    private MessageBody() {}

    static String of(long stampNanos) {
        return PREFIX + "%016x".formatted(stampNanos) + FILLER;
    }

    static long stampOf(byte[] body) throws IOException {
        if (body.length != BYTES) {
            throw new IOException("unexpected body size: " + body.length + " bytes");
        }
        return Long.parseUnsignedLong(new String(body, PREFIX.length(), STAMP_DIGITS, StandardCharsets.US_ASCII), 16);
    }
}
