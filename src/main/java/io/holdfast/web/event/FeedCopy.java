package io.holdfast.web.event;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.FeedEvent;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Payload;
import io.holdfast.web.event.FeedSource.Batch;
import io.holdfast.web.event.FeedSource.Fetch;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * A copy of the event feed of a data group that has no replica on this node. All readers on the node share it, so the
 * group's leader serves one long poll however many streams are open.
 */
final class FeedCopy {

    private static final Duration LONG_POLL = Duration.ofSeconds(1);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    /** The pause between requests, in which the events of a busy group accumulate. */
    private static final Duration PAUSE = Duration.ofMillis(20);

    private static final Logger LOG = LoggerFactory.getLogger(FeedCopy.class);

    /**
     * @param retry how long failed requests are retried, which should cover a change of leader
     * @param idle how long the copy is kept without a reader, which must exceed the longest wait of a client
     */
    record Limits(Duration retry, Duration idle) {

        static final Limits DEFAULT = new Limits(Duration.ofSeconds(3), Duration.ofMinutes(1));
    }

    private final int number;
    private final DataGroup group;
    private final NodeMessenger messenger;
    private final Limits limits;
    private final EventFeed feed = new EventFeed();
    private volatile long usedNanos = System.nanoTime();

    FeedCopy(int number, DataGroup group, NodeMessenger messenger, Limits limits) {
        this.number = number;
        this.group = group;
        this.messenger = messenger;
        this.limits = limits;
    }

    /** Returns the feed, and restarts the idle timeout. */
    EventFeed use() {
        usedNanos = System.nanoTime();
        return feed;
    }

    /** Updates the copy until it is closed or idle, or no leader responds. */
    void follow() {
        try {
            while (!feed.isClosed()
                    && System.nanoTime() - usedNanos < limits.idle().toNanos()) {
                LockSupport.parkNanos(PAUSE.toNanos());
                catchUp(LONG_POLL);
            }
        } catch (NoLeaderException e) {
            LOG.debug("the event streams of group={} end: {}", group.name(), e.getMessage());
        }
    }

    /** Ends the streams and long polls of all readers. */
    void close() {
        feed.close();
    }

    /**
     * Copies all events that the leader has; may be called concurrently.
     *
     * @param wait how long to wait if there are no new ones
     * @throws NoLeaderException if no leader responds
     */
    void catchUp(Duration wait) {
        var batch = fetch(wait);
        var end = batch.last();
        add(batch);
        while (!batch.items().isEmpty() && feed.last().compareTo(end) < 0) {
            batch = fetch(Duration.ZERO);
            add(batch);
        }
    }

    private void add(Batch batch) {
        feed.merge(
                batch.after(),
                batch.items().stream()
                        .map(item -> new FeedEvent(
                                item.id(),
                                item.millis(),
                                Objects.requireNonNullElse(item.wallMillis(), 0L),
                                item.event()))
                        .toList());
    }

    private Batch fetch(Duration wait) {
        long deadline = System.nanoTime() + wait.plus(limits.retry()).toNanos();
        do {
            var batch = askLeader(wait);
            if (batch != null) {
                return batch;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        } while (System.nanoTime() - deadline < 0 && !Thread.currentThread().isInterrupted());
        throw new NoLeaderException(
                "the events of " + group.name() + " are on other nodes, and no leader of it responds");
    }

    private @Nullable Batch askLeader(Duration wait) {
        var leader = group.leader();
        if (leader == null) {
            return null;
        }
        var request = JsonMapper.shared().writeValueAsBytes(new Fetch(number, feed.last(), wait.toMillis()));
        var timeout = wait.plus(messenger.timeoutFor(leader.node(), RESPONSE_TIMEOUT));
        var response = messenger
                .ask(leader.node(), new Payload(request), timeout)
                .exceptionally(_ -> Payload.NONE)
                .join();
        return response.isEmpty() ? null : JsonMapper.shared().readValue(response.bytes(), Batch.class);
    }
}
