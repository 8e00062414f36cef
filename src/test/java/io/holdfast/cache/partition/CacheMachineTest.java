package io.holdfast.cache.partition;

import static io.holdfast.cache.partition.CacheFixture.MINUTE;
import static io.holdfast.cache.partition.CacheFixture.USERS;
import static io.holdfast.cache.partition.CacheFixture.key;
import static io.holdfast.cache.partition.CacheFixture.newEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Delete;
import io.holdfast.cache.CacheCommand.Evict;
import io.holdfast.cache.CacheCommand.ExpireNode;
import io.holdfast.cache.CacheCommand.Increment;
import io.holdfast.cache.CacheCommand.Item;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.OpenNode;
import io.holdfast.cache.CacheCommand.Purge;
import io.holdfast.cache.CacheCommand.RenewNode;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheCommand.WriteAll;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheResult.Batched;
import io.holdfast.cache.CacheResult.Counted;
import io.holdfast.cache.CacheResult.NodeKnown;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import java.util.List;
import org.junit.jupiter.api.Test;

class CacheMachineTest {

    private final CacheFixture fixture = new CacheFixture();

    @Test
    void versionsKeepIncreasingAcrossADelete() {
        long first = fixture.written("alice", "1");
        fixture.ask(new Delete(key("alice"), CacheCommand.ANY_VERSION));

        long second = fixture.written("alice", "2");

        assertThat(second).isGreaterThan(first);
        assertThat(fixture.see("alice").version()).isEqualTo(second);
    }

    @Test
    void writeWithTheWrongVersionIsRefusedWithTheCurrentVersion() {
        long version = fixture.written("alice", "1");

        var refused = fixture.ask(new Write(key("alice"), newEntry("2", MINUTE), version - 1, null));
        var taken = fixture.ask(new Write(key("alice"), newEntry("3", MINUTE), version, null));

        assertThat(refused).isEqualTo(new Refused(Reason.VERSION_DIFFERS, version));
        assertThat(taken).isInstanceOf(Written.class);
    }

    @Test
    void staleIfErrorEntryDoesNotBlockACreate() {
        fixture.write("alice", newEntry("1", new Freshness(1_000, 0, 60_000)));
        fixture.pass(1_000);

        var kept = fixture.see("alice");
        var created = fixture.ask(new Write(key("alice"), newEntry("2", MINUTE), CacheCommand.NO_VERSION, null));

        assertThat(kept.kind()).isEqualTo(Kind.STALE_IF_ERROR);
        assertThat(created).isEqualTo(new Written(fixture.sequence(), true, false));
    }

