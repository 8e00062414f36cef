package io.holdfast.cache.web;

import io.holdfast.cache.CacheLimits;
import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/**
 * The lifetime of an entry according to the request that writes it; null stands for the setting of the cache.
 *
 * <p>Directives that clients send with every request to bypass caches say nothing about the entry, and are ignored:
 * {@code max-age=0} from browsers, and {@code no-cache} with all directives beside it.
 *
 * @param freshMillis 0 if the entry never expires
 */
record EntryLifetime(
        @Nullable Long freshMillis,
        @Nullable Long staleMillis,
        @Nullable Long errorMillis) {

    static final String TTL_DESCRIPTION =
            "How long a new entry is fresh; with 0s, it never expires; defaults to the cache's setting";

    private static final String MAX_AGE = "max-age";
    private static final String S_MAXAGE = "s-maxage";
    private static final String STALE_WHILE_REVALIDATE = "stale-while-revalidate";
    static final String STALE_IF_ERROR = "stale-if-error";
    private static final String MUST_REVALIDATE = "must-revalidate";
    private static final String PROXY_REVALIDATE = "proxy-revalidate";
    private static final String NO_CACHE = "no-cache";
    private static final String NO_STORE = "no-store";
    private static final String PRIVATE = "private";

    private static final Set<String> DIRECTIVES = Set.of(
            MAX_AGE,
            S_MAXAGE,
            STALE_WHILE_REVALIDATE,
            STALE_IF_ERROR,
            MUST_REVALIDATE,
            PROXY_REVALIDATE,
            NO_CACHE,
            NO_STORE,
            PRIVATE,
            // These directives have no effect: access depends on API keys, and values are stored unchanged.
            "public",
            "immutable",
            "no-transform",
            "must-understand",
            // These directives apply to the response, not to the stored entry.
            "max-stale",
            "min-fresh",
            "only-if-cached");

    /** @param ttl the query parameter, which takes precedence over headers */
    static EntryLifetime of(HttpServletRequest request, @Nullable String ttl, InstantSource clock) {
        var said = HeaderDirectives.of(request, HttpHeaders.CACHE_CONTROL);
        boolean getsPastCaches = said.has(NO_CACHE) || isNoCache(request.getHeader(HttpHeaders.PRAGMA));
        check(said, getsPastCaches);
        boolean neverStale = !getsPastCaches && (said.has(MUST_REVALIDATE) || said.has(PROXY_REVALIDATE));
        var stale = neverStale ? Long.valueOf(0) : seconds(said, STALE_WHILE_REVALIDATE);
        var error = neverStale ? Long.valueOf(0) : seconds(said, STALE_IF_ERROR);
        var fresh = ttl == null ? fresh(said, stale != null || error != null) : window("ttl", ttl);
        return new EntryLifetime(fresh == null && !getsPastCaches ? untilExpiry(request, clock) : fresh, stale, error);
    }

    /** Parses a duration such as 5m; null if there is none. */
    static @Nullable Long window(String field, @Nullable String text) {
        return text == null
                ? null
                : (Long) Durations.millis(field, text, Duration.ofMillis(CacheLimits.WINDOW_MILLIS_MAX));
    }

    private static boolean isNoCache(@Nullable String pragma) {
        return pragma != null && pragma.strip().equalsIgnoreCase(NO_CACHE);
    }

    private static void check(HeaderDirectives said, boolean getsPastCaches) {
        for (var name : said.values().keySet()) {
            if (!DIRECTIVES.contains(name)) {
                throw ProblemException.badRequest("Cache-Control: unknown directive " + RequestInput.quoted(name)
                        + "; the lifetime of an entry is set by max-age, s-maxage, stale-while-revalidate and"
                        + " stale-if-error, each with a number of seconds");
            }
        }
        if (!getsPastCaches && said.has(NO_STORE)) {
            throw ProblemException.badRequest("Cache-Control: no-store makes no sense when writing an entry; leave"
                    + " it out, or write max-age=5 if the entry is needed for 5 seconds only");
        }
        if (!getsPastCaches && said.has(PRIVATE)) {
            throw ProblemException.badRequest(
                    "Cache-Control: private is not supported, because all clients that may read the"
                            + " cache may read all its entries; leave it out, and use a cache that only some API keys may read");
        }
    }

    /** @param hasWindow whether the request also sets a stale window, which browsers do not do */
    private static @Nullable Long fresh(HeaderDirectives said, boolean hasWindow) {
        var shared = seconds(said, S_MAXAGE);
        var fresh = shared == null ? seconds(said, MAX_AGE) : shared;
        if (fresh == null || fresh > 0) {
            return fresh;
        }
        // Use the shortest lifetime, because zero stands for an entry that never expires.
        return shared != null || hasWindow ? Long.valueOf(1) : null;
    }

    private static @Nullable Long seconds(HeaderDirectives said, String name) {
        var millis = said.millis(name);
        if (millis != null && millis > CacheLimits.WINDOW_MILLIS_MAX) {
            throw ProblemException.badRequest("Cache-Control: " + name + " must be at most "
                    + CacheLimits.WINDOW_MILLIS_MAX / 1_000
                    + " seconds, a year; for an entry that never expires, use the query ttl=0s");
        }
        return millis;
    }

    /** The time until {@code Expires}, measured from the client's {@code Date} if it sends one. */
    private static @Nullable Long untilExpiry(HttpServletRequest request, InstantSource clock) {
        var text = request.getHeader(HttpHeaders.EXPIRES);
        if (text == null || text.strip().equals("0") || text.strip().equals("-1")) {
            return null;
        }
        long sent = date(request, HttpHeaders.DATE);
        long millis = date(request, HttpHeaders.EXPIRES) - (sent < 0 ? clock.millis() : sent);
        if (millis <= 0) {
            throw ProblemException.badRequest(
                    "Expires is in the past: " + RequestInput.quoted(text) + "; leave it out, or delete the entry");
        }
        return Math.min(millis, CacheLimits.WINDOW_MILLIS_MAX);
    }

    private static long date(HttpServletRequest request, String name) {
        try {
            return request.getDateHeader(name);
        } catch (IllegalArgumentException _) {
            throw ProblemException.badRequest(name + " must be a date such as Tue, 01 Dec 2026 08:00:00 GMT, not "
                    + RequestInput.quoted(String.valueOf(request.getHeader(name))));
        }
    }
}
