package io.holdfast.web.event;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroups;
import io.holdfast.web.ProblemException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.springframework.stereotype.Component;

/** Follows the events of a data group on behalf of this node, whether or not it has a replica. */
@Component
public final class DataGroupEvents {

    private static final int EVENTS_AT_ONCE = 1_000;
    private static final Duration POLL = Duration.ofSeconds(1);

    /** The pause in which the events of a busy group accumulate. */
    private static final Duration BATCH_PAUSE = Duration.ofMillis(5);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    /** Receives events on the thread that follows the group. */
    public interface Listener {

        /** An event of the named resource, with its fields as the API shows them. */
        void event(String name, Map<String, Object> fields);

        /** Events before this call may have been missed. */
        void gap();
    }

    private final EventReader reader;
    private final DataGroups groups;
    private final DataGroupFeeds feeds;

    DataGroupEvents(EventReader reader, DataGroups groups, DataGroupFeeds feeds) {
        this.reader = reader;
        this.groups = groups;
        this.feeds = feeds;
    }

    /**
     * Reports events until the thread is interrupted. While the feed is unavailable, reports gaps periodically.
     *
     * @param typePrefix selects the types of events
     */
    public void follow(int group, String typePrefix, Listener listener) {
        var thread = Thread.currentThread();
        while (!thread.isInterrupted()) {
            try {
                var feed = reader.of(groups.group(group).name(), feeds.open(group));
                var cursor = new GroupEventCursor(feed, event -> event.type().startsWith(typePrefix), null);
                listener.gap();
                while (!thread.isInterrupted() && !cursor.isClosed()) {
                    cursor.next(EVENTS_AT_ONCE, POLL).forEach(event -> listener.event(event.name(), event.fields()));
                    LockSupport.parkNanos(BATCH_PAUSE.toNanos());
                }
            } catch (ClusterException | ProblemException _) {
                listener.gap();
            }
            LockSupport.parkNanos(RETRY_PAUSE.toNanos());
        }
    }
}
