package io.holdfast.web.json;

import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StreamUtils;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.databind.json.JsonMapper;

/**
 * The body of a response, with its length. A small body is encoded once and buffered. A large one is only measured, and
 * encoded again while it is sent, so that it takes no memory beyond the data that it shows.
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
        return encodedBy(out -> mapper.writeValue(out, value));
    }

    public static ResponseContent encodedBy(Encoder encoder) {
        var measured = new Measurement();
        encode(encoder, measured);
        var buffer = measured.buffer;
        return new ResponseContent(buffer == null ? encoder : buffer::writeTo, measured.length);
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

    /** Counts bytes, and keeps them as long as they are few. */
    private static final class Measurement extends OutputStream {

        private @Nullable ByteArrayOutputStream buffer = new ByteArrayOutputStream();
        private long length;

        @Override
        public void write(int octet) {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) {
            length += count;
            if (buffer == null || length > BUFFERED_BYTES_MAX) {
                buffer = null;
            } else {
                buffer.write(bytes, offset, count);
            }
        }
    }
}
