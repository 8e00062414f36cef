package io.holdfast.web.event;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.web.Caller;
import io.holdfast.web.PollTimeout;
import io.holdfast.web.Problem;
import io.holdfast.web.ProblemException;
import io.holdfast.web.ProblemType;
import io.holdfast.web.event.EventReader.EventView;
import io.holdfast.web.event.EventReader.EventsView;
import io.holdfast.web.ticket.LongPoll;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves server-sent events (WHATWG HTML, 9.2). Each stream occupies the thread of its request until the client disconnects or
 * the node stops.
 */
@Component
public final class EventStreams implements UsageSource {

    static final int STREAMS_MAX = 1_000;

    /** The limit for one principal, so that one client cannot take all streams. */
    static final int STREAMS_EACH_MAX = 200;

    public static final ProblemType EXHAUSTED = new ProblemType("streams-exhausted", 429, "Too many streams are open");

    /** Sent by a client that reconnects: the id of the last event that it received. */
    private static final String LAST_EVENT_ID = "Last-Event-ID";

    /** The type of the event that reports a gap, when the requested events are no longer retained. */
    private static final String GAP = "gap";

    /** Some clients close a connection that was idle for 10 s, and proxies after half a minute. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(5);

    private static final int EVENTS_AT_ONCE = 100;

    private final JsonMapper mapper;
    private final AtomicInteger open = new AtomicInteger();
    private final Map<String, Integer> openByPrincipal = new ConcurrentHashMap<>();

    public EventStreams(JsonMapper mapper, MeterRegistry meters) {
        this.mapper = mapper;
        Gauge.builder("holdfast.http.event.streams", open, Number::doubleValue)
                .description("Event streams that are open on this node")
                .register(meters);
    }

    /**
     * Serves a stream if the client asks for one, and returns null when it has ended. Otherwise returns the available
     * events, or waits for the first ones.
     */
    @Nullable
    ResponseEntity<EventsView> answer(
            EventCursor.Factory cursors,
            @Nullable String since,
            String wait,
            int max,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        if (PollTimeout.wantsStream(request)) {
            var seen = request.getHeader(LAST_EVENT_ID);
            if (seen == null) {
                serve(cursors.after(since), response);
            } else {
                resume(cursors, seen, response);
            }
            return null;
        }
        var timeout = PollTimeout.parse("wait", wait);
        var cursor = cursors.after(since);
        var events = LongPoll.await(timeout, step -> cursor.next(max, step), List::isEmpty);
        return ResponseEntity.ok()
                .contentType(MediaType.APPLICATION_JSON)
                .body(new EventsView(events, cursor.last(), cursor.nowMillis(), null, null));
    }

    /**
     * Serves a request for past events.
     *
     * @throws ProblemException if the request also asks for later events
     */
    static ResponseEntity<EventsView> answerHistory(
            Supplier<EventsView> history, @Nullable String since, String wait, HttpServletRequest request) {
        if (since != null || !PollTimeout.parse("wait", wait).isZero() || PollTimeout.wantsStream(request)) {
            throw ProblemException.badRequest("\"until\" reads past events, so it cannot be combined with \"since\","
                    + " \"wait\" or a stream; to follow the feed, pass the response's \"last\" as \"since\"");
        }
        return ResponseEntity.ok().contentType(MediaType.APPLICATION_JSON).body(history.get());
    }

    /**
     * Serves a client that reconnects. A browser's {@code EventSource} gives up permanently at any status but 200, so
     * a gap is reported as an event, and a node that cannot answer yet ends the stream, which makes the client try
     * again.
     */
    private void resume(EventCursor.Factory cursors, String seen, HttpServletResponse response) throws IOException {
        try {
            serve(cursors.after(seen), response);
        } catch (NoLeaderException _) {
            begin(response);
        } catch (ProblemException e) {
            if (!e.problem().type().equals(EventReader.COMPACTED)) {
                throw e;
            }
            // The client reconnects with this id. On a busy feed, the oldest event would be gone again by then.
            var newest = cursors.after(null).last();
            begin(response);
            write(new EventView(newest, GAP, "", 0, null, Map.of("missedAfter", seen)), response.getOutputStream());
        }
    }

    private static void begin(HttpServletResponse response) throws IOException {
        response.setContentType(MediaType.TEXT_EVENT_STREAM_VALUE + ";charset=UTF-8");
        response.setHeader(HttpHeaders.CACHE_CONTROL, "no-store");
        response.setHeader("X-Accel-Buffering", "no");
        response.getOutputStream().write("retry: 1000\n".getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns when the client has disconnected or the node stops. */
    private void serve(EventCursor eventCursor, HttpServletResponse response) throws IOException {
        var principal = Caller.current().principal();
        enter(principal);
        try {
            // Read once before the response starts, so that events no longer retained are still answered with a
            // problem.
            var first = eventCursor.next(EVENTS_AT_ONCE, Duration.ZERO);
            begin(response);
            stream(eventCursor, first, response.getOutputStream());
        } finally {
            leave(principal);
        }
    }

    private void enter(String principal) {
        int all = open.incrementAndGet();
        int own = openByPrincipal.merge(principal, 1, Integer::sum);
        if (all > STREAMS_MAX) {
            leave(principal);
            throw exhausted(STREAMS_MAX + " streams are open on this node; use another, or a long poll");
        }
        if (!principal.isEmpty() && own > STREAMS_EACH_MAX) {
            leave(principal);
            throw exhausted(principal + " has " + STREAMS_EACH_MAX + " streams open on this node; close some");
        }
    }

    private static ProblemException exhausted(String why) {
        return new ProblemException(Problem.of(EXHAUSTED, why).retryAfterSeconds(1));
    }

    private void leave(String principal) {
        open.decrementAndGet();
        openByPrincipal.computeIfPresent(principal, (_, own) -> own == 1 ? null : own - 1);
    }

    private void stream(EventCursor eventCursor, List<EventView> first, OutputStream out) throws IOException {
        var events = first;

        out.write(position(eventCursor));
        while (true) {
            for (var event : events) {
                write(event, out);
            }
            out.flush();
            if (eventCursor.isClosed()) {
                return;
            }
            try {
                events = eventCursor.next(EVENTS_AT_ONCE, HEARTBEAT);
            } catch (ProblemException _) {
                return; // the client fell too far behind; when it reconnects, it is notified of the gap
            }
            if (events.isEmpty()) {
                // Events that the filter skipped have moved the cursor, so send its position: a client that reconnects
                // continues there.
                out.write(position(eventCursor));
            }
        }
    }

    private static byte[] position(EventCursor eventCursor) {
        return ("id: " + eventCursor.last() + "\n\n").getBytes(StandardCharsets.US_ASCII);
    }

    private void write(EventView event, OutputStream out) throws IOException {
        out.write(("id: " + event.id() + "\nevent: " + event.type() + "\ndata: ").getBytes(StandardCharsets.UTF_8));
        out.write(mapper.writeValueAsBytes(event));
        out.write('\n');
        out.write('\n');
    }

    @Override
    public void reportUsage(UsageReport report) {
        var largest = LimitConsumer.largestPrincipal(openByPrincipal);
        report.add(Limit.EVENT_STREAMS, largest, open.get(), STREAMS_MAX);
        if (!largest.equals(LimitConsumer.NONE)) {
            report.add(Limit.EVENT_STREAMS, largest, openByPrincipal.getOrDefault(largest.name(), 0), STREAMS_EACH_MAX);
        }
    }
}
