package io.holdfast.web.event;

import io.holdfast.cluster.EventFeed;
import io.holdfast.core.SessionId;
import io.holdfast.web.ProblemException;
import io.holdfast.web.event.EventReader.EventView;
import io.holdfast.web.event.EventReader.EventsView;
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

    /** A node applies a change a moment before its events are in the feed. */
    private static final Duration FEED_LAG = Duration.ofMillis(200);

    /**
     * The events to return in addition to those of the session itself.
     *
     * @param types the comma-separated event types; null for all
     * @param waited whether to omit the outcomes that a client learns of from its own request
     */
    public record Selection(@Nullable String types, boolean waited) {}

    /** A cursor that ends with the session, after its last events. */
    private final class SessionCursor implements EventCursor {

        private final String session;
        private final EventReader.Choice choice;
        private final Supplier<@Nullable ProblemException> end;
        private EventFeed.EventId position;

        SessionCursor(
                String session,
                EventReader.Choice choice,
                Supplier<@Nullable ProblemException> end,
                @Nullable String since) {
            this.session = session;
            this.choice = choice;
            this.end = end;
            this.position = coordination.since(since);
        }

        @Override
        public List<EventView> next(int max, Duration timeout) {
            var ended = end.get();
            var events = await(max, ended == null ? timeout : FEED_LAG);
            if (ended != null && events.isEmpty()) {
                throw ended;
            }
            return events;
        }

        private List<EventView> await(int max, Duration timeout) {
            long startNanos = System.nanoTime();
            try (var subscription = dispatcher().subscribe(session, choice, position)) {
                var events = read(max, Duration.ZERO);
                if (!events.isEmpty()) {
                    return events;
                }
                position = subscription.await(position, timeout);
            }
            return read(max, timeout.minusNanos(System.nanoTime() - startNanos));
        }

        private List<EventView> read(int max, Duration timeout) {
            var page = coordination.next(position, choice, max, timeout);
            position = page.last();
            return page.events();
        }

        @Override
        public String last() {
            return position.toString();
        }

        @Override
        public @Nullable Long nowMillis() {
            return coordination.nowMillis();
        }

        @Override
        public boolean isClosed() {
            return coordination.feed().isClosed();
        }
    }

    private final EventReader coordination;
    private final EventStreams streams;
    private final PolledTickets polled;
    private @Nullable SessionEventDispatcher dispatcher;

    public SessionEvents(EventReader coordination, EventStreams streams, PolledTickets polled) {
        this.polled = polled;
        this.coordination = coordination;
        this.streams = streams;
    }

    /**
     * Serves a stream of events if the client asks for one. Otherwise returns the available events, or waits for the
     * first ones.
     *
     * @param end why there will be no more events, once the session has ended; null while it lives
     * @param until the end of the past events to return instead, even if the session has ended; null for later events
     * @return null after a stream has ended
     */
    public @Nullable ResponseEntity<EventsView> tell(
            SessionId session,
            Selection selection,
            Supplier<@Nullable ProblemException> end,
            @Nullable String since,
            @Nullable String until,
            String wait,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        var id = session.toString();
        var chosen = coordination.types(selection.types());
        EventReader.Choice choice = form -> concerns(form, id, chosen)
                && !(selection.waited() && (isImmediateGrant(form) || polled.includes(form)));
        if (until != null) {
            return EventStreams.answerHistory(
                    () -> coordination.history(until, choice, EVENTS_AT_ONCE), since, wait, request);
        }
        return streams.answer(
                from -> new SessionCursor(id, choice, end, from), since, wait, EVENTS_AT_ONCE, request, response);
    }

    /** A rebuilt replica has a new feed. */
    private synchronized SessionEventDispatcher dispatcher() {
        var feed = coordination.feed();
        if (dispatcher == null || !dispatcher.feed().equals(feed)) {
            dispatcher = new SessionEventDispatcher(feed, coordination::form);
        }
        return dispatcher;
    }

    private static boolean isImmediateGrant(ApiEvent event) {
        return event.type().endsWith(".granted") && !event.fields().containsKey("ticket");
    }

    private static boolean concerns(ApiEvent event, String session, Set<String> types) {
        return event.session().equals(session)
                && (event.isOfSessionItself() || types.isEmpty() || types.contains(event.type()));
    }
}
