package io.holdfast.web.event;

import io.holdfast.core.SessionId;
import io.holdfast.web.ProblemException;
import io.holdfast.web.event.EventReader.EventView;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/** Serves the events that concern one session: its end, and what happens to its locks and everything else it owns. */
@Component
public final class SessionEvents {

    private static final int EVENTS_AT_ONCE = 100;
    private static final String OF_SESSIONS = "session.";

    /** A node applies a change a moment before its events are in the feed. */
    private static final Duration FEED_LAG = Duration.ofMillis(200);

    /**
     * The events to return in addition to those of the session itself.
     *
     * @param types the comma-separated event types; null for all
     * @param waited whether to omit grants without a wait, which their client learns of from its own request
     */
    public record Selection(@Nullable String types, boolean waited) {}

    /** A cursor that ends with the session, after its last events. */
    private record EndingCursor(EventCursor events, Supplier<@Nullable ProblemException> end) implements EventCursor {

        @Override
        public List<EventView> next(int max, Duration timeout) {
            var ended = end.get();
            if (ended == null) {
                return events.next(max, timeout);
            }
            var rest = events.next(max, FEED_LAG);
            if (rest.isEmpty()) {
                throw ended;
            }
            return rest;
        }

        @Override
        public String last() {
            return events.last();
        }

        @Override
        public @Nullable Long nowMillis() {
            return events.nowMillis();
        }

        @Override
        public boolean isClosed() {
            return events.isClosed();
        }
    }

    private final EventReader coordination;
    private final EventStreams streams;

    public SessionEvents(EventReader coordination, EventStreams streams) {
        this.coordination = coordination;
        this.streams = streams;
    }

    /**
     * Serves a stream of events if the client asks for one. Otherwise returns the available events, or waits for the
     * first ones.
     *
     * @param end why there will be no more events, once the session has ended; null while it lives
     * @return null after a stream has ended
     */
    public @Nullable ResponseEntity<Object> tell(
            SessionId session,
            Selection selection,
            Supplier<@Nullable ProblemException> end,
            @Nullable String since,
            String wait,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        var id = session.toString();
        var chosen = coordination.types(selection.types());
        EventReader.Choice choice =
                form -> concerns(form, id, chosen) && !(selection.waited() && isImmediateGrant(form));
        return streams.answer(
                from -> new EndingCursor(new GroupEventCursor(coordination, choice, from), end),
                since,
                wait,
                EVENTS_AT_ONCE,
                request,
                response);
    }

    private static boolean isImmediateGrant(ApiEvent event) {
        return event.type().endsWith(".granted") && !event.fields().containsKey("ticket");
    }

    private static boolean concerns(ApiEvent event, String session, Set<String> types) {
        return (event.type().startsWith(OF_SESSIONS) && event.name().equals(session))
                || (session.equals(event.fields().get("session")) && (types.isEmpty() || types.contains(event.type())));
    }
}
