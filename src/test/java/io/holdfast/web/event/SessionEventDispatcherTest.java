package io.holdfast.web.event;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class SessionEventDispatcherTest {

    private static final Duration FOREVER = Duration.ofMinutes(10);

    private final EventFeed feed = new EventFeed();
    private final AtomicInteger mappings = new AtomicInteger();
    private final SessionEventDispatcher dispatcher = new SessionEventDispatcher(feed, event -> {
        mappings.incrementAndGet();
        return ((CopiedEvent) event).form();
    });

    @AfterEach
    void close() {
        feed.close();
    }

    private void append(long index, String session, int count) {
        feed.append(
                index,
                0,
                0,
                Collections.nCopies(
                        count, CopiedEvent.of(ApiEvent.of("lock.lost", "a").with("session", session))));
    }

    private SessionEventDispatcher.Subscription subscribe(String session) {
        return dispatcher.subscribe(session, _ -> true, EventId.START);
    }

    @Test
    void eachEventIsExaminedOnceHoweverManySessionsWait() {
        var idle = Stream.generate(() -> subscribe("idle")).limit(100).toList();
        var waiting = subscribe("waiting");

        append(1, "busy", 500);
        append(2, "waiting", 1);

        assertThat(waiting.await(EventId.START, FOREVER)).isEqualTo(new EventId(1, 499));
        assertThat(mappings).hasValue(501);
        assertThat(idle)
                .allSatisfy(one ->
                        assertThat(one.await(EventId.START, Duration.ZERO)).isEqualTo(feed.last()));
    }

    @Test
    void idleSessionKeepsUpWhileTheFeedWrapsAround() {
        var idle = subscribe("idle");
        for (int index = 1; index <= 3; index++) {
            append(index, "busy", EventFeed.KEPT_MAX / 2);
            Eventually.until(() -> idle.await(EventId.START, Duration.ZERO).equals(feed.last()));
        }
        append(4, "idle", 2);

        assertThat(feed.after(idle.await(EventId.START, FOREVER), 10)).hasSize(2);
    }

    @Test
    void gapIsNotSkippedAndLaterSubscriptionsWork() {
        var before = subscribe("a");
        feed.skipTo(new EventId(5, 0));
        assertThat(before.await(EventId.START, FOREVER)).isEqualTo(EventId.START);

        var after = subscribe("a");
        append(6, "a", 1);
        assertThat(after.await(new EventId(5, 0), FOREVER)).isEqualTo(new EventId(5, 0));
    }

    @Test
    void closingTheFeedEndsAllWaits() {
        var waiting = subscribe("a");
        feed.close();

        assertThat(waiting.await(EventId.START, FOREVER)).isEqualTo(EventId.START);
    }
}
