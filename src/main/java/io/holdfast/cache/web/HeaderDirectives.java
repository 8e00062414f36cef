package io.holdfast.cache.web;

import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parsed header with directives, such as {@code Cache-Control: max-age=60, no-cache}. */
record HeaderDirectives(String header, Map<String, String> values) {

    private static final long MILLIS_PER_SECOND = 1_000;
    private static final long SECONDS_MAX = Long.MAX_VALUE / MILLIS_PER_SECOND;
    private static final Pattern SECONDS = Pattern.compile("[0-9]+");
    private static final int TOO_LONG = 19;

    static HeaderDirectives of(HttpServletRequest request, String header) {
        var values = new TreeMap<String, String>();
        for (var line : Collections.list(request.getHeaders(header))) {
            for (var member : line.split(",")) {
                int parameters = member.indexOf(';');
                var part = parameters < 0 ? member : member.substring(0, parameters);
                int equal = part.indexOf('=');
                var name = (equal < 0 ? part : part.substring(0, equal)).strip().toLowerCase(Locale.ROOT);
                if (!name.isEmpty()) {
                    // Repetitions are ignored (RFC 7240, 2; RFC 9111, 4.2.1).
                    values.putIfAbsent(
                            name,
                            equal < 0 ? "" : part.substring(equal + 1).strip().replace("\"", ""));
                }
            }
        }
        return new HeaderDirectives(header, values);
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    /** The value of a directive in seconds, converted to milliseconds; null if it is missing. */
    @Nullable
    Long millis(String name) {
        var value = values.get(name);
        if (value == null) {
            return null;
        }
        if (!SECONDS.matcher(value).matches()) {
            throw ProblemException.badRequest(header + ": " + name + " must be a number of seconds, such as " + name
                    + "=60, not " + RequestInput.quoted(value));
        }
        // Values that are too large count as the largest one (RFC 9111, 1.2.2).
        long seconds = value.length() >= TOO_LONG ? SECONDS_MAX : Long.parseLong(value);
        return Math.min(seconds, SECONDS_MAX) * MILLIS_PER_SECOND;
    }

    /**
     * Like {@link #millis(String)}, with defaults.
     *
     * @param without the result if the directive has no value
     * @param otherwise the result if the directive is missing
     */
    long millis(String name, long without, long otherwise) {
        if (!has(name)) {
            return otherwise;
        }
        var millis = values.getOrDefault(name, "").isEmpty() ? null : millis(name);
        return millis == null ? without : millis;
    }
}
