package io.holdfast.web;

import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.regex.Pattern;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The long-poll timeout of a request, from the query parameter {@code poll} or {@code wait}. */
public final class PollTimeout {

    /** Why a request may be held. */
    public enum Hold {
        NONE,
        /** It asks for a lock, a permit, a leadership or a cache entry that is being loaded. Most are served at once. */
        ACQUISITION,
        /** It waits for messages or events, as idle clients do all the time. */
        SUBSCRIPTION
    }

    /** A long poll is held no longer than this: by default, HAProxy gives up after 50 s and nginx after 60 s. */
    public static final Duration HELD_MAX = Duration.ofSeconds(45);

    /** The longest {@code wait} of a lock, a semaphore or an election. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    /** How long a request outlasts its {@code wait}, which does not elapse while there is no leader. */
    private static final Duration OUTAGE_MAX = Duration.ofSeconds(30);

    private static final Duration MAX = Duration.ofSeconds(60);

    /**
     * The query parameter with the long-poll timeout of reads and receives. Mutations use a body field of the same name to
     * allow waiting.
     */
    private static final String WAIT = "wait";

    private static final String POLL = "poll";

    private static final Pattern PREFERRED_WAIT = Pattern.compile("(?i)(^|,)\\s*wait\\s*=\\s*\"?0*[1-9]");
    private static final JsonFactory JSON = new JsonFactory();

    private PollTimeout() {}

    /** Reads the parameter of this name. */
    public static Duration parse(String parameter, String text) {
        return Duration.ofMillis(Math.min(Durations.millis(parameter, text, MAX), HELD_MAX.toMillis()));
    }

    /** How long this request may be held; zero unless it asks to wait. */
    public static Duration of(BufferedRequest bufferedRequest) {
        var wait = bufferedRequest.getMethod().equals("GET") ? Duration.ZERO : waitIn(bufferedRequest.body());
        return wait.isZero()
                ? parameter(bufferedRequest, WAIT, Duration.ZERO)
                : parameter(bufferedRequest, POLL, wait.plus(OUTAGE_MAX));
    }

    /** Whether this mutation is held for its whole {@code wait}. */
    public static boolean awaitsGrant(BufferedRequest bufferedRequest) {
        return bufferedRequest.getParameter(POLL) == null
                && !waitIn(bufferedRequest.body()).isZero();
    }

    public static Hold holdOf(HttpServletRequest request) {
        var path = request.getServletPath();
        if (request instanceof BufferedRequest mutation) {
            if (!mutation.getMethod().equals("POST") || of(mutation).isZero()) {
                return Hold.NONE;
            }
            return path.endsWith("/receive") ? Hold.SUBSCRIPTION : Hold.ACQUISITION;
        }
        if (!parameter(request, WAIT, Duration.ZERO).isZero() || wantsStream(request)) {
            return path.contains("/tickets/") ? Hold.ACQUISITION : Hold.SUBSCRIPTION;
        }
        boolean waitsForLoad =
                Collections.list(request.getHeaders("Prefer")).stream().anyMatch(PREFERRED_WAIT.asPredicate());
        return waitsForLoad ? Hold.ACQUISITION : Hold.NONE;
    }

    private static Duration parameter(HttpServletRequest request, String name, Duration otherwise) {
        var text = request.getParameter(name);
        try {
            return text == null ? otherwise : parse(name, text);
        } catch (ProblemException _) {
            return otherwise; // an invalid value is rejected later, when it is used
        }
    }

    private static Duration waitIn(byte[] body) {
        try (var json = JSON.createParser(ObjectReadContext.empty(), body)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return Duration.ZERO;
            }
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                boolean found = json.currentName().equals(WAIT);
                json.nextToken();
                if (found) {
                    return Duration.ofMillis(Durations.millis(WAIT, json.getString(), WAIT_MAX));
                }
                json.skipChildren();
            }
            return Duration.ZERO;
        } catch (JacksonException | ProblemException _) {
            return Duration.ZERO; // an invalid value is rejected later, when it is parsed
        }
    }

    /** Clients generated from the OpenAPI document accept all declared types, with JSON first. */
    public static boolean wantsStream(HttpServletRequest request) {
        var accept = request.getHeader(HttpHeaders.ACCEPT);
        int stream = accept == null ? -1 : accept.indexOf(MediaType.TEXT_EVENT_STREAM_VALUE);
        int json = accept == null ? -1 : accept.indexOf(MediaType.APPLICATION_JSON_VALUE);
        return stream >= 0 && (json < 0 || stream < json);
    }
}
