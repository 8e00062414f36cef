package io.holdfast.web.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.cluster.EventFeed;
import io.holdfast.cluster.EventFeed.EventId;
import io.holdfast.cluster.EventFeed.FeedEvent;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NodeMessenger;
import io.holdfast.core.Event;
import io.holdfast.core.Payload;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import io.holdfast.web.ReplicaDataGroups;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests a node without a replica against the {@link FeedSource} of a leader. */
@Timeout(60)
@Randomized
@Concurrent
class DataGroupFeedsTest {

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration SHORT = Duration.ofMillis(50);

    private final ReplicaDataGroups local = new ReplicaDataGroups(1, List.of());
    private final LeaderLink link = new LeaderLink();
    private volatile BooleanSupplier losesRequest = () -> false;
    private DataGroupFeeds feeds = feeds(LONG, LONG);
    private EventFeed leader;

    @BeforeEach
    void placeTheGroupElsewhere() {
        local.group(0).beHere(false);
        electLeaderWith(1, 3);
    }

    @AfterEach
    void stop() {
        feeds.stop();
    }

    @Test
    void newCopyHasAllRetainedEvents() {
        append(leader, 4, EventFeed.KEPT_MAX);

        var copy = feeds.open(0).get();

        assertThat(copy.last()).isEqualTo(leader.last());
        assertThat(copy.floor()).isEqualTo(leader.floor());
        assertThat(retained(copy)).hasSize(EventFeed.KEPT_MAX).isEqualTo(retained(leader));
    }

    static Stream<Named<Long>> seeds() {
        return Seeds.count(1).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lostAndConcurrentRequestsNeitherSkipNorRepeatEvents(long seed) {
        var random = new Random(seed);
        losesRequest = () -> random.nextInt(3) == 0;
        var copy = feeds.open(0).get();

        for (int index = 4; index < 60; index++) {
            append(leader, index, index);
            assertThat(feeds.open(0).get()).isSameAs(copy);
            assertThat(retained(copy)).isEqualTo(retained(leader));
        }
    }

    @Test
    void copyContinuesAtANewLeaderThatWasBehind() {
        var copy = feeds.open(0).get();
        electLeaderWith(1, 2);
        assertThat(feeds.open(0).get().last().index()).isEqualTo(3);

        append(leader, 3, 5);

        Eventually.until(() -> retained(copy).equals(retained(leader)), "the copy does not follow the leader");
    }

    @Test
    void eventsThatANewLeaderLacksAreAGap() {
        var seen = feeds.open(0).get().last();
        electLeaderWith(8, 9);

        var copy = feeds.open(0).get();

        assertThat(copy.after(seen, 1)).isNull();
        assertThat(retained(copy)).isEqualTo(retained(leader));
    }

    @Test
    void unreachableLeaderEndsReadersAndRejectsRequestsUntilItResponds() {
        feeds = feeds(SHORT, LONG);
        var copy = feeds.open(0).get();

        losesRequest = () -> true;

        assertThatThrownBy(() -> feeds.open(0))
                .isInstanceOf(NoLeaderException.class)
                .hasMessageContaining("data-0");
        Eventually.until(copy::isClosed, "readers still wait");
        losesRequest = () -> false;
        assertThat(retained(feeds.open(0).get())).isEqualTo(retained(leader));
    }

    @Test
    void copyWithoutReadersIsDropped() {
        feeds = feeds(LONG, SHORT);
        var copy = feeds.open(0).get();

        Eventually.until(copy::isClosed, "the copy is still updated");

        assertThat(feeds.open(0).get()).isNotSameAs(copy);
    }

    @Test
    void stoppingEndsReaders() {
        var copy = feeds.open(0).get();

        feeds.stop();

        assertThat(copy.isClosed()).isTrue();
        assertThatThrownBy(() -> feeds.open(0)).hasMessageContaining("stopping");
    }

    private DataGroupFeeds feeds(Duration retry, Duration idle) {
        return new DataGroupFeeds(local, link, new FeedCopy.Limits(retry, idle));
    }

    private void electLeaderWith(int firstIndex, int lastIndex) {
        var groups = new ReplicaDataGroups(1, List.of());
        leader = groups.group(0).events();
        leader.skipTo(EventId.endOf(firstIndex - 1));
        append(leader, firstIndex, lastIndex);
        link.receive(new FeedSource(groups, event -> ((CopiedEvent) event).form())::respond);
    }

    /** Each log entry has an internal event between two public ones. */
    private static void append(EventFeed feed, int firstIndex, int lastIndex) {
        for (int index = firstIndex; index <= lastIndex; index++) {
            Event event = CopiedEvent.of(ApiEvent.of("cache.purged", "caché \"" + index)
                    .with("tags", List.of("a\n", "b"))
                    .with("bytes", Long.MAX_VALUE - index));
            feed.append(index, 10L * index, 1_000L * index, List.of(event, CopiedEvent.of(null), event));
        }
    }

    private static List<FeedEvent> retained(EventFeed feed) {
        return feed.after(feed.floor(), EventFeed.KEPT_MAX);
    }

    private final class LeaderLink implements NodeMessenger {

        private volatile UnaryOperator<Payload> source;

        @Override
        public String self() {
            return "e1";
        }

        @Override
        public CompletableFuture<Payload> ask(String node, Payload request, Duration timeout) {
            return losesRequest.getAsBoolean()
                    ? CompletableFuture.failedFuture(new IOException("connection reset"))
                    : CompletableFuture.completedFuture(source.apply(request));
        }

        @Override
        public void receive(UnaryOperator<Payload> answers) {
            source = answers;
        }
    }
}
