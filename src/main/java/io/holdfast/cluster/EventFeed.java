package io.holdfast.cluster;

import io.holdfast.core.Event;
import io.holdfast.core.Limit;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The latest events of one Raft group in the order in which they were applied, in a ring buffer in memory. An event has
 * the same id on all nodes, so a reader can continue at another node. After a restart, the feed holds the events of the
 * log entries that the node applies again.
 */
public final class EventFeed implements UsageSource {

    /** The capacity of the ring buffer. */
    public static final int KEPT_MAX = 10_000;

    /**
     * The id of an event.
     *
     * @param index the index of the log entry that caused the event
     * @param place the event's position among the events of that entry, from 0
     */
    public record EventId(long index, int place) implements Comparable<EventId> {

        /** The position before all events. */
        public static final EventId START = new EventId(-1, 0);

        /** The position after all events that the log entry at this index may have. */
        public static EventId endOf(long index) {
            return new EventId(index, Integer.MAX_VALUE);
        }

        /** Parses the form that {@link #toString} writes; null if the text is malformed. */
        public static @Nullable EventId parse(String text) {
            int dash = text.lastIndexOf('-');
            try {
                return dash < 1
                        ? null
                        : new EventId(
                                Long.parseLong(text, 0, dash, 10), Integer.parseInt(text, dash + 1, text.length(), 10));
            } catch (NumberFormatException _) {
                return null;
            }
        }

        @Override
        public int compareTo(EventId other) {
            int byIndex = Long.compare(index, other.index);
            return byIndex != 0 ? byIndex : Integer.compare(place, other.place);
        }

        @Override
        public String toString() {
            return index + "-" + place;
        }
    }

    /**
     * An event with its id and time.
     *
     * @param millis cluster time
     * @param wallMillis the wall-clock time of its log entry, since the Unix epoch; 0 if the entry has none
     */
    public record FeedEvent(EventId id, long millis, long wallMillis, Event event) {}

    /**
     * Consecutive events, oldest first.
     *
     * @param floor the position before the first of them
     */
    public record Window(EventId floor, List<FeedEvent> events) {}

    /** A ring buffer: the n-th event appended is at n modulo its length. */
    private final @Nullable FeedEvent[] ring = new FeedEvent[KEPT_MAX];

    private long first;
    private long next;
    /** Events up to this one are no longer in the buffer. */
    private EventId floor = EventId.START;

    private EventId last = EventId.START;
    private final List<Semaphore> listeners = new ArrayList<>();
    private int waiting;
    private boolean closed;

    /** Adds the events of one log entry. */
    public synchronized void append(long index, long millis, long wallMillis, List<Event> events) {
        if (events.isEmpty()) {
            return;
        }
        for (int place = 0; place < events.size(); place++) {
            add(new FeedEvent(new EventId(index, place), millis, wallMillis, events.get(place)));
        }
        wakeReaders();
    }

    /**
     * Adds consecutive events from another node's feed of the same group, except those that this feed already has.
     *
     * @param after the position before the first of them; if this feed ends earlier, it {@linkplain #skipTo skips} there
     */
    public synchronized void merge(EventId after, List<FeedEvent> events) {
        if (after.compareTo(last) > 0) {
            skipTo(after);
        }
        var unseen =
                events.stream().filter(event -> event.id().compareTo(last) > 0).toList();
        if (!unseen.isEmpty()) {
            unseen.forEach(this::add);
            wakeReaders();
        }
    }

    private void add(FeedEvent event) {
        if (next - first == KEPT_MAX) {
            floor = at(first++).id();
        }
        last = event.id();
        ring[(int) (next++ % KEPT_MAX)] = event;
    }

    /**
     * Empties the feed, because a snapshot was installed that includes entries whose events this node has not seen.
     *
     * @param latest the last event of those entries; a reader that has seen it has missed nothing
     */
    public synchronized void skipTo(EventId latest) {
        first = next;
        floor = latest;
        last = floor;
        wakeReaders();
    }

    /** The id of the latest event, even if it is no longer in the buffer. */
    public synchronized EventId last() {
        return last;
    }

    /** Events up to this one are no longer in the buffer. A reader that has seen it, or a later one, can continue. */
    public synchronized EventId floor() {
        return floor;
    }

    /** The first events after this one, oldest first; null if some of them are no longer in the buffer. */
    public synchronized @Nullable List<FeedEvent> after(EventId since, int max) {
        if (since.compareTo(floor) < 0) {
            return null;
        }
        long from = firstAfter(since);
        var found = new ArrayList<FeedEvent>((int) Math.min(max, next - from));
        for (long n = from; n < next && found.size() < max; n++) {
            found.add(at(n));
        }
        return found;
    }

    /** The last events up to and including this one, as far as they are in the buffer. */
    public synchronized Window upTo(EventId until, int max) {
        long end = firstAfter(until);
        long from = Math.max(first, end - max);
        return new Window(
                from == first ? floor : at(from - 1).id(),
                LongStream.range(from, end).mapToObj(this::at).toList());
    }

    /** A binary search: events are ordered by id. */
    private long firstAfter(EventId since) {
        long low = first;
        long high = next;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (at(middle).id().compareTo(since) <= 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private FeedEvent at(long n) {
        return Objects.requireNonNull(ring[(int) (n % KEPT_MAX)]);
    }

    /** Returns when there is an event after this one, when the timeout has passed, or when the node stops. */
    public synchronized void await(EventId since, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        waiting++;
        try {
            while (!closed && last.compareTo(since) <= 0) {
                long left = end - System.nanoTime();
                if (left <= 0) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting--;
        }
    }

    /**
     * Releases this semaphore at every new event until the listener is removed. For readers that follow several feeds
     * at once.
     */
    public synchronized void addListener(Semaphore listener) {
        listeners.add(listener);
    }

    public synchronized void removeListener(Semaphore listener) {
        listeners.remove(listener);
    }

    private void wakeReaders() {
        if (waiting > 0) {
            notifyAll();
        }
        listeners.forEach(Semaphore::release);
    }

    /** Wakes all waiting threads, because the feed gets no further events. */
    public synchronized void close() {
        closed = true;
        wakeReaders();
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void reportUsage(UsageReport report) {
        report.add(Limit.EVENTS, next - first, KEPT_MAX);
    }
}
