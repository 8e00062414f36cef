package io.holdfast.cache.protocol;

import static io.holdfast.cache.protocol.Keys.A;
import static io.holdfast.cache.protocol.Keys.B;
import static io.holdfast.cache.protocol.Keys.CACHE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.protocol.CacheAgent.Answer;
import io.holdfast.cache.protocol.CacheAgent.Read;
import io.holdfast.cache.protocol.MessageToHome.Use;
import io.holdfast.cache.protocol.MessageToNode.Downgrade;
import io.holdfast.cache.protocol.MessageToNode.Invalidate;
import io.holdfast.cache.protocol.MessageToNode.InvalidateTags;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class CacheAgentTest {

    private static final long NEVER_EXPIRES = Long.MAX_VALUE;
    private static final long TERM = 3;
    private static final long LEASE = 7;
    private static final long NOW = 30;

    private static final class Lines implements CopyStore<String> {
        private final Map<CacheKey, CachedCopy<String>> cachedCopies = new TreeMap<>();

        @Override
        public @Nullable CachedCopy<String> get(CacheKey key) {
            return cachedCopies.get(key);
        }

        @Override
        public Iterable<CachedCopy<String>> all() {
            return cachedCopies.values();
        }

        @Override
        public void put(CacheKey key, CachedCopy<String> cachedCopy) {
            cachedCopies.put(key, cachedCopy);
        }

        @Override
        public @Nullable CachedCopy<String> remove(CacheKey key) {
            return cachedCopies.remove(key);
        }

        @Override
        public void removeTagged(CacheName cache, List<String> tags) {
            cachedCopies.values().removeIf(cachedCopy -> tags.isEmpty() || tags.contains(cachedCopy.value()));
        }

        @Override
        public void clear() {
            cachedCopies.clear();
        }
    }

    private final Lines lines = new Lines();
    private final CacheAgent<String> node = new CacheAgent<>(lines, 0);

    @BeforeEach
    void hasALease() {
        node.opened(LEASE, 1_000);
    }

    private static CopyGrant grant(long number, boolean alone) {
        return new CopyGrant(TERM, number, LEASE, alone);
    }

    private static Answer<String> answer(@Nullable CopyGrant grant) {
        return new Answer<>(grant, "red", false, NEVER_EXPIRES);
    }

    private Read begun(CacheKey key) {
        var read = node.beginRead(key, 10);
        assertThat(read).isNotNull();
        return read;
    }

    private CachedCopy<String> kept(CacheKey key, CopyGrant grant) {
        var cachedCopy = node.filled(begun(key), answer(grant), 20);
        assertThat(cachedCopy).isNotNull();
        return cachedCopy;
    }

    @Test
    void replyWithAGrantIsCachedAndReadable() {
        var cachedCopy = node.filled(begun(A), answer(grant(1, false)), 20);

        assertThat(cachedCopy).isNotNull().isSameAs(lines.get(A));
        assertThat(node.isReadable(cachedCopy, 999)).isTrue();
        assertThat(node.isReadable(cachedCopy, 1_000))
                .as("when the lease has ended")
                .isFalse();
    }

    @Test
    void copyStateFollowsFromItsGrantAndDirtiness() {
        var shared = kept(A, grant(1, false));
        var exclusive = kept(B, grant(2, true));
        var modified = node.filled(begun(A), new Answer<>(grant(3, true), "red", true, NEVER_EXPIRES), 20);

        assertThat(shared.state().letter()).isEqualTo('S');
        assertThat(exclusive.state().letter()).isEqualTo('E');
        assertThat(modified).extracting(CachedCopy::state).isEqualTo(CopyState.MODIFIED);
    }

    @Test
    void concurrentReadsShareOneRequest() {
        var first = begun(A);

        assertThat(node.beginRead(A, 11)).isNull();
        assertThat(node.beginRead(B, 11)).isNotEqualTo(first);
    }

    /** Events that prevent the result of a concurrent read from being cached. */
    static Stream<Arguments> spoilers() {
        return Stream.of(
                spoiler("it is invalidated", node -> node.invalidate(new Invalidate(A, TERM, 1), NOW)),
                spoiler("its tags may be", node -> node.invalidate(new InvalidateTags(CACHE, List.of("x"), TERM, 1))),
                spoiler("the node writes it", node -> node.beginWrite(List.of(A), 15)),
                spoiler("the lease is lost", CacheAgent::lost),
                spoiler("another lease is opened", node -> node.opened(LEASE + 1, 2_000)),
                spoiler("a later home is heard of", node -> node.invalidate(new Invalidate(B, TERM + 1, 1), NOW)),
                spoiler(
                        "the node loses a copy of it",
                        node -> node.evicted(
                                A, new CachedCopy<>("old", grant(1, false), CopyState.SHARED, NEVER_EXPIRES))));
    }

    private static Arguments spoiler(String name, Consumer<CacheAgent<String>> event) {
        return Arguments.of(name, event);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("spoilers")
    void readReplyIsNotCachedAfterAConcurrentInvalidation(String name, Consumer<CacheAgent<String>> event) {
        var read = begun(A);
        event.accept(node);

        assertThat(node.filled(read, answer(grant(1, false)), 20)).isNull();
        assertThat(lines.cachedCopies).isEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("spoilers")
    void writtenValueIsNotCachedAfterAConcurrentInvalidation(String name, Consumer<CacheAgent<String>> event) {
        var write = node.beginWrite(List.of(A), 10);
        event.accept(node);

        assertThat(node.written(write, A, answer(grant(1, true)), 20)).isNull();
        assertThat(lines.cachedCopies).isEmpty();
    }

    @Test
    void replyWithoutAGrantIsNotCached() {
        assertThat(node.filled(begun(A), answer(null), 20)).isNull();
        assertThat(lines.cachedCopies).isEmpty();
    }

    @Test
    void replyAfterLeaseExpiryIsNotCached() {
        assertThat(node.filled(begun(A), answer(grant(1, false)), 1_000)).isNull();
    }

    @Test
    void ttlCountsFromTheStartOfTheRequest() {
        var cachedCopy = node.filled(begun(A), new Answer<>(grant(1, false), "red", false, 100), 60);

        assertThat(cachedCopy).extracting(CachedCopy::untilMillis).isEqualTo(110L);
    }

    @Test
    void entryThatExpiredInFlightIsNotCached() {
        assertThat(node.filled(begun(A), new Answer<>(grant(1, false), "red", false, 100), 110))
                .isNull();
    }

    @Test
    void replyAppliesOnlyToTheReadInFlight() {
        var first = begun(A);
        node.abandon(first);
        begun(A);

        assertThat(node.filled(first, answer(grant(1, false)), 20)).isNull();
        assertThat(node.inFlight()).isOne();
    }

    @Test
    void writerDropsItsCopyAndReportsTheGrant() {
        kept(A, grant(4, true));

        var write = node.beginWrite(List.of(A, B), 30);

        assertThat(write.dropped()).containsExactly(new InvalidationScope.Dropped(A, TERM, 4));
        assertThat(lines.cachedCopies).isEmpty();
    }

    @Test
    void writtenValueIsCachedWithAGrant() {
        var write = node.beginWrite(List.of(A), 30);

        var cachedCopy = node.written(write, A, new Answer<>(grant(5, true), "red", true, NEVER_EXPIRES), 40);

        assertThat(cachedCopy).extracting(CachedCopy::state).isEqualTo(CopyState.MODIFIED);
        assertThat(node.inFlight()).isZero();
    }

    @Test
    void abandonedWriteLeavesNoState() {
        var write = node.beginWrite(List.of(A), 30);
        node.ended(write);

        assertThat(node.written(write, A, answer(grant(5, true)), 40)).isNull();
        assertThat(node.inFlight()).isZero();
    }

    @Test
    void invalidationAckReportsWhetherTheCopyPaidOff() {
        var none = node.invalidate(new Invalidate(A, TERM, 1), NOW);
        kept(A, grant(1, false));
        var unused = node.invalidate(new Invalidate(A, TERM, 2), NOW);
        kept(A, grant(2, false)).use();
        var readOnce = node.invalidate(new Invalidate(A, TERM, 3), NOW);
        var copy = kept(B, grant(3, false));
        copy.use();
        copy.use();
        var readTwice = node.invalidate(new Invalidate(B, TERM, 4), NOW);

        assertThat(Stream.of(none, unused, readOnce, readTwice).map(MessageToHome.Invalidated::use))
                .containsExactly(Use.NONE, Use.UNUSED, Use.UNUSED, Use.USED);
        assertThat(lines.cachedCopies).isEmpty();
    }

    @Test
    void usedCopyIsRefreshedAfterInvalidation() {
        kept(A, grant(1, false)).use();
        var refreshRequest = node.invalidate(new Invalidate(A, TERM, 1), NOW).refreshRequest();
        var read = node.reading(A, refreshRequest.id());
        var joined = node.beginRead(A, NOW + 1);

        var cachedCopy = node.filled(read, answer(grant(2, false)), NOW + 2);

        assertThat(refreshRequest.incarnation()).isEqualTo(LEASE);
        assertThat(joined).isNull();
        assertThat(cachedCopy).isEqualTo(lines.get(A));
        assertThat(node.inFlight()).isZero();
    }

    @Test
    void refreshThatRacesWithAnotherChangeIsDiscarded() {
        kept(A, grant(1, false)).use();
        var refreshRequest = node.invalidate(new Invalidate(A, TERM, 1), NOW).refreshRequest();
        var read = node.reading(A, refreshRequest.id());

        var again = node.invalidate(new Invalidate(A, TERM, 2), NOW + 1);

        assertThat(again.refreshRequest()).isNull();
        assertThat(node.filled(read, answer(grant(2, false)), NOW + 2)).isNull();
    }

    @Test
    void tagInvalidationDropsOnlyTaggedCopies() {
        kept(A, grant(1, false));

        node.invalidate(new InvalidateTags(CACHE, List.of("blue"), TERM, 1));
        var afterBlue = lines.get(A);
        node.invalidate(new InvalidateTags(CACHE, List.of("red"), TERM, 2));

        assertThat(afterBlue).isNotNull();
        assertThat(lines.cachedCopies).isEmpty();
    }

    @Test
    void downgradeOfItsGrantMakesACopyShared() {
        var cachedCopy = kept(A, grant(2, true));

        node.downgrade(new Downgrade(A, TERM, 1));
        var afterAnother = cachedCopy.state();
        node.downgrade(new Downgrade(A, TERM, 2));

        assertThat(afterAnother).isEqualTo(CopyState.EXCLUSIVE);
        assertThat(cachedCopy.state()).isEqualTo(CopyState.SHARED);
    }

    @Test
    void downgradeOfALaterGrantThatNeverArrivedMakesACopyShared() {
        var cachedCopy = kept(A, grant(1, true));
        node.abandon(begun(A));

        node.downgrade(new Downgrade(A, TERM, 2));

        assertThat(cachedCopy.state()).isEqualTo(CopyState.SHARED);
    }

    @Test
    void downgradeThatOvertakesItsGrantMakesTheCopyShared() {
        var read = begun(A);
        var write = node.beginWrite(List.of(B), 10);

        node.downgrade(new Downgrade(A, TERM, 1));
        node.downgrade(new Downgrade(B, TERM, 2));

        assertThat(Stream.of(
                        node.filled(read, answer(grant(1, true)), 20),
                        node.written(write, B, answer(grant(2, true)), 20)))
                .extracting(CachedCopy::state)
                .containsOnly(CopyState.SHARED);
        assertThat(kept(A, grant(3, true)).state()).as("a later copy").isEqualTo(CopyState.EXCLUSIVE);
    }

    @Test
    void copiesOfAnEarlierHomeBecomeSharedAndStayReadable() {
        var earlier = kept(A, grant(1, true));

        var later = kept(B, new CopyGrant(TERM + 1, 1, LEASE, true));

        assertThat(earlier.state()).isEqualTo(CopyState.SHARED);
        assertThat(node.isReadable(earlier, NOW)).isTrue();
        assertThat(later.state()).isEqualTo(CopyState.EXCLUSIVE);
    }

    @Test
    void modifiedCopyBecomesExclusiveAfterWriteBack() {
        var cachedCopy = node.filled(begun(A), new Answer<>(grant(1, true), "red", true, NEVER_EXPIRES), 20);

        node.cleaned(A);

        assertThat(cachedCopy).extracting(CachedCopy::state).isEqualTo(CopyState.EXCLUSIVE);
    }

    @Test
    void outdatedOrForeignRenewalDoesNotChangeTheLease() {
        node.renewed(LEASE, 900);
        node.renewed(LEASE - 1, 5_000);

        assertThat(node.leaseUntilMillis()).isEqualTo(1_000);
    }

    @Test
    void newLeaseStartsWithoutCopies() {
        var cachedCopy = kept(A, grant(1, false));

        node.opened(LEASE + 1, 2_000);

        assertThat(lines.cachedCopies).isEmpty();
        assertThat(node.isReadable(cachedCopy, 30))
                .as("held by somebody who had looked it up")
                .isFalse();
    }
}
