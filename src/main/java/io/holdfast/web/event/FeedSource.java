package io.holdfast.web.event;

import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.core.Event;
import io.holdfast.core.Payload;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Serves the events of this node's replicas to the {@link FeedCopy} of another node. Messages are JSON. */
final class FeedSource {

    /** A batch ends with the event that exceeds this size. */
    private static final int BATCH_CHARS_MAX = 256 << 10;

    /** @param waitMillis how long to wait if there is no later event */
    record Fetch(int group, EventId after, long waitMillis) {}

    /**
     * Consecutive events of a feed.
     *
     * @param after the position before the first one; later than requested if events are no longer retained
     * @param last the end of the feed, which may be beyond this batch
     */
    record Batch(EventId after, List<Item> items, EventId last) {}

    /** @param wallMillis null if the sender is below feature level 11 */
    record Item(EventId id, long millis, @Nullable Long wallMillis, CopiedEvent event) {}

    private final DataGroups groups;
    private final Function<Event, @Nullable ApiEvent> mapping;

    FeedSource(DataGroups groups, Function<Event, @Nullable ApiEvent> mapping) {
        this.groups = groups;
        this.mapping = mapping;
    }

    /** Responds to a {@link Fetch} with a {@link Batch}, or with nothing if this node does not serve the group. */
    Payload respond(Payload request) {
        var fetch = JsonMapper.shared().readValue(request.bytes(), Fetch.class);
        var feed = groups.group(fetch.group()).events();
        if (feed == null || feed.isClosed()) {
            return Payload.NONE;
        }
        feed.await(fetch.after(), Duration.ofMillis(fetch.waitMillis()));
        return new Payload(JsonMapper.shared().writeValueAsBytes(read(feed, fetch.after())));
    }

    private Batch read(EventFeed feed, EventId requested) {
        var after = requested;
        var events = feed.after(after, EventFeed.KEPT_MAX);
        while (events == null) {
            after = feed.floor();
            events = feed.after(after, EventFeed.KEPT_MAX);
        }
        var items = new ArrayList<Item>();
        int chars = 0;
        for (var event : events) {
            var copied = CopiedEvent.of(mapping.apply(event.event()));
            items.add(new Item(event.id(), event.millis(), event.wallMillis(), copied));
            chars += copied.json().length();
            if (chars > BATCH_CHARS_MAX) {
                break;
            }
        }
        return new Batch(
                after, items, events.isEmpty() ? after : events.getLast().id());
    }
}
