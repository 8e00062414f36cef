package io.holdfast.cache.protocol;

import static io.holdfast.cache.protocol.Keys.A;
import static io.holdfast.cache.protocol.Keys.B;
import static io.holdfast.cache.protocol.Keys.C;
import static io.holdfast.cache.protocol.Keys.CACHE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.protocol.MessageToHome.Evicted;
import io.holdfast.cache.protocol.MessageToHome.Invalidated;
import io.holdfast.cache.protocol.MessageToHome.TagsInvalidated;
import io.holdfast.cache.protocol.MessageToHome.Use;
import io.holdfast.cache.protocol.MessageToNode.Downgrade;
import io.holdfast.cache.protocol.MessageToNode.Invalidate;
import io.holdfast.cache.protocol.MessageToNode.InvalidateTags;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HomeAgentTest {

    private static final long TERM = 5;
    private static final HomeSettings SETTINGS = new HomeSettings(3_000, 200, 100, 2, 1_000);

    private record Answered(
            String node,
            CacheKey key,
            MessageToHome.RefreshRequest refreshRequest,
            @Nullable CopyGrant grant) {}

    /** Records the effects of the home. */
    private static final class Notes implements HomeEffects {
        private final List<String> told = new ArrayList<>();
        private final List<MessageToNode> sent = new ArrayList<>();
        private final List<Long> free = new ArrayList<>();
        private final List<String> expired = new ArrayList<>();
        private final List<Answered> answered = new ArrayList<>();

        @Override
        public void send(String node, MessageToNode message) {
            told.add(node);
            sent.add(message);
        }

        @Override
        public void mayPropose(long changeNumber) {
            free.add(changeNumber);
        }

        @Override
        public void answer(
                String node, CacheKey key, MessageToHome.RefreshRequest refreshRequest, @Nullable CopyGrant grant) {
            answered.add(new Answered(node, key, refreshRequest, grant));
        }

        @Override
        public void expire(String node, long incarnation, long renewal) {
            expired.add(node + " " + incarnation + " " + renewal);
        }

        Invalidate invalidation(int number) {
            return sent.stream()
                    .filter(Invalidate.class::isInstance)
                    .map(Invalidate.class::cast)
                    .toList()
                    .get(number);
        }
    }

    private final Notes notes = new Notes();
    private final HomeAgent home = new HomeAgent(TERM, SETTINGS, notes);

    @BeforeEach
    void knowsThreeNodes() {
        home.opened("n1", 1, 0, 3_000, 0);
        home.opened("n2", 2, 0, 3_000, 0);
        home.opened("n3", 3, 0, 3_000, 0);
    }

    private @Nullable CopyGrant read(CacheKey key, String node) {
        return home.grantCopy(key, node, node.charAt(1) - '0', 10);
    }

    private static InvalidationScope of(CacheKey... keys) {
        return new InvalidationScope(List.of(keys), List.of(), null);
    }

    private static InvalidationScope by(String node, CacheKey key, List<InvalidationScope.Dropped> dropped) {
        return new InvalidationScope(
                List.of(key), List.of(), new InvalidationScope.Writer(node, node.charAt(1) - '0', dropped));
    }

    private void answer(String node, Invalidate order, Use use) {
        home.invalidated(node, new Invalidated(order.key(), order.term(), order.round(), use, null), 20);
    }

    /** Lease durations differ while the setting is being changed node by node. */
    @Test
    void eachNodeExpiresAfterItsOwnLeaseDuration() {
        home.opened("n4", 4, 0, 5_000, 0);
        home.tick(4_999);
        assertThat(notes.expired).containsExactly("n1 1 0", "n2 2 0", "n3 3 0");

        home.tick(5_000);

        assertThat(notes.expired).contains("n4 4 0");
    }

    @Test
    void firstReaderIsExclusiveAndDowngradedByTheSecond() {
        var first = read(A, "n1");
        var second = read(A, "n2");

        assertThat(first).isEqualTo(new CopyGrant(TERM, 1, 1, true));
        assertThat(second).isEqualTo(new CopyGrant(TERM, 2, 2, false));
        assertThat(notes.told).containsExactly("n1");
        assertThat(notes.sent).containsExactly(new Downgrade(A, TERM, 1));
    }

    @Test
    void downgradeIsResentUntilItIsAcknowledged() {
        var order = new Downgrade(A, TERM, read(A, "n1").number());
        read(A, "n2");

        look(10, 260);
        home.downgraded("n1", order);
        look(260, 2_000);

        assertThat(notes.sent).containsExactly(order, order);
    }

    @Test
    void downgradeIsNotResentOnceTheCopyIsGone() {
        read(A, "n1");
        var evicted = read(B, "n2");
        read(A, "n3");
        read(B, "n3");
        notes.sent.clear();

        home.expired("n1", 1, 10);
        home.evicted("n2", new Evicted(B, TERM, evicted.number()));
        look(10, 2_000);

        assertThat(notes.sent).isEmpty();
    }

    @Test
    void newHomeAnnouncesItsTermUntilANodeAcknowledgesOrLosesItsLease() {
        var next = new HomeAgent(TERM + 1, SETTINGS, notes);
        var order = Downgrade.ofEarlierTerms(TERM + 1);
        List.of("n1", "n2", "n3").forEach(node -> next.inherit(node, 1, 0, 3_000, 0));

        next.downgraded("n1", order);
        next.expired("n2", 1, 10);
        next.downgraded("n3", Downgrade.ofEarlierTerms(TERM));
        next.tick(200);

        assertThat(notes.told).containsExactly("n1", "n2", "n3", "n3");
        assertThat(notes.sent).containsOnly(order);
    }

    @Test
    void nodeWithoutTheCurrentLeaseGetsNoGrant() {
        assertThat(home.grantCopy(A, "n9", 1, 0)).isNull();
        assertThat(home.grantCopy(A, "n1", 0, 0)).isNull();
    }

    private void refreshRequest(String node, Invalidate order, MessageToHome.RefreshRequest refreshRequest) {
        home.invalidated(node, new Invalidated(order.key(), order.term(), order.round(), Use.USED, refreshRequest), 20);
    }

    @Test
    void refreshIsGrantedWhenTheLastChangeIsApplied() {
        read(A, "n1");
        read(A, "n2");
        long first = home.change(of(A), 10);
        long second = home.change(of(A), 11);
        refreshRequest("n1", notes.invalidation(0), new MessageToHome.RefreshRequest(7, 1));
        refreshRequest("n2", notes.invalidation(1), new MessageToHome.RefreshRequest(8, 2));
        home.applied(first, true, 30);
        assertThat(notes.answered).isEmpty();

        home.applied(second, true, 31);

        assertThat(notes.answered)
                .containsExactly(
                        new Answered("n1", A, new MessageToHome.RefreshRequest(7, 1), new CopyGrant(TERM, 3, 1, false)),
                        new Answered(
                                "n2", A, new MessageToHome.RefreshRequest(8, 2), new CopyGrant(TERM, 4, 2, false)));
        assertThat(home.view(A).holders()).containsExactlyInAnyOrder("n1", "n2");
    }

    @Test
    void soleRefreshGetsAnExclusiveGrant() {
        read(A, "n1");
        long changeNumber = home.change(of(A), 10);
        refreshRequest("n1", notes.invalidation(0), new MessageToHome.RefreshRequest(7, 1));

        home.applied(changeNumber, true, 30);

        assertThat(notes.answered)
                .containsExactly(
                        new Answered("n1", A, new MessageToHome.RefreshRequest(7, 1), new CopyGrant(TERM, 2, 1, true)));
    }

    @Test
    void refreshIsNotGrantedIfItsChangeIsWithdrawn() {
        read(A, "n1");
        long changeNumber = home.change(of(A), 10);
        refreshRequest("n1", notes.invalidation(0), new MessageToHome.RefreshRequest(7, 1));

        home.withdrawn(changeNumber);

        assertThat(notes.answered).containsExactly(new Answered("n1", A, new MessageToHome.RefreshRequest(7, 1), null));
        assertThat(home.view(A).holders()).isEmpty();
    }

    @Test
    void refreshIsNotGrantedUnderAnExpiredLease() {
        read(A, "n1");
        long changeNumber = home.change(of(A), 10);
        refreshRequest("n1", notes.invalidation(0), new MessageToHome.RefreshRequest(7, 1));
        home.opened("n1", 4, 0, 3_000, 25);

        home.applied(changeNumber, true, 30);

        assertThat(notes.answered).isEmpty();
        assertThat(home.view(A).holders()).isEmpty();
    }

    @Test
    void changeOfAnUncachedEntryIsProposedImmediately() {
        long changeNumber = home.change(of(A), 10);

        assertThat(notes.free).containsExactly(changeNumber);
        assertThat(notes.sent).isEmpty();
    }

    @Test
    void changeIsProposedOnceAllCopiesAreInvalidated() {
        read(A, "n1");
        read(A, "n2");
        long changeNumber = home.change(of(A), 10);

        answer("n1", notes.invalidation(0), Use.USED);
        var afterOne = List.copyOf(notes.free);
        answer("n2", notes.invalidation(1), Use.USED);

        assertThat(afterOne).isEmpty();
        assertThat(notes.free).containsExactly(changeNumber);
    }

    @Test
    void duplicateOrOutdatedAcknowledgementIsIgnored() {
        read(A, "n1");
        home.withdrawn(home.change(of(A), 10));
        read(A, "n2");
        home.change(of(A), 11);

        answer("n1", notes.invalidation(0), Use.NONE);
        answer("n2", notes.invalidation(2), Use.NONE);
        answer("n2", notes.invalidation(2), Use.NONE);

        assertThat(notes.free).isEmpty();
        assertThat(home.view(A).awaited()).containsExactly("n1");
    }

    @Test
    void noCopyIsGrantedWhileAChangeIsInFlight() {
        long changeNumber = home.change(of(A), 10);
        var busy = read(A, "n1");
        home.applied(changeNumber, true, 20);

        assertThat(busy).isNull();
        assertThat(read(A, "n1")).isNotNull();
    }

    @Test
    void concurrentChangesToAnEntryWaitForTheSameInvalidations() {
        read(A, "n1");
        long first = home.change(of(A), 10);
        long second = home.change(of(A, B), 10);
        answer("n1", notes.invalidation(0), Use.NONE);

        assertThat(notes.free).containsExactly(first, second);
        assertThat(notes.told).containsExactly("n1");
    }

    @Test
    void writerGetsAGrantIfNoChangeFollows() {
        long first = home.change(by("n1", A, List.of()), 10);
        long second = home.change(by("n2", A, List.of()), 10);

        assertThat(home.applied(first, true, 20)).isNull();
        assertThat(home.applied(second, true, 20)).isEqualTo(new CopyGrant(TERM, 1, 2, true));
    }

    @Test
    void replayedWriteGetsNoGrant() {
        long changeNumber = home.change(by("n1", A, List.of()), 10);

        assertThat(home.applied(changeNumber, false, 20)).isNull();
    }

    @Test
    void soleHolderWritesWithoutInvalidations() {
        var grant = read(A, "n1");

        home.change(by("n1", A, List.of(new InvalidationScope.Dropped(A, TERM, grant.number()))), 10);

        assertThat(notes.sent).isEmpty();
        assertThat(notes.free).hasSize(1);
    }

    @Test
    void writerThatHasMissedItsDowngradeWaitsForTheOtherCopy() {
        var exclusive = read(A, "n1");
        read(A, "n2");

        home.change(by("n1", A, List.of(new InvalidationScope.Dropped(A, TERM, exclusive.number()))), 10);

        assertThat(home.view(A).awaited()).containsExactly("n2");
        assertThat(notes.free).isEmpty();
    }

    @Test
    void writerWithAnExclusiveCopyOfAnEarlierHomeWaitsForAllCopies() {
        var next = new HomeAgent(TERM + 1, SETTINGS, notes);
        next.inherit("n1", 1, 0, 3_000, 0);
        next.opened("n2", 2, 0, 3_000, 0);
        next.grantCopy(A, "n2", 2, 10);

        next.change(by("n1", A, List.of(new InvalidationScope.Dropped(A, TERM, 1))), 10);

        assertThat(next.view(A).awaited()).containsExactly("n1", "n2");
        assertThat(notes.free).isEmpty();
    }

    @Test
    void writerWithANewerCopyIsInvalidated() {
        var old = read(A, "n1");
        read(A, "n1");

        home.change(by("n1", A, List.of(new InvalidationScope.Dropped(A, TERM, old.number()))), 10);
        home.change(by("n1", B, List.of(new InvalidationScope.Dropped(B, TERM - 1, 9))), 10);

        assertThat(notes.told).containsExactly("n1");
    }

    @Test
    void evictionNoticeForAnOlderGrantIsIgnored() {
        var old = read(A, "n1");
        var now = read(A, "n1");

        home.evicted("n1", new Evicted(A, TERM, old.number()));
        var afterOld = home.view(A).holders();
        home.evicted("n1", new Evicted(A, TERM - 1, now.number()));
        home.evicted("n1", new Evicted(A, TERM, now.number()));

        assertThat(afterOld).containsExactly("n1");
        assertThat(home.view(A).holders()).isEmpty();
    }

    @Test
    void newHomeAssumesEveryNodeHoldsEveryEntry() {
        var next = new HomeAgent(TERM + 1, SETTINGS, notes);
        next.inherit("n1", 1, 0, 3_000, 0);
        next.opened("n2", 2, 0, 3_000, 0);

        next.change(of(A), 10);

        assertThat(next.view(B).holders()).containsExactly("n1");
        assertThat(notes.told).containsOnly("n1");
        assertThat(notes.invalidation(0).key()).isEqualTo(A);
        assertThat(notes.free).isEmpty();
    }

    @Test
    void nodeIsDroppedOnceItsLeaseExpiryIsCommitted() {
        read(A, "n1");
        long changeNumber = home.change(of(A), 10);
        home.renewed("n2", 2, 4, 1_000);
        home.renewed("n3", 3, 4, 1_000);

        home.tick(2_999);
        var early = List.copyOf(notes.expired);
        home.tick(3_000);
        var waited = home.expired("n1", 1, 3_001);

        assertThat(early).isEmpty();
        assertThat(waited).containsExactly(CACHE);
        assertThat(notes.expired).containsExactly("n1 1 0");
        assertThat(notes.free).containsExactly(changeNumber);
    }

    @Test
    void releasedLeaseIsNotCountedAsALeaseWait() {
        read(A, "n1");
        long changeNumber = home.change(of(A), 10);

        var waited = home.expired("n1", 1, 2_999);

        assertThat(waited).isEmpty();
        assertThat(notes.free).containsExactly(changeNumber);
    }

    @Test
    void expiryOfAnEarlierNodeLeaseIsIgnored() {
        read(A, "n1");
        home.opened("n1", 9, 0, 3_000, 100);
        home.grantCopy(A, "n1", 9, 100);

        var waited = home.expired("n1", 1, 5_000);

        assertThat(home.view(A).holders()).containsExactly("n1");
        assertThat(waited).isEmpty();
    }

    @Test
    void unacknowledgedInvalidationIsResent() {
        read(A, "n1");
        home.change(of(A), 10);

        home.tick(209);
        int early = notes.sent.size();
        home.tick(210);

        assertThat(early).isOne();
        assertThat(notes.sent).hasSize(2).allMatch(notes.sent.getFirst()::equals);
    }

    @Test
    void changeWithUnknownOutcomeLocksTheEntryUntilALaterOneIsApplied() {
        long lost = home.change(of(A), 10);
        home.lost(lost);
        var afterLost = read(A, "n1");
        long later = home.change(of(A), 10);
        home.applied(later, true, 20);

        assertThat(afterLost).isNull();
        assertThat(home.underWay()).isZero();
        assertThat(read(A, "n1")).isNotNull();
    }

    @Test
    void earlierChangeDoesNotResolveALaterLostOne() {
        long before = home.change(of(A), 10);
        long lost = home.change(of(A), 10);
        home.lost(lost);
        home.applied(before, true, 20);

        assertThat(home.underWay()).isOne();
        assertThat(read(A, "n1")).isNull();
    }

    @Test
    void purgeInvalidatesAllNodesAndLocksTheCacheUntilApplied() {
        var purge = new InvalidationScope(
                List.of(), List.of(new InvalidationScope.Sweep(CACHE, List.of("t"), false)), null);
        long changeNumber = home.change(purge, 10);
        long round = ((InvalidateTags) notes.sent.getFirst()).round();
        List.of("n1", "n2").forEach(node -> home.tagsInvalidated(node, new TagsInvalidated(TERM, round), 20));
        var waited = home.expired("n3", 3, 3_000);
        var whileProposed = read(A, "n1");
        home.applied(changeNumber, true, 20);

        assertThat(notes.told).containsExactly("n1", "n2", "n3");
        assertThat(notes.free).containsExactly(changeNumber);
        assertThat(whileProposed).isNull();
        assertThat(waited).containsExactly(CACHE);
        assertThat(read(A, "n1")).isNotNull();
    }

    private long beginDeletion() {
        var sweep = new InvalidationScope.Sweep(CACHE, List.of(), true);
        return home.change(new InvalidationScope(List.of(), List.of(sweep), null), 10);
    }

    @Test
    void deletedCacheLeavesOnlyEntriesWithChangesInFlight() {
        var other = new CacheKey(new CacheName("other"), "a");
        read(other, "n1");
        read(A, "n1");
        read(A, "n2");
        home.change(of(B), 10);
        long deletion = beginDeletion();
        long round = ((InvalidateTags) notes.sent.getLast()).round();
        List.of("n1", "n2", "n3").forEach(node -> home.tagsInvalidated(node, new TagsInvalidated(TERM, round), 20));
        notes.sent.clear();

        home.applied(deletion, true, 20);
        look(20, 2_000);

        assertThat(home.known()).isEqualTo(2);
        assertThat(home.view(other).holders()).containsExactly("n1");
        assertThat(home.view(B).changes()).isOne();
        assertThat(notes.sent).as("resent downgrades").isEmpty();
    }

    @Test
    void deletionThatIsWithdrawnBeforeAllAcknowledgementsKeepsTheHolders() {
        read(A, "n1");

        home.withdrawn(beginDeletion());

        assertThat(home.view(A).holders()).containsExactly("n1");
    }

    private void invalidateUnreadCopies() {
        for (int i = 0; i < 2; i++) {
            read(A, "n1");
            long changeNumber = home.change(of(A), 10);
            answer("n1", notes.invalidation(i), Use.UNUSED);
            home.applied(changeNumber, true, 20);
        }
    }

    @Test
    void eightReadsWithoutAChangeResumeGrants() {
        invalidateUnreadCopies();
        for (int change = 0; change < 3; change++) {
            home.applied(home.change(of(A), 30), true, 30);
            for (int read = 0; read < 7; read++) {
                assertThat(home.grantCopy(A, "n1", 1, 30)).isNull();
            }
        }

        assertThat(home.grantCopy(A, "n1", 1, 30)).isNotNull();
    }

    @Test
    void entryNotReadBetweenWritesIsTemporarilyNotShared() {
        invalidateUnreadCopies();

        assertThat(home.grantCopy(A, "n1", 1, 1_019)).isNull();
        assertThat(home.grantCopy(A, "n1", 1, 1_020)).isNotNull();
    }

    @Test
    void entryReadBetweenWritesStaysShared() {
        for (int i = 0; i < 5; i++) {
            read(A, "n1");
            long changeNumber = home.change(of(A), 10);
            answer("n1", notes.invalidation(i), i % 2 == 0 ? Use.USED : Use.UNUSED);
            home.applied(changeNumber, true, 20);
        }

        assertThat(read(A, "n1")).isNotNull();
    }

    @Test
    void fullDirectoryInvalidatesTheLeastRecentlyRequestedEntry() {
        var small = new HomeAgent(TERM, new HomeSettings(3_000, 200, 2, 2, 1_000), notes);
        small.opened("n1", 1, 0, 3_000, 0);
        List.of(A, B, C).forEach(key -> small.grantCopy(key, "n1", 1, 10));
        var recall = notes.invalidation(0);

        small.invalidated("n1", new Invalidated(A, TERM, recall.round(), Use.NONE, null), 20);

        assertThat(List.of(recall))
                .extracting(Invalidate::key, Invalidate::term)
                .containsExactly(tuple(A, TERM));
        assertThat(small.known()).isEqualTo(2);
        assertThat(notes.free).isEmpty();
    }

    @Test
    void fullDirectoryInvalidatesOnlyTheExcess() {
        var small = new HomeAgent(TERM, new HomeSettings(3_000, 200, 2, 2, 1_000), notes);
        small.opened("n1", 1, 0, 3_000, 0);
        List.of(A, B).forEach(key -> small.grantCopy(key, "n1", 1, 10));
        var many = IntStream.range(0, 50)
                .mapToObj(i -> new CacheKey(CACHE, "k" + i))
                .toArray(CacheKey[]::new);

        small.applied(small.change(of(many), 20), true, 30);
        notes.sent.stream()
                .map(Invalidate.class::cast)
                .toList()
                .forEach(order ->
                        small.invalidated("n1", new Invalidated(order.key(), TERM, order.round(), Use.NONE, null), 40));
        small.grantCopy(C, "n1", 1, 50);

        assertThat(notes.sent).extracting(order -> ((Invalidate) order).key()).contains(A, B);
        assertThat(small.known()).isLessThanOrEqualTo(2);
    }

    @Test
    void nodeThatIgnoresAnInvalidationForALeasePeriodIsMarkedUnresponsive() {
        read(A, "n1");
        read(A, "n2");
        home.change(of(A), 10);
        answer("n2", notes.invalidation(1), Use.NONE);
        look(10, 3_010);

        assertThat(home.isUnresponsive("n1", 3_009)).isFalse();
        assertThat(home.isUnresponsive("n1", 3_010)).isTrue();
        assertThat(home.isUnresponsive("n2", 3_010)).isFalse();
        assertThat(home.isUnresponsive("n3", 3_010)).isFalse();
    }

    @Test
    void nodeThatIgnoresAPurgeIsUnresponsive() {
        home.change(
                new InvalidationScope(
                        List.of(), List.of(new InvalidationScope.Sweep(CACHE, List.of("t"), false)), null),
                10);
        look(10, 3_010);

        assertThat(home.isUnresponsive("n1", 3_009)).isFalse();
        assertThat(home.isUnresponsive("n1", 3_010)).isTrue();
    }

    @Test
    void unresponsiveNodeIsRetriedLater() {
        read(A, "n1");
        home.change(of(A), 10);
        look(10, 3_010);
        boolean isUnresponsiveNode = home.isUnresponsive("n1", 3_010);
        home.expired("n1", 1, 3_100);

        assertThat(isUnresponsiveNode).isTrue();
        assertThat(home.isUnresponsive("n1", 33_009)).isTrue();
        assertThat(home.isUnresponsive("n1", 33_010)).isFalse();
    }

    @Test
    void nodeThatAcknowledgesAnythingIsResponsive() {
        read(A, "n1");
        read(B, "n1");
        home.change(of(A), 10);
        home.change(of(B), 10);
        answer("n1", notes.invalidation(0), Use.NONE);
        look(10, 3_019);

        assertThat(home.isUnresponsive("n1", 3_019)).isFalse();
    }

    @Test
    void pauseOfTheHomeMarksNoNodeUnresponsive() {
        read(A, "n1");
        home.change(of(A), 10);
        look(10, 1_000);

        boolean beforeItLooks = home.isUnresponsive("n1", 9_000);
        look(9_000, 12_000);

        assertThat(beforeItLooks).isFalse();
        assertThat(home.isUnresponsive("n1", 11_999)).isFalse();
        assertThat(home.isUnresponsive("n1", 12_000)).isTrue();
    }

    /** Simulates the home's periodic tick. */
    private void look(long fromMillis, long untilMillis) {
        for (long now = fromMillis; now <= untilMillis; now += 50) {
            home.tick(now);
        }
    }
}
