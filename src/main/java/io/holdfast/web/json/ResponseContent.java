package io.holdfast.web.json;

import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StreamUtils;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The body of a response, with its length. A small body is encoded once and buffered. A large one is only measured, and
 * encoded again while it is sent, so that it takes no memory beyond the data that it shows, unless the request has
 * reserved memory for it.
 */
public final class ResponseContent {

    /** Writes a body, and the same bytes each time. */
    public interface Encoder {
        void writeTo(OutputStream out) throws IOException;
    }

    private static final int BUFFERED_BYTES_MAX = 64 * 1_024;

    private final Encoder encoder;
    private final long length;

    private ResponseContent(Encoder encoder, long length) {
        this.encoder = encoder;
        this.length = length;
    }

    public static ResponseContent of(byte[] bytes) {
        return new ResponseContent(out -> out.write(bytes), bytes.length);
    }

    public static ResponseContent json(JsonMapper mapper, Object value) {
        return json(mapper, value, 0);
    }

    /** @param reservedBytes the memory that the request has reserved for a buffer that replaces the value */
    public static ResponseContent json(JsonMapper mapper, Object value, long reservedBytes) {
        return encodedBy(out -> mapper.writeValue(out, value), Math.max(BUFFERED_BYTES_MAX, reservedBytes));
    }

    public static ResponseContent encodedBy(Encoder encoder) {
        return encodedBy(encoder, BUFFERED_BYTES_MAX);
    }

    private static ResponseContent encodedBy(Encoder encoder, long bufferedBytesMax) {
        var measured = new Measurement(bufferedBytesMax);
        encode(encoder, measured);
        var chunks = measured.chunks;
        return new ResponseContent(chunks == null ? encoder : out -> write(chunks, out), measured.length);
    }

    private static void write(List<byte[]> chunks, OutputStream out) throws IOException {
        for (var chunk : chunks) {
            out.write(chunk);
        }
    }

    private static void encode(Encoder encoder, OutputStream memory) {
        try {
            encoder.writeTo(memory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public long length() {
        return length;
    }

    public byte[] toBytes() {
        var bytes = new ByteArrayOutputStream(Math.toIntExact(length));
        encode(encoder, bytes);
        return bytes.toByteArray();
    }

    public void writeTo(HttpServletResponse response) throws IOException {
        response.setContentLengthLong(length);
        try {
            encoder.writeTo(StreamUtils.nonClosing(response.getOutputStream()));
        } catch (JacksonIOException e) {
            throw e.getCause();
        }
    }

    /** Counts bytes, and keeps them up to a limit. Unlike a growing array, the chunks have no unused capacity. */
    private static final class Measurement extends OutputStream {

        private final long bufferedBytesMax;
        private @Nullable List<byte[]> chunks = new ArrayList<>();
        private long length;

        private Measurement(long bufferedBytesMax) {
            this.bufferedBytesMax = bufferedBytesMax;
        }

        @Override
        public void write(int octet) {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) {
            length += count;
            if (chunks == null || length > bufferedBytesMax) {
                chunks = null;
            } else {
                chunks.add(Arrays.copyOfRange(bytes, offset, offset + count));
            }
        }
    }
}
