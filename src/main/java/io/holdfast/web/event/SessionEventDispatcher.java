package io.holdfast.web.event;

import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.concurrent.Timeouts;
import io.holdfast.core.Event;
import io.holdfast.web.event.EventReader.Choice;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads one feed on behalf of all sessions that wait for events, and wakes only those that an event concerns. Every
 * client follows its session, so waking them all would make the cost of a lock grow with the number of clients.
 */
final class SessionEventDispatcher {

    /** How soon the reading thread ends after the last subscription. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(1);

    private static final int EVENTS_AT_ONCE = 256;

    private final EventFeed feed;
    private final Function<Event, @Nullable ApiEvent> mapping;
    private final Map<String, Set<Subscription>> bySession = new HashMap<>();
    private EventId dispatched = EventId.START;
    private boolean isRunning;

    SessionEventDispatcher(EventFeed feed, Function<Event, @Nullable ApiEvent> mapping) {
        this.feed = feed;
        this.mapping = mapping;
    }

    /** One wait for an event. The caller reads the feed to its end between subscribing and waiting. */
    final class Subscription implements AutoCloseable {

        private final String session;
        private final Choice choice;
        private final EventId since;

        /** Events up to this one were dispatched without this subscription. */
        private final EventId start = dispatched;

        /** Completed with the position before the first chosen event. */
        private final CompletableFuture<EventId> skipped = new CompletableFuture<>();

        private Subscription(String session, Choice choice, EventId since) {
            this.session = session;
            this.choice = choice;
            this.since = since;
        }

        /**
         * Waits until there is a chosen event or a gap, the feed is closed, or the timeout expires.
         *
         * @param read the position up to which the caller has read
         * @return the position after which to continue reading
         */
        EventId await(EventId read, Duration timeout) {
            if (read.compareTo(start) < 0) {
                return read; // the feed was reset to an earlier position
            }
            try {
                var unused = Timeouts.await(skipped, timeout.toNanos());
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            synchronized (SessionEventDispatcher.this) {
                var position = skipped.getNow(dispatched);
                return position.compareTo(read) > 0 ? position : read;
            }
        }

        @Override
        public void close() {
            synchronized (SessionEventDispatcher.this) {
                bySession.computeIfPresent(session, (_, all) -> all.remove(this) && all.isEmpty() ? null : all);
            }
        }
    }

    EventFeed feed() {
        return feed;
    }

    /** @param choice selects among the session's events after {@code since} */
    synchronized Subscription subscribe(String session, Choice choice, EventId since) {
        if (!isRunning) {
            isRunning = true;
            dispatched = feed.last();
            Thread.ofVirtual().name("session-events").start(this::run);
        }
        var subscription = new Subscription(session, choice, since);
        bySession.computeIfAbsent(session, _ -> new HashSet<>()).add(subscription);
        return subscription;
    }

    private void run() {
        for (var position = dispatch(); position != null; position = dispatch()) {
            feed.await(position, IDLE_TIMEOUT);
        }
    }

    /** Dispatches the next events, and returns the new position; null if the reading thread has to end. */
    private synchronized @Nullable EventId dispatch() {
        isRunning = false;
        try {
            var events = bySession.isEmpty() || feed.isClosed() ? null : feed.after(dispatched, EVENTS_AT_ONCE);
            if (events == null) {
                return null;
            }
            events.forEach(this::dispatch);
            isRunning = true;
            return dispatched;
        } finally {
            if (!isRunning) {
                bySession.values().forEach(all -> all.forEach(one -> one.skipped.complete(dispatched)));
            }
        }
    }

    private void dispatch(EventFeed.FeedEvent event) {
        var form = mapping.apply(event.event());
        if (form != null) {
            for (var subscription : bySession.getOrDefault(form.session(), Set.of())) {
                if (event.id().compareTo(subscription.since) > 0 && subscription.choice.admits(form)) {
                    subscription.skipped.complete(dispatched);
                }
            }
        }
        dispatched = event.id();
    }
}
