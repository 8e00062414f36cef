package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.access.CoherenceInspector.RefreshCounts;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.core.Request;
import io.holdfast.testing.Eventually;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LocalCopiesTest {

    private static final CacheKey A = new CacheKey(new CacheName("things"), "a");
    private static final long TERM = 3;
    private static final long LEASE = 7;

    /** A home that answers when the test tells it to. */
    private static final class OneHome implements HomeClient {
        private final AtomicInteger asked = new AtomicInteger();
        private final AtomicReference<CompletableFuture<CoherenceMessage.ReadReply>> answer = new AtomicReference<>();

        @Override
        public CoherenceMessage.ReadReply ask(CacheKey key, long incarnation, long deadlineNanos) {
            var waiting = Objects.requireNonNull(answer.get());
            asked.incrementAndGet();
            return waiting.join();
        }

        @Override
        public HomeClient.Changed change(Request request, long incarnation, List<InvalidationScope.Dropped> dropped) {
            throw new UnsupportedOperationException();
        }

        void answers(long version) {
            answer.set(CompletableFuture.completedFuture(shown(version)));
        }
    }

    private final RefreshMeters refreshMeters = new RefreshMeters(new SimpleMeterRegistry());
    private final OneHome home = new OneHome();
    private final AtomicInteger reads = new AtomicInteger();
    private final LocalCopies node = node(LEASE);

    private LocalCopies node(long incarnation) {
        var made = new LocalCopies(
                null,
                1 << 20,
                SuspendAwareClock.of(InstantSource.system()),
                home,
                refreshMeters,
                Runnable::run,
                NoClients.create(),
                reads::incrementAndGet,
                _ -> {});
        made.opened(incarnation, 60_000);
        return made;
    }

    /** Creates a read reply that uses the version as its grant number. */
    private static CoherenceMessage.ReadReply shown(long version) {
        var entryLookup = EntryLookups.of(Kind.PRESENT, version);
        return new CoherenceMessage.ReadReply(new CopyGrant(TERM, version, LEASE, false), entryLookup, Long.MAX_VALUE);
    }

    private static long soon() {
        return System.nanoTime() + Duration.ofSeconds(5).toNanos();
    }

    private static CoherenceMessage.HomeBatch offer(long refreshRequest, CoherenceMessage.@Nullable ReadReply shown) {
        return new CoherenceMessage.HomeBatch(
                "data-0",
                List.of(new CoherenceMessage.Offer(A, refreshRequest, shown)),
                List.of(),
                List.of(),
                List.of());
    }

    /** Invalidates a copy that was read, and returns the refresh request. */
    private static MessageToHome.RefreshRequest lose(LocalCopies side, long round) {
        assertThat(side.readable(A)).isNotNull();
        var order = new MessageToNode.Invalidate(A, TERM, round);
        var done = side.applyBatch(
                new CoherenceMessage.HomeBatch("data-0", List.of(), List.of(order), List.of(), List.of()));
        return Objects.requireNonNull(done.lines().getFirst().refreshRequest());
    }

    @Test
    void firstReadIsReportedAtOnce() {
        home.answers(1);

        node.fetch(A, soon());

        assertThat(reads).hasValue(1);
    }

    @Test
    void refreshForAnEarlierIncarnationDoesNotCompleteARead() {
        home.answers(1);
        node.fetch(A, soon());
        var refreshRequest = lose(node, 1);
        long began = System.currentTimeMillis();
        Eventually.until(() -> System.currentTimeMillis() > began, "time stands still");
        var next = node(LEASE);
        // Start as many reads as the other node did before its refresh request, so that the request ids match.
        next.fetch(new CacheKey(A.cache(), "b"), soon());
        var late = new CompletableFuture<CoherenceMessage.ReadReply>();
        home.answer.set(late);
        int before = home.asked.get();
        var reading = CompletableFuture.supplyAsync(() -> next.fetch(A, soon()));
        Eventually.until(() -> home.asked.get() > before, "the home is not asked");

        next.applyBatch(offer(refreshRequest.id(), null));
        late.complete(shown(2));

        assertThat(reading.join().held().lookup().version()).isEqualTo(2);
        assertThat(next.readable(A)).as("granted in answer to its own read").isNotNull();
    }

    @Test
    void refreshedValueIsCached() {
        home.answers(1);
        node.fetch(A, soon());
        var refreshRequest = lose(node, 1);

        node.applyBatch(offer(refreshRequest.id(), shown(2)));

        assertThat(Objects.requireNonNull(node.readable(A)).value().lookup().version())
                .isEqualTo(2);
        assertThat(home.asked).hasValue(1);
        assertThat(refreshMeters.of(A.cache())).isEqualTo(new RefreshCounts(1, 0));
    }

    @Test
    void readFallsBackToTheHomeWhenARefreshDoesNotArrive() {
        home.answers(1);
        node.fetch(A, soon());
        var refreshRequest = lose(node, 1);
        home.answers(2);

        var seen = node.fetch(A, soon());
        node.applyBatch(offer(refreshRequest.id(), shown(1)));

        assertThat(seen.held().lookup().version()).isEqualTo(2);
        assertThat(Objects.requireNonNull(node.readable(A)).value().lookup().version())
                .as("what comes of the refresh request afterwards is left aside")
                .isEqualTo(2);
        assertThat(refreshMeters.of(A.cache())).isEqualTo(new RefreshCounts(0, 1));
    }

    @Test
    void refreshInvalidatedInFlightIsNotCached() {
        home.answers(1);
        node.fetch(A, soon());
        var refreshRequest = lose(node, 1);

        var again = new MessageToNode.Invalidate(A, TERM, 2);
        node.applyBatch(new CoherenceMessage.HomeBatch("data-0", List.of(), List.of(again), List.of(), List.of()));
        node.applyBatch(offer(refreshRequest.id(), shown(2)));

        assertThat(node.readable(A)).isNull();
        assertThat(node.hasCopies()).isFalse();
        assertThat(refreshMeters.of(A.cache())).isEqualTo(new RefreshCounts(0, 1));
    }
}
