package io.holdfast.web.event;

import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.event.EventReader.Choice;
import io.holdfast.web.event.EventReader.EventView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cursor in the merged event feeds of several Raft groups. Events of one group keep their order; events of different groups
 * have none. Each id contains the position in every group, so the last id is enough to continue.
 */
final class MergedEventCursor implements EventCursor {

    /** The event feed of one group. */
    record GroupFeed(String group, EventReader reader) {}

    private static final String BETWEEN = ".";

    private final List<GroupFeed> feeds;
    private final Choice choice;
    private final List<EventId> positions = new ArrayList<>();

    MergedEventCursor(List<GroupFeed> feeds, Choice choice, @Nullable String since) {
        this.feeds = List.copyOf(feeds);
        this.choice = choice;
        var given = positions(since);
        if (!given.isEmpty() && given.size() != feeds.size()) {
            throw ofAnotherFeed(String.valueOf(since), given);
        }
        for (int i = 0; i < feeds.size(); i++) {
            positions.add(begin(i, given.isEmpty() ? since : given.get(i)));
        }
    }

    private EventId begin(int i, @Nullable String since) {
        try {
            return feeds.get(i).reader().since(since);
        } catch (ProblemException e) {
            if (!e.problem().type().equals(EventReader.COMPACTED)) {
                throw e;
            }
            // The problem names a position in that group only; replace it by one in the merged feed.
            throw unknown(String.valueOf(since));
        }
    }

    /** A cluster that was restored with another number of data groups has ids of another length. */
    private ProblemException ofAnotherFeed(String since, List<String> given) {
        return given.size() > 1 && given.stream().allMatch(part -> EventId.parse(part) != null)
                ? unknown(since)
                : ProblemException.badRequest(
                        "\"since\" must be an event id from this feed or oldest, not " + RequestInput.quoted(since));
    }

    private ProblemException unknown(String since) {
        positions.clear();
        feeds.forEach(feed -> positions.add(feed.reader().feed().last()));
        return new ProblemException(EventReader.unknownEvent(since, last()));
    }

    /** Splits an id into the positions of the groups; empty if there is no id. */
    private static List<String> positions(@Nullable String since) {
        return since == null || since.isEmpty() || since.equals(EventReader.OLDEST)
                ? List.of()
                : List.of(since.split("[.]", -1));
    }

    @Override
    public List<EventView> next(int max, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        var listener = new Semaphore(0);
        feeds.forEach(feed -> feed.reader().feed().addListener(listener));
        try {
            while (true) {
                listener.drainPermits();
                var events = read(max);
                long left = end - System.nanoTime();
                if (!events.isEmpty() || left <= 0 || isClosed()) {
                    return events;
                }
                var unused = listener.tryAcquire(left, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            feeds.forEach(feed -> feed.reader().feed().removeListener(listener));
        }
    }

    /** Reads an equal share from each group, so that a busy group does not crowd out the others. */
    private List<EventView> read(int max) {
        var events = new ArrayList<EventView>();
        for (int i = 0; i < feeds.size(); i++) {
            var page = page(i, Math.max(1, max / feeds.size()));
            for (var event : page.events()) {
                positions.set(i, Objects.requireNonNull(EventId.parse(event.id())));
                events.add(event.in(feeds.get(i).group(), last()));
            }
            positions.set(i, page.last());
        }
        return events;
    }

    private EventReader.Page page(int i, int max) {
        try {
            return feeds.get(i).reader().next(positions.get(i), choice, max, Duration.ZERO);
        } catch (ProblemException _) {
            // The problem names a position in that group only; replace it by one in the merged feed.
            for (int other = 0; other < feeds.size(); other++) {
                var floor = feeds.get(other).reader().feed().floor();
                positions.set(other, floor.compareTo(positions.get(other)) > 0 ? floor : positions.get(other));
            }
            throw new ProblemException(EventReader.compacted(last()));
        }
    }

    @Override
    public String last() {
        return positions.stream().map(EventId::toString).collect(Collectors.joining(BETWEEN));
    }

    @Override
    public boolean isClosed() {
        return feeds.stream().anyMatch(feed -> feed.reader().feed().isClosed());
    }
}
