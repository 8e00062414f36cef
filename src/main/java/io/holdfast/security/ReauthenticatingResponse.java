package io.holdfast.security;

import io.holdfast.web.Api;
import io.holdfast.web.CheckedHeaders;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.EOFException;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;

/**
 * Verifies the credentials of a long request again before its response begins, and before each part of an event stream.
 * Once they are invalid, the client appears disconnected to the operation, which therefore hands out no message or
 * grant. Used only by the thread of the request.
 */
final class ReauthenticatingResponse extends HttpServletResponseWrapper {

    /** With the half second for which API keys are cached, a revocation takes effect within a second. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Runnable authentication;
    private final boolean isRead;
    private long verifiedNanos = System.nanoTime();
    private boolean hasBegun;
    private @Nullable ProblemException refusal;

    /** @param authentication throws a {@link ProblemException} unless the credentials are valid */
    ReauthenticatingResponse(HttpServletRequest request, HttpServletResponse response, Runnable authentication) {
        super(response);
        this.authentication = authentication;
        isRead = CheckedHeaders.isRead(request.getMethod());
    }

    boolean isAuthenticated() {
        if (refusal == null && System.nanoTime() - verifiedNanos >= INTERVAL_NANOS) {
            try {
                authentication.run();
            } catch (ProblemException e) {
                // A 503 would wrongly assure the client that its change was not applied.
                refusal = isRead || e.problem().type().equals(ProblemType.UNAUTHENTICATED) ? e : null;
            }
            verifiedNanos = System.nanoTime();
        }
        return refusal == null;
    }

    private void requireAuthenticated() throws EOFException {
        if (!isAuthenticated()) {
            throw new EOFException("the credentials of the request are no longer valid");
        }
    }

    private void begin() throws EOFException {
        if (!hasBegun) {
            requireAuthenticated();
            hasBegun = true;
        }
    }

    @Override
    public void flushBuffer() throws IOException {
        begin();
        super.flushBuffer();
    }

    @Override
    public ServletOutputStream getOutputStream() throws IOException {
        begin();
        var type = getContentType();
        return type != null && type.startsWith(MediaType.TEXT_EVENT_STREAM_VALUE)
                ? new EventOutput(super.getOutputStream())
                : super.getOutputStream();
    }

    /** Discards the status and headers, and throws the refusal, if the credentials have ended before the response began. */
    void finish() {
        if (!hasBegun && !isAuthenticated() && !isCommitted()) {
            var node = getHeader(Api.NODE);
            reset();
            setHeader(Api.NODE, node);
            throw Objects.requireNonNull(refusal);
        }
    }

    private final class EventOutput extends ServletOutputStream {

        private final ServletOutputStream out;

        private EventOutput(ServletOutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            requireAuthenticated();
            out.write(value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            requireAuthenticated();
            out.write(bytes, offset, length);
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }

        @Override
        public boolean isReady() {
            return out.isReady();
        }

        @Override
        public void setWriteListener(WriteListener listener) {
            out.setWriteListener(listener);
        }
    }
}
