package io.holdfast.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.cluster.EventFeed.FeedEvent;
import io.holdfast.core.Event;
import io.holdfast.core.SessionId;
import io.holdfast.core.Topic;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class EventFeedTest {

    private record Happened(int what) implements Event {

        private record Nothing() implements Topic {}

        @Override
        public Topic topic() {
            return new Nothing();
        }

        @Override
        public SessionId session() {
            return new SessionId(0, 0);
        }
    }

    private final EventFeed feed = new EventFeed();

    @Test
    void anEventIdConsistsOfLogIndexAndOffset() {
        feed.append(7, 100, 1000, events(1, 2));
        feed.append(8, 100, 1000, List.of());
        feed.append(9, 250, 2500, events(3));

        assertThat(feed.after(EventId.START, 10))
                .containsExactly(
                        new FeedEvent(new EventId(7, 0), 100, 1000, new Happened(1)),
                        new FeedEvent(new EventId(7, 1), 100, 1000, new Happened(2)),
                        new FeedEvent(new EventId(9, 0), 250, 2500, new Happened(3)));
        assertThat(feed.last()).isEqualTo(new EventId(9, 0));
    }

    @Test
    void aReaderContinuesAfterItsLastEvent() {
        feed.append(7, 0, 0, events(1, 2, 3));

        assertThat(feed.after(new EventId(7, 0), 1))
                .extracting(FeedEvent::event)
                .containsExactly(new Happened(2));
        assertThat(feed.after(new EventId(7, 2), 10)).isEmpty();
        assertThat(feed.after(new EventId(900, 0), 10)).isEmpty();
    }

    @Test
    void theOldestEventsAreDroppedAndALaggingReaderDetectsTheGap() {
        IntStream.range(0, EventFeed.KEPT_MAX).forEach(i -> feed.append(i, 0, 0, events(i)));
        assertThat(feed.after(EventId.START, 1)).hasSize(1);

        feed.append(EventFeed.KEPT_MAX, 0, 0, events(0));

        assertThat(feed.after(EventId.START, 1)).isNull();
        assertThat(feed.floor()).isEqualTo(new EventId(0, 0));
        assertThat(feed.after(feed.floor(), EventFeed.KEPT_MAX + 1)).hasSize(EventFeed.KEPT_MAX);
        assertThat(feed.after(new EventId(EventFeed.KEPT_MAX - 1, 0), 5)).hasSize(1);
    }

    @Test
    void eventsBeforeAnInstalledSnapshotAreMissing() {
        feed.append(5, 0, 0, events(1));
        feed.skipTo(EventFeed.EventId.endOf(40));

        assertThat(feed.after(new EventId(5, 0), 1)).isNull();
        assertThat(feed.after(feed.floor(), 1)).isEmpty();
        feed.append(41, 0, 0, events(2));
        assertThat(feed.after(feed.floor(), 2)).hasSize(1);
    }

    @Test
    void anEventWakesWaitingReaders() throws Exception {
        var woken = CompletableFuture.runAsync(() -> feed.await(feed.last(), Duration.ofMinutes(1)));

        while (!woken.isDone()) {
            feed.append(feed.last().index() + 1, 0, 0, events(1));
            Thread.sleep(1);
        }
        assertThat(feed.after(EventId.START, 1)).hasSize(1);
    }

    /** A caller that waits again for the remaining time would spin if this returned early. */
    @Test
    void waitingEndsAtTheTimeout() {
        var timeout = Duration.ofMillis(20).minusNanos(1_000);

        for (int i = 0; i < 10; i++) {
            long start = System.nanoTime();
            feed.await(feed.last(), timeout);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(timeout);
        }

        assertThat(feed.last()).isEqualTo(EventId.START);
    }

    @Test
    void waitingEndsWhenTheNodeStops() throws Exception {
        var woken = CompletableFuture.runAsync(() -> feed.await(feed.last(), Duration.ofMinutes(1)));
        feed.close();

        woken.get(20, TimeUnit.SECONDS);
        assertThat(feed.isClosed()).isTrue();
    }

    @Test
    void anEventIdIsParsedFromItsText() {
        assertThat(EventId.parse("12-3")).isEqualTo(new EventId(12, 3));
        assertThat(EventId.parse(EventId.START.toString())).isEqualTo(EventId.START);
        assertThat(EventId.parse("12")).isNull();
        assertThat(EventId.parse("-")).isNull();
        assertThat(EventId.parse("a-b")).isNull();
        assertThat(EventId.parse("1-99999999999")).isNull();
    }

    private static List<Event> events(int... what) {
        return IntStream.of(what).<Event>mapToObj(Happened::new).toList();
    }
}
