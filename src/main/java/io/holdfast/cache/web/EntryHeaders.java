package io.holdfast.cache.web;

import io.holdfast.cache.CacheResult.FillGranted;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.service.EntryReader;
import java.util.Locale;
import java.util.function.BiConsumer;
import org.springframework.http.HttpHeaders;

/**
 * Writes the response headers of an entry: its age (RFC 9111), and how the response was obtained (RFC 9211). Headers
 * are passed on at once, because collecting them first took as long as looking up the entry.
 */
final class EntryHeaders {

    static final String CACHE_STATUS = "Cache-Status";

    private static final String JSON = "application/json";
    private static final long MILLIS_PER_SECOND = 1_000;

    private final String node;
    private final BiConsumer<String, String> to;

    /**
     * @param node as returned by {@link #cacheName}
     * @param to receives each name and value; no name occurs twice
     */
    EntryHeaders(String node, BiConsumer<String, String> to) {
        this.node = node;
        this.to = to;
    }

    static EntryHeaders of(String node, BiConsumer<String, String> to) {
        return new EntryHeaders(cacheName(node), to);
    }

    /** Starts the headers of a read with its fill lease, if it has one. */
    static EntryHeaders of(String node, EntryReader.Read read, BiConsumer<String, String> to) {
        var headers = of(node, to);
        return read.lease() == null ? headers : headers.lease(read.lease());
    }

    /**
     * Converts a node's name for {@code Cache-Status}: a token must begin with a letter (RFC 9651, 3.3.4), so other
     * names are quoted.
     */
    static String cacheName(String node) {
        return Character.isDigit(node.charAt(0)) ? '"' + node + '"' : node;
    }

    /** The headers for the entry's content. */
    EntryHeaders content(String type) {
        to.accept(HttpHeaders.CONTENT_TYPE, type);
        // Browsers must not run content that a client has written as if it came from this site. JSON is only displayed.
        to.accept("X-Content-Type-Options", "nosniff");
        if (!type.equals(JSON)) {
            to.accept("Content-Security-Policy", "sandbox");
        }
        return this;
    }

    /** The headers for an entry or a negative entry. */
    EntryHeaders entry(ReadResult readResult) {
        to.accept(HttpHeaders.ETAG, WriteOptions.etag(readResult.version()));
        to.accept(HttpHeaders.AGE, Long.toString(readResult.ageMillis() / MILLIS_PER_SECOND));
        if (!readResult.tags().isEmpty()) {
            to.accept(WriteOptions.CACHE_TAG, EntryTags.inHeader(readResult.tags()));
        }
        return hit(readResult, readResult.state() == ReadResult.State.NEGATIVE ? "absent" : detail(readResult));
    }

    private static String detail(ReadResult readResult) {
        if (readResult.source() == ReadResult.Source.SUSPECT) {
            return "suspect";
        }
        if (readResult.isStale()) {
            return "stale";
        }
        return readResult.source() == ReadResult.Source.LOCAL ? String.valueOf(readResult.copyState()) : "home";
    }

    private EntryHeaders hit(ReadResult readResult, String detail) {
        var ttl = readResult.remainingMillis() == ReadResult.NEVER_EXPIRES
                ? ""
                : "; ttl=" + Math.floorDiv(readResult.remainingMillis(), MILLIS_PER_SECOND);
        to.accept(CACHE_STATUS, node + "; hit" + ttl + "; detail=" + detail);
        return this;
    }

    EntryHeaders miss(String detail) {
        to.accept(CACHE_STATUS, node + "; fwd=miss" + (detail.isEmpty() ? "" : "; detail=" + detail));
        return this;
    }

    EntryHeaders lease(FillGranted granted) {
        // The lease is only for this client, and can be used once.
        to.accept(HttpHeaders.CACHE_CONTROL, "no-store");
        to.accept(
                WriteOptions.FILL_LEASE,
                String.format(
                        Locale.ROOT,
                        "%s; ttl=%d",
                        WriteOptions.token(granted.lease()),
                        Math.max(1, granted.millis() / MILLIS_PER_SECOND)));
        return this;
    }

    EntryHeaders retryAfter(long millis) {
        to.accept(HttpHeaders.RETRY_AFTER, Long.toString(Math.max(1, Math.ceilDiv(millis, MILLIS_PER_SECOND))));
        return this;
    }
}
