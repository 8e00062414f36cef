package io.holdfast.web.event;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.GroupEventSource;
import io.holdfast.web.ProblemException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.springframework.stereotype.Component;

/** Follows the events of a data group in the feed of its local replica, or in a {@link FeedCopy}. */
@Component
final class DataGroupEvents implements GroupEventSource {

    private static final int EVENTS_AT_ONCE = 1_000;
    private static final Duration POLL = Duration.ofSeconds(1);

    /** The pause in which the events of a busy group accumulate. */
    private static final Duration BATCH_PAUSE = Duration.ofMillis(5);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    private final EventReader reader;
    private final DataGroups groups;
    private final DataGroupFeeds feeds;

    DataGroupEvents(EventReader reader, DataGroups groups, DataGroupFeeds feeds) {
        this.reader = reader;
        this.groups = groups;
        this.feeds = feeds;
    }

    @Override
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