    @Test
    void entryPastItsTtlIsReportedAsDueUntilATickExpiresIt() {
        fixture.write("alice", newEntry("1", MINUTE));
        fixture.passUnseen(60_000);

        var due = fixture.see("alice");
        fixture.tick();

        assertThat(due.kind()).isEqualTo(Kind.DUE);
        assertThat(due.content()).isNull();
        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.MISSING);
    }

    @Test
    void staleWindowKeepsTheEntryReadable() {
        fixture.write("alice", newEntry("1", new Freshness(1_000, 500, 0)));

        fixture.pass(1_200);

        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.PRESENT);
        assertThat(fixture.see("alice").freshMillis()).isEqualTo(-200);
        assertThat(fixture.see("alice").shownMillis()).isEqualTo(300);
    }

    @Test
    void hardPurgeRemovesTaggedEntriesImmediately() {
        fixture.written("alice", "1", "people", "vip");
        fixture.written("bob", "1", "people");
        fixture.written("printer", "1", "things");

        fixture.ask(new Purge(USERS, List.of("people"), false));
        fixture.written("carol", "1", "people");

        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.MISSING);
        assertThat(fixture.see("bob").kind()).isEqualTo(Kind.MISSING);
        assertThat(fixture.see("printer").kind()).isEqualTo(Kind.PRESENT);
        assertThat(fixture.see("carol").kind()).isEqualTo(Kind.PRESENT);
    }

    @Test
    void softPurgeMakesTaggedEntriesStale() {
        fixture.write("alice", newEntry("1", new Freshness(60_000, 5_000, 0), "people"));
        fixture.pass(1_000);

        fixture.ask(new Purge(USERS, List.of("people"), true));
        fixture.pass(2_000);

        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.PRESENT);
        assertThat(fixture.see("alice").freshMillis()).isEqualTo(-2_000);
        assertThat(fixture.see("alice").shownMillis()).isEqualTo(3_000);
    }

    @Test
    void clearTakesOneStepAndSweepsIncrementally() {
        var narrow = new CacheFixture(new InMemoryKeyValueStore(), 10, Backing.NONE, 1 << 30);
        for (int i = 0; i < 95; i++) {
            narrow.written("key" + i, "1");
        }

        narrow.ask(new CacheCommand.Clear(USERS));
        var seen = narrow.see("key7").kind();
        int steps = narrow.pass(0);

        assertThat(seen).isEqualTo(Kind.MISSING);
        assertThat(steps).isEqualTo(10);
        assertThat(narrow.view().present()).isZero();
        assertThat(narrow.view().bytes()).isZero();
    }

    @Test
    void deletingAMissingKeyInvalidatesItsFillLease() {
        long basis = fixture.see("alice").basis();
        fixture.ask(new Delete(key("alice"), CacheCommand.ANY_VERSION));

        var refused = fixture.fill("alice", newEntry("old", MINUTE), basis);
        var taken = fixture.fill(
                "alice", newEntry("new", MINUTE), fixture.see("alice").basis());

        assertThat(refused).isEqualTo(new Refused(Reason.FILL_VOID, 0));
        assertThat(taken).isInstanceOf(Written.class);
    }

    @Test
    void fillIsRejectedAfterItsTagWasPurged() {
        long basis = fixture.see("alice").basis();
        fixture.ask(new Purge(USERS, List.of("people"), true));

        assertThat(fixture.fill("alice", newEntry("old", MINUTE, "people"), basis))
                .isEqualTo(new Refused(Reason.FILL_VOID, 0));
        assertThat(fixture.fill("alice", newEntry("old", MINUTE, "things"), basis))
                .isInstanceOf(Written.class);
    }

    @Test
    void fillIsRejectedAfterAWriteThatHasSinceExpired() {
        long basis = fixture.see("alice").basis();
        fixture.write("alice", newEntry("new", new Freshness(10, 0, 0)));
        fixture.pass(10);

        assertThat(fixture.fill("alice", newEntry("old", MINUTE), basis)).isEqualTo(new Refused(Reason.FILL_VOID, 0));
    }

    @Test
    void expiredTombstonesInvalidateOlderFillLeases() {
        fixture.written("bob", "1");
        long basis = fixture.see("alice").basis();
        fixture.ask(new Delete(key("bob"), CacheCommand.ANY_VERSION));

        fixture.pass(CacheLimits.FILL_MILLIS_MAX);

        assertThat(fixture.view().tombstones()).isZero();
        assertThat(fixture.fill("bob", newEntry("old", MINUTE), basis)).isEqualTo(new Refused(Reason.FILL_VOID, 0));
    }

    @Test
    void counterIsIncrementedInPlace() {
        var first = fixture.ask(new Increment(key("hits"), 5, Freshness.NEVER_EXPIRES, CacheCommand.ANY_VERSION));
        var second = fixture.ask(new Increment(key("hits"), -7, Freshness.NEVER_EXPIRES, CacheCommand.ANY_VERSION));
        long version = fixture.written("name", "alice");

        assertThat(first).isEqualTo(new Counted(fixture.sequence() - 2, 5, true));
        assertThat(second).isEqualTo(new Counted(fixture.sequence() - 1, -2, false));
        assertThat(fixture.see("hits").content()).isEqualTo(CacheFixture.text("-2"));
        assertThat(fixture.ask(new Increment(key("name"), 1, Freshness.NEVER_EXPIRES, CacheCommand.ANY_VERSION)))
                .isEqualTo(new Refused(Reason.NOT_A_NUMBER, version));
    }

    @Test
    void counterOverflowIsRefused() {
        long version = fixture.written("hits", Long.toString(Long.MAX_VALUE));

        var refused = fixture.ask(new Increment(key("hits"), 1, Freshness.NEVER_EXPIRES, CacheCommand.ANY_VERSION));

        assertThat(refused).isEqualTo(new Refused(Reason.OVERFLOW, version));
    }

    @Test
    void atomicBatchIsAllOrNothing() {
        long version = fixture.written("alice", "1");
        var items = List.of(
                new Item("alice", newEntry("2", MINUTE), version + 1),
                new Item("bob", newEntry("2", MINUTE), CacheCommand.ANY_VERSION));

        var atomic = (Batched) fixture.ask(new WriteAll(USERS, items, true));
        var bob = fixture.see("bob").kind();
        var each = (Batched) fixture.ask(new WriteAll(USERS, items, false));

        assertThat(atomic.done()).isFalse();
        assertThat(atomic.items().getFirst().refused()).isEqualTo(Reason.VERSION_DIFFERS);
        assertThat(bob).isEqualTo(Kind.MISSING);
        assertThat(each.done()).isTrue();
        assertThat(fixture.see("bob").kind()).isEqualTo(Kind.PRESENT);
        assertThat(fixture.see("alice").version()).isEqualTo(version);
    }

    @Test
    void leastRecentlyWrittenEntryIsEvictedFirst() {
        var small = new CacheFixture(Backing.NONE, 500);
        long alice = small.written("alice", "1");
        small.written("bob", "1");
        var crowded = small.write("carol", newEntry("1", Freshness.NEVER_EXPIRES));

        var victims = ((CacheQueryResult.Victims)
                small.machine().query(new CacheQuery.SelectVictims(USERS, 10), small.now()));
        small.ask(new Evict(USERS, victims.victims()));

        assertThat(((Written) crowded).crowded()).isTrue();
        assertThat(victims.victims()).containsExactly(new CacheCommand.Victim("alice", alice));
        assertThat(small.see("alice").kind()).isEqualTo(Kind.MISSING);
        assertThat(small.view().tally().evicted()).isOne();
    }

    @Test
    void victimRewrittenAfterSelectionIsNotEvicted() {
        long chosen = fixture.written("alice", "1");
        fixture.written("alice", "2");

        fixture.ask(new Evict(USERS, List.of(new CacheCommand.Victim("alice", chosen))));

        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.PRESENT);
    }

    @Test
    void writesAreRefusedFarAboveTheSizeLimit() {
        var small = new CacheFixture(Backing.NONE, 1_000);
        var large = new NewEntry(
                new EntryContent("a/b", false, new Payload(new byte[CacheLimits.VALUE_BYTES_MAX])), MINUTE, List.of());
        for (int i = 0; i < 4; i++) {
            small.write("key" + i, large);
        }

        assertThat(small.write("key4", large)).isEqualTo(new Refused(Reason.FULL, 0));
        assertThat(small.write("key2", newEntry("less", MINUTE))).isInstanceOf(Written.class);
    }

    @Test
    void purgeStartsASweepOnlyIfAnEntryHasTheTag() {
        fixture.written("alice", "1", "people", "former");
        fixture.written("bob", "1", "people");
        fixture.written("alice", "2");
        long basis = fixture.see("carol").basis();

        fixture.ask(new Purge(USERS, List.of("former", "unused"), false));

        assertThat(fixture.pass(0)).isZero();
        assertThat(fixture.fill("carol", newEntry("1", MINUTE, "unused"), basis))
                .isEqualTo(new Refused(Reason.FILL_VOID, 0));
        fixture.pass(CacheLimits.FILL_MILLIS_MAX);
        assertThat(fixture.view().floors()).isZero();

        fixture.ask(new Purge(USERS, List.of("unused", "people"), false));
        fixture.ask(new Purge(USERS, List.of("unused"), false));

        assertThat(fixture.pass(0)).isPositive();
        assertThat(fixture.view().present()).isOne();
    }

    @Test
    void purgeOfAnUnusedTagStartsASweepWhileTheClusterHasEarlierReleases() {
        var purge = new Purge(USERS, List.of("unused"), false);

        fixture.machine().apply(new Stamp(fixture.sequence() + 1, fixture.now()), purge, FeatureBound.UNUSED_TAGS - 1);

        assertThat(fixture.view().sweeping()).isTrue();
    }

    @Test
    void purgeFloorsAreDroppedWhenNoOlderEntryRemains() {
        fixture.written("alice", "1", "people");
        fixture.ask(new Purge(USERS, List.of("people", "things"), false));
        fixture.pass(0);

        int swept = fixture.view().floors();
        fixture.pass(CacheLimits.FILL_MILLIS_MAX);

        assertThat(swept).isEqualTo(2);
        assertThat(fixture.view().floors()).isZero();
        assertThat(fixture.machine().nextDeadline()).isEmpty();
    }

    @Test
    void renewalPreventsNodeLeaseExpiry() {
        fixture.ask(new OpenNode("n1", 7, 3_000));
        fixture.ask(new RenewNode("n1", 7, 1));

        var late = fixture.ask(new ExpireNode("n1", 7, 0));
        var right = fixture.ask(new ExpireNode("n1", 7, 1));
        var gone = fixture.ask(new RenewNode("n1", 7, 2));

        assertThat(late).isEqualTo(new NodeKnown(false, 7, 1));
        assertThat(right).isEqualTo(new NodeKnown(true, 0, 0));
        assertThat(gone).isEqualTo(new NodeKnown(false, 0, 0));
    }

    @Test
    void earlierIncarnationIsRefused() {
        fixture.ask(new OpenNode("n1", 7, 3_000));

        var late = fixture.ask(new OpenNode("n1", 6, 3_000));
        var again = fixture.ask(new OpenNode("n1", 7, 3_000));
        var next = fixture.ask(new OpenNode("n1", 8, 3_000));

        assertThat(late).isEqualTo(new NodeKnown(false, 7, 0));
        assertThat(again).isEqualTo(new NodeKnown(true, 7, 0));
        assertThat(next).isEqualTo(new NodeKnown(true, 8, 0));
    }

    @Test
    void recreatedCacheStartsEmpty() {
        fixture.written("alice", "1");
        var settings = new CacheSettings(1_000, Freshness.NEVER_EXPIRES, 0, 1_000, Backing.NONE);
        var again = new CacheCommand.Configure(USERS, 9, 9, settings, 1_000);

        var refused = fixture.ask(again);
        fixture.ask(new CacheCommand.Drop(USERS, 8));
        fixture.ask(again);

        assertThat(refused).isEqualTo(new Refused(Reason.EARLIER_CACHE, 1));
        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.MISSING);
        assertThat(fixture.view().birth()).isEqualTo(9);
    }

    @Test
    void idleMachineHasNoDeadline() {
        fixture.written("alice", "1");

        assertThat(fixture.machine().nextDeadline()).isEmpty();
    }
}
