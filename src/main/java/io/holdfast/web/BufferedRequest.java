package io.holdfast.web;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;

/**
 * A mutating HTTP request with its whole body in memory, so that it can be sent again to another node, and hashed: the hash
 * detects an idempotency key that is reused for a different request.
 */
public final class BufferedRequest extends HttpServletRequestWrapper {

    private static final int FINGERPRINT_BYTES = 8;

    /** A hash, and those of its inputs that can change during a request. */
    private record Fingerprint(String more, boolean canonical, long hash) {}

    private final byte[] body;
    private final @Nullable Guard guard;
    private final boolean anywhere;
    private final long startedNanos = System.nanoTime();
    private IdempotencyKey key;
    private @Nullable Supplier<byte[]> canonicalBody;
    private int level = FeatureBound.RELEASED;
    private @Nullable Fingerprint latest;

    public BufferedRequest(HttpServletRequest request, byte[] body, IdempotencyKey key, @Nullable Guard guard) {
        this(request, body, key, guard, false);
    }

    /** @param anywhere whether the node that received the request handles it, whichever node leads */
    public BufferedRequest(
            HttpServletRequest request, byte[] body, IdempotencyKey key, @Nullable Guard guard, boolean anywhere) {
        super(request);
        this.guard = guard;
        this.body = body;
        this.key = key;
        this.anywhere = anywhere;
    }

    public IdempotencyKey key() {
        return key;
    }

    /** Whether this node generated the idempotency key because the client sent none; it may then still be replaced. */
    public boolean hasGeneratedKey() {
        return getHeader(Api.IDEMPOTENCY_KEY) == null;
    }

    public void replaceKey(IdempotencyKey other) {
        if (!hasGeneratedKey()) {
            throw new IllegalStateException("cannot replace the client's idempotency key " + key.key());
        }
        key = other;
    }

    /** Selects the rules for all commands of this request. */
    public void useFeatureLevel(int agreed) {
        level = agreed;
    }

    /** See {@link io.holdfast.core.Request#level}. */
    public int level() {
        return level;
    }

    public boolean isAnsweredAnywhere() {
        return anywhere;
    }

    /** The fencing condition ({@code If-Fence}) that must hold when the request is applied; null if there is none. */
    @Nullable
    public Guard guard() {
        return guard;
    }

    public byte[] body() {
        return body;
    }

    /** Path and query as received, still encoded. */
    public String target() {
        return PathPrefix.target(this);
    }

    /** The node that forwarded this; null if it came from a client. */
    @Nullable
    public String forwardedBy() {
        return getHeader(Api.FORWARDED);
    }

    public Duration age() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    /** Sets the canonical form of the body, so that bodies with the same meaning have the same fingerprint. */
    public void fingerprintBy(Supplier<byte[]> canonical) {
        canonicalBody = canonical;
    }

    /**
     * A hash of the whole request: method, path, query, condition and body. The parts of a request that are submitted in
     * parallel share one computation.
     *
     * @param more other parts of the request that matter, such as headers
     */
    public synchronized long fingerprint(String more) {
        boolean canonical = hasTwoForms();
        if (latest == null || latest.canonical() != canonical || !latest.more().equals(more)) {
            var content = canonical ? Objects.requireNonNull(canonicalBody).get() : body;
            latest = new Fingerprint(more, canonical, fingerprint(more, content));
        }
        return latest.hash();
    }

    /**
     * Whether the body has a canonical form in addition to its raw bytes. Irrelevant under a generated key, because no
     * client retries such a request with different formatting.
     */
    public boolean hasTwoForms() {
        return canonicalBody != null && !key.isMinted();
    }

    /** The fingerprint over the raw bytes of the body, which data of feature level 1 has. */
    public long alternativeFingerprint(String more) {
        return fingerprint(more, body);
    }

    /** A hash of the request with the given content in place of its body. */
    public long fingerprint(String more, byte[] content) {
        var digest = DigestUtils.getSha256Digest();
        digest.update(getMethod().getBytes(StandardCharsets.ISO_8859_1));
        digest.update((byte) '\n');
        digest.update(target().getBytes(StandardCharsets.ISO_8859_1));
        digest.update((byte) '\n');
        if (guard != null) {
            digest.update(guard.toString().getBytes(StandardCharsets.UTF_8));
        }
        digest.update(more.getBytes(StandardCharsets.UTF_8));
        byte[] hash = digest.digest(content);
        long first = 0;
        for (int i = 0; i < FINGERPRINT_BYTES; i++) {
            first = (first << Byte.SIZE) | (hash[i] & 0xff);
        }
        return first;
    }

    @Override
    public ServletInputStream getInputStream() {
        return new BufferedBody(body);
    }

    @Override
    public BufferedReader getReader() {
        return new BufferedReader(new InputStreamReader(getInputStream(), StandardCharsets.UTF_8));
    }

    private static final class BufferedBody extends ServletInputStream {

        private final ByteArrayInputStream rest;

        private BufferedBody(byte[] body) {
            rest = new ByteArrayInputStream(body);
        }

        @Override
        public int read() {
            return rest.read();
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            return rest.read(into, offset, length);
        }

        @Override
        public boolean isFinished() {
            return rest.available() == 0;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setReadListener(ReadListener listener) {
            throw new UnsupportedOperationException("the body is buffered; use blocking reads");
        }
    }
}
