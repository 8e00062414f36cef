package io.holdfast.web.event;

import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeMessenger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Provides the event feed of each data group: that of the local replica, or else a {@link FeedCopy}. */
final class DataGroupFeeds {

    private final DataGroups groups;
    private final NodeMessenger messenger;
    private final FeedCopy.Limits limits;
    private final Map<Integer, FeedCopy> copies = new HashMap<>();
    private boolean stopping;

    DataGroupFeeds(DataGroups groups, NodeMessenger messenger, FeedCopy.Limits limits) {
        this.groups = groups;
        this.messenger = messenger;
        this.limits = limits;
    }

    /**
     * Opens the feed for one request. The supplier always returns the same feed; calling it keeps a copy from expiring.
     *
     * @throws NoLeaderException if the group is elsewhere, and its events cannot be copied
     */
    Supplier<EventFeed> open(int number) {
        var group = groups.group(number);
        var local = group.events();
        if (local != null) {
            return () -> local;
        }
        var copy = copyOf(number);
        // Otherwise, an id that the client got from another node could be taken for one of an earlier cluster.
        copy.catchUp(Duration.ZERO);
        return copy::use;
    }

    private synchronized FeedCopy copyOf(int number) {
        if (stopping) {
            throw new NoLeaderException("this node is stopping");
        }
        return copies.computeIfAbsent(number, _ -> {
            var copy = new FeedCopy(number, groups.group(number), messenger, limits);
            Thread.ofVirtual().name("feed-copy").start(() -> follow(number, copy));
            return copy;
        });
    }

    private void follow(int number, FeedCopy copy) {
        try {
            copy.follow();
        } finally {
            synchronized (this) {
                copies.remove(number);
            }
            copy.close();
        }
    }

    /** Ends the requests that wait on copies, so that they do not delay the shutdown. */
    synchronized void stop() {
        stopping = true;
        copies.values().forEach(FeedCopy::close);
    }
}
