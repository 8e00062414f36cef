package io.holdfast.web.event;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroups;
import io.holdfast.web.event.EventReader.EventsView;
import io.holdfast.web.event.MergedEventCursor.GroupFeed;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Component;

/** Serves all events of one resource, such as a cache, whose parts are spread over several Raft groups. */
@Component
public final class ResourceEvents {

    private static final int EVENTS_AT_ONCE = 100;

    private final EventReader coordination;
    private final DataGroups groups;
    private final DataGroupFeeds dataFeeds;
    private final EventStreams streams;

    ResourceEvents(EventReader coordination, DataGroups groups, DataGroupFeeds dataFeeds, EventStreams streams) {
        this.coordination = coordination;
        this.groups = groups;
        this.dataFeeds = dataFeeds;
        this.streams = streams;
    }

    /**
     * Serves a stream of events if the client asks for one. Otherwise returns the available events, or waits for the
     * first ones.
     *
     * @param kind the kind of resource, with which the types of its events begin, such as cache
     * @param name the exact name of the resource
     * @return null after a stream has ended
     */
    public @Nullable ResponseEntity<EventsView> tell(
            String kind,
            String name,
            @Nullable String since,
            String wait,
            HttpServletRequest request,
            HttpServletResponse response)
            throws IOException {
        // On a node without a vote, this forwards the request to the leader.
        var unused = coordination.feed();
        var feeds = new ArrayList<GroupFeed>();
        feeds.add(new GroupFeed(CoordinationGroup.GROUP, coordination));
        // Each group without a local replica takes a round trip to its leader.
        IntStream.range(0, groups.count())
                .boxed()
                .gather(Gatherers.mapConcurrent(Math.max(1, groups.count()), this::open))
                .forEachOrdered(feeds::add);
        return streams.answer(
                from -> new MergedEventCursor(
                        feeds, form -> form.name().equals(name) && form.type().startsWith(kind + '.'), from),
                since,
                wait,
                EVENTS_AT_ONCE,
                request,
                response);
    }

    private GroupFeed open(int number) {
        var group = groups.group(number).name();
        return new GroupFeed(group, coordination.of(group, dataFeeds.open(number)));
    }
}
