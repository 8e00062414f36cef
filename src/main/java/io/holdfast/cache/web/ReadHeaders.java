package io.holdfast.cache.web;

import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.service.ReadOptions;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.routing.DisconnectDetection;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;

/** Parses the {@code Cache-Control} and {@code Prefer} headers of a read. */
final class ReadHeaders {

    static final String PREFER = "Prefer";
    static final String REFRESH_AHEAD = "refresh-ahead";

    private static final Duration WAIT_MAX = PollTimeout.HELD_MAX;
    private static final Duration ALWAYS = Duration.ofDays(36_500);
    private static final double REFRESH_AHEAD_DEFAULT = 0.8;
    private static final Pattern SECONDS = Pattern.compile("[0-9]+");
    private static final int SECONDS_LENGTH_MAX = 9;

    /** The options of a request that has neither header. */
    private static final ReadOptions PLAIN =
            new ReadOptions(ReadConsistency.LINEARIZABLE, false, Duration.ZERO, 1, () -> true);

    private ReadHeaders() {}

    static ReadOptions parse(HttpServletRequest request) {
        if (request.getHeader(HttpHeaders.CACHE_CONTROL) == null && request.getHeader(PREFER) == null) {
            return PLAIN;
        }
        var control = HeaderDirectives.of(request, HttpHeaders.CACHE_CONTROL);
        var prefer = HeaderDirectives.of(request, PREFER);
        var maxAge = control.millis("max-age");
        var readConsistency = new ReadConsistency(
                control.has("no-cache") || (maxAge != null && maxAge == 0),
                control.has("only-if-cached"),
                bounded(control.millis("max-stale", ALWAYS.toMillis(), 0)),
                bounded(control.millis(EntryLifetime.STALE_IF_ERROR, ALWAYS.toMillis(), 0)));
        var timeout = waitOf(prefer.values().get("wait"));
        var ahead = ahead(prefer.values().get(REFRESH_AHEAD));
        return new ReadOptions(
                readConsistency,
                timeout != null || ahead != null,
                timeout == null ? Duration.ZERO : timeout,
                ahead == null ? 1 : ahead,
                () -> DisconnectDetection.isClientThere(request));
    }

    private static Duration bounded(long millis) {
        return Duration.ofMillis(Math.min(millis, ALWAYS.toMillis()));
    }

    /**
     * The wait in seconds, limited to the maximum; null if it is missing or invalid, because unknown preferences are
     * ignored (RFC 7240, 2).
     */
    private static @Nullable Duration waitOf(@Nullable String seconds) {
        if (seconds == null || !SECONDS.matcher(seconds).matches()) {
            return null;
        }
        return seconds.length() > SECONDS_LENGTH_MAX || Integer.parseInt(seconds) > WAIT_MAX.toSeconds()
                ? WAIT_MAX
                : Duration.ofSeconds(Integer.parseInt(seconds));
    }

    private static @Nullable Double ahead(@Nullable String value) {
        if (value == null || value.isEmpty()) {
            return value == null ? null : (Double) REFRESH_AHEAD_DEFAULT;
        }
        try {
            double ahead = Double.parseDouble(value);
            return ahead > 0 && ahead <= 1 ? (Double) ahead : null;
        } catch (NumberFormatException _) {
            return null;
        }
    }
}
