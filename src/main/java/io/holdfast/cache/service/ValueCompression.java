package io.holdfast.cache.service;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.EntryContent;
import io.holdfast.core.Payload;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/** Compresses large values in storage if that saves enough; clients do not notice it. */
public final class ValueCompression {

    /** Smaller values are stored as they are. */
    static final int DEFLATED_BYTES_MIN = 4_096;

    /** The minimum saving, in percent, that justifies decompressing the value on every read. */
    private static final int SAVED_PERCENT_MIN = 20;

    /** A large value is compressed only if a sample is: this many pieces, at even distances. */
    private static final int SAMPLE_PIECES = 8;

    private static final int PIECE_BYTES = 4_096;
    private static final int SAMPLED_BYTES_MIN = 4 * SAMPLE_PIECES * PIECE_BYTES;

    private static final int PERCENT = 100;
    private static final int USUAL_RATIO = 4;

    private ValueCompression() {}

    public static EntryContent content(String type, byte[] value) {
        if (value.length > CacheLimits.VALUE_BYTES_MAX) {
            throw new ProblemException(CacheProblems.tooLarge("a value", CacheLimits.VALUE_BYTES_MAX));
        }
        if (!type.chars().allMatch(c -> c >= 0x20 && c < 0x7f)) {
            throw ProblemException.badRequest("a content type must be printable ASCII");
        }
        var deflated = isWorthTrying(value) ? deflate(value) : null;
        return RequestInput.valid(() -> deflated == null
                ? new EntryContent(type, false, new Payload(value))
                : new EntryContent(type, true, new Payload(deflated)));
    }

    private static boolean isWorthTrying(byte[] value) {
        if (value.length < SAMPLED_BYTES_MIN) {
            return value.length >= DEFLATED_BYTES_MIN;
        }
        var sample = ByteBuffer.allocate(SAMPLE_PIECES * PIECE_BYTES);
        for (int piece = 0; piece < SAMPLE_PIECES; piece++) {
            sample.put(value, piece * (value.length / SAMPLE_PIECES), PIECE_BYTES);
        }
        return deflate(sample.array()) != null;
    }

    private static byte @Nullable [] deflate(byte[] value) {
        int most = (int) ((long) value.length * (PERCENT - SAVED_PERCENT_MIN) / PERCENT);
        var into = new byte[most];
        var deflater = new Deflater(Deflater.BEST_SPEED, true);
        try {
            deflater.setInput(value);
            deflater.finish();
            int size = deflater.deflate(into);
            return deflater.finished() ? Arrays.copyOf(into, size) : null;
        } finally {
            deflater.end();
        }
    }

    /**
     * The value as it was written. The buffer must not be modified, and the value is only the part from its position to
     * its limit.
     */
    public static ByteBuffer plain(EntryContent content) {
        var bytes = content.value().bytes();
        if (!content.deflated()) {
            return ByteBuffer.wrap(bytes);
        }
        var inflater = new Inflater(true);
        try {
            inflater.setInput(bytes);
            // The original length is not stored; most compressed values are shorter by at most this factor.
            var into = new byte[roomFor((long) bytes.length * USUAL_RATIO)];
            int size = inflater.inflate(into);
            while (!inflater.finished()) {
                if (into.length == CacheLimits.VALUE_BYTES_MAX) {
                    throw new IllegalStateException("a stored value exceeds the size limit");
                }
                into = Arrays.copyOf(into, roomFor(2L * into.length));
                size += inflater.inflate(into, size, into.length - size);
            }
            return ByteBuffer.wrap(into, 0, size);
        } catch (DataFormatException e) {
            throw new IllegalStateException("a stored value has an invalid compressed format", e);
        } finally {
            inflater.end();
        }
    }

    /** The heap that a value takes together with its {@linkplain #plain plain} form. */
    public static long heapBytes(EntryContent content, ByteBuffer plain) {
        return (long) plain.capacity() + (content.deflated() ? content.size() : 0);
    }

    /** Clamps a buffer size to the range of possible uncompressed sizes. */
    private static int roomFor(long bytes) {
        return Math.clamp(bytes, DEFLATED_BYTES_MIN, CacheLimits.VALUE_BYTES_MAX);
    }
}
