package io.holdfast.web.routing;

import io.holdfast.web.Durations;
import io.holdfast.web.ProblemException;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The long-poll timeout of a request, from the query parameter {@code poll} or {@code wait}. */
public final class PollTimeout {

    /** Requests are held no longer than this: by default, HAProxy gives up after 50 s and nginx after 60 s. */
    public static final Duration HELD_MAX = Duration.ofSeconds(45);

    private static final Duration DEFAULT = Duration.ofSeconds(30);
    private static final Duration MAX = Duration.ofSeconds(60);

    /**
     * The query parameter with the long-poll timeout of reads. Mutations use a body field of the same name to allow
     * waiting.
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
    static Duration of(BufferedRequest bufferedRequest) {
        if (bufferedRequest.getMethod().equals("GET")) {
            return parameter(bufferedRequest, WAIT, Duration.ZERO);
        }
        return waits(bufferedRequest.body()) ? parameter(bufferedRequest, POLL, DEFAULT) : Duration.ZERO;
    }

    /** Whether the request is a long poll, a stream, or a read that waits for another client to load a cache entry. */
    static boolean mayBeHeld(HttpServletRequest request) {
        if (request instanceof BufferedRequest mutation) {
            return mutation.getMethod().equals("POST") && !of(mutation).isZero();
        }
        return !parameter(request, WAIT, Duration.ZERO).isZero()
                || StreamRelay.wantsStream(request)
                || Collections.list(request.getHeaders("Prefer")).stream().anyMatch(PREFERRED_WAIT.asPredicate());
    }

    private static Duration parameter(HttpServletRequest request, String name, Duration otherwise) {
        var text = request.getParameter(name);
        try {
            return text == null ? otherwise : parse(name, text);
        } catch (ProblemException _) {
            return otherwise; // an invalid value is rejected later, when it is used
        }
    }

    private static boolean waits(byte[] body) {
        try (var json = JSON.createParser(ObjectReadContext.empty(), body)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return false;
            }
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                boolean found = json.currentName().equals(WAIT);
                json.nextToken();
                if (found) {
                    return !isZero(json.getString());
                }
                json.skipChildren();
            }
            return false;
        } catch (JacksonException _) {
            return false; // an invalid value is rejected later, when it is parsed
        }
    }

    private static boolean isZero(String wait) {
        return wait.chars().noneMatch(digit -> digit >= '1' && digit <= '9');
    }
}
