package io.holdfast.cache.partition;

import static io.holdfast.cache.partition.CacheFixture.MINUTE;
import static io.holdfast.cache.partition.CacheFixture.USERS;
import static io.holdfast.cache.partition.CacheFixture.key;
import static io.holdfast.cache.partition.CacheFixture.newEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.AttachStore;
import io.holdfast.cache.CacheCommand.Clean;
import io.holdfast.cache.CacheCommand.Clear;
import io.holdfast.cache.CacheCommand.Delete;
import io.holdfast.cache.CacheCommand.Evict;
import io.holdfast.cache.CacheCommand.Increment;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.NoteMissing;
import io.holdfast.cache.CacheCommand.Purge;
import io.holdfast.cache.CacheCommand.Reload;
import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Cleaned;
import io.holdfast.cache.CacheResult.NotStored;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.Freshness;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.testing.Concurrent;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the write-back state of a cache with a backing store. */
@Concurrent
class WriteBackStateTest {

    private static final String RUN = "run1";

    private final CacheFixture fixture = new CacheFixture(new InMemoryKeyValueStore(), 2, Backing.REDIS, 1 << 30);

    @BeforeEach
    void meet() {
        meet(RUN, 0);
    }

    private void meet(String run, long found) {
        fixture.ask(new AttachStore(USERS, 1, store().life(), run, found));
    }

    private BackingStoreWatermark store() {
        return fixture.view().store();
    }

    private CacheResult clean(long mark, String key, long version) {
        return fixture.ask(new Clean(USERS, store().life(), mark, List.of(new Victim(key, version))));
    }

    /** Writes an entry and evicts it, so that only the store has it; returns its version there. */
    private long stored(String key, NewEntry newEntry) {
        long version = ((Written) fixture.write(key, newEntry)).version();
        clean(store().mark() + 1, key, version);
        fixture.ask(new Evict(USERS, List.of(new Victim(key, version))));
        assertThat(fixture.see(key).mayBeInStore()).isTrue();
        return version;
    }

    private FillLease lookup(String key) {
        return new FillLease(1, 1, fixture.see(key).basis());
    }

    private CacheResult reload(String key, long version, NewEntry newEntry, FillLease lookup) {
        return fixture.ask(
                new Reload(key(key), store().epoch(), version, newEntry, CacheQueryResult.NEVER_EXPIRES, lookup));
    }

    @Test
    void entryIsDirtyUntilItsVersionIsMarkedClean() {
        long first = fixture.written("alice", "1");
        long second = fixture.written("alice", "2");

        var early = clean(1, "alice", first);
        var dirty = fixture.dirty();
        var right = clean(2, "alice", second);

        assertThat(early).isEqualTo(new Cleaned(0));
        assertThat(dirty).hasSize(1);
        assertThat(right).isEqualTo(new Cleaned(1));
        assertThat(fixture.dirty()).isEmpty();
        assertThat(store().mark()).isEqualTo(2);
    }

    @Test
    void deletionsAreDirtyInVersionOrder() {
        fixture.written("alice", "1", "people");
        fixture.written("bob", "1");
        fixture.write("carol", newEntry("1", new Freshness(1_000, 0, 0)));
        fixture.ask(new Delete(key("bob"), CacheCommand.ANY_VERSION));
        fixture.ask(new Purge(USERS, List.of("people"), false));
        fixture.pass(0);
        fixture.pass(1_000);

        var dirty = fixture.dirty();

        assertThat(dirty).extracting(CacheQueryResult.DirtyRow::key).containsExactly("bob", "alice", "carol");
        assertThat(dirty).allMatch(CacheQueryResult.DirtyRow::gone);
        assertThat(dirty)
                .extracting(CacheQueryResult.DirtyRow::version)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void dirtyEntryIsNotEvicted() {
        long version = fixture.written("alice", "1");

        var evicted = fixture.ask(new Evict(USERS, List.of(new Victim("alice", version))));

        assertThat(evicted).isEqualTo(new CacheResult.Evicted(0));
        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.PRESENT);
    }

    @Test
    void writeBackWithADifferentStoreRunIdMarksNothingClean() {
        long version = fixture.written("alice", "1");
        long before = store().life();
        meet("run2", 0);

        var late = fixture.ask(new Clean(USERS, before, 1, List.of(new Victim("alice", version))));

        assertThat(late).isEqualTo(new Cleaned(0));
        assertThat(store().mark()).isZero();
    }

    @Test
    void intactStoreIsNotRewritten() {
        clean(7, "alice", fixture.written("alice", "1"));
        long epoch = store().epoch();

        meet("run2", 7);

        assertThat(store().epoch()).isEqualTo(epoch);
        assertThat(fixture.dirty()).isEmpty();
    }

    @Test
    void storeThatLostDataIsRewrittenIncrementally() {
        for (int i = 0; i < 7; i++) {
            clean(i + 1, "key" + i, fixture.written("key" + i, "1"));
        }
        long epoch = store().epoch();
        meet("run2", 3);
        var victim = new Victim("key5", fixture.see("key5").version());

        var evicted = fixture.ask(new Evict(USERS, List.of(victim)));
        boolean atOnce = fixture.see("key6").dirty();
        int steps = fixture.pass(0);

        assertThat(evicted).isEqualTo(new CacheResult.Evicted(0));
        assertThat(atOnce).isTrue();
        assertThat(steps).isGreaterThan(2);
        assertThat(fixture.dirty()).hasSize(7);
        assertThat(store().epoch()).isGreaterThan(epoch);
        assertThat(store().mark()).isZero();
    }

    /** Otherwise a delayed write-back could omit older rows, and so hide that the store has lost them. */
    @Test
    void dirtyEntryWaitsUntilAllOlderEntriesAreMarkedDirty() {
        for (int i = 0; i < 7; i++) {
            clean(i + 1, "key" + i, fixture.written("key" + i, "1"));
        }
        fixture.written("dirty", "1");
        meet("run2", 3);
        fixture.written("new", "1");

        var first = fixture.dirty();
        fixture.tick();
        var second = fixture.dirty();
        fixture.pass(0);

        assertThat(first).isEmpty();
        assertThat(second).extracting(CacheQueryResult.DirtyRow::key).containsExactly("key0", "key1");
        assertThat(fixture.dirty()).hasSize(9);
        assertThat(fixture.dirty())
                .extracting(CacheQueryResult.DirtyRow::version)
                .isSorted();
    }

    @Test
    void observationFromBeforeTheStoreWasReattachedIsIgnored() {
        clean(7, "alice", fixture.written("alice", "1"));
        long before = store().life();
        meet("run2", 7);

        fixture.ask(new AttachStore(USERS, 1, before, "run1", 0));

        assertThat(store().run()).isEqualTo("run2");
        assertThat(fixture.dirty()).isEmpty();
    }

    @Test
    void entryReloadedFromTheStoreIsClean() {
        long version = stored("alice", newEntry("1", MINUTE));

        var result = reload("alice", version, newEntry("1", MINUTE), lookup("alice"));

        assertThat(result).isInstanceOf(Written.class);
        assertThat(fixture.see("alice").content()).isEqualTo(CacheFixture.text("1"));
        assertThat(fixture.see("alice").version()).isGreaterThan(version);
        assertThat(fixture.dirty()).isEmpty();
    }

    @Test
    void entryChangedSinceItsLookupIsNotReloaded() {
        long version = stored("alice", newEntry("1", MINUTE));
        var lookup = lookup("alice");
        fixture.ask(new Delete(key("alice"), CacheCommand.ANY_VERSION));
        var first = reload("alice", version, newEntry("1", MINUTE), lookup);
        clean(9, "alice", fixture.dirty().getFirst().version());

        var second = reload("alice", version, newEntry("1", MINUTE), lookup);

        assertThat(first).isEqualTo(new Refused(Reason.FILL_VOID, 0));
        assertThat(second).isEqualTo(new Refused(Reason.FILL_VOID, 0));
        assertThat(fixture.see("alice").mayBeInStore())
                .as("it is known that the store has its end")
                .isFalse();
    }

    @Test
    void entryFromAnotherEpochIsNotReloaded() {
        long version = stored("alice", newEntry("1", MINUTE));
        var lookup = lookup("alice");
        long epoch = store().epoch();
        meet("run2", 0);

        var late = fixture.ask(new Reload(
                key("alice"), epoch, version, newEntry("1", MINUTE), CacheQueryResult.NEVER_EXPIRES, lookup));

        assertThat(late).isEqualTo(new Refused(Reason.FILL_VOID, 0));
    }

    @Test
    void clearStartsANewEpochAndLeavesNoDirtyEntries() {
        fixture.written("alice", "1");
        long version = stored("bob", newEntry("1", MINUTE));
        long epoch = store().epoch();
        fixture.ask(new Clear(USERS));
        fixture.pass(0);
        var lookup = lookup("bob");

        var late = fixture.ask(
                new Reload(key("bob"), epoch, version, newEntry("1", MINUTE), CacheQueryResult.NEVER_EXPIRES, lookup));

        assertThat(late).isEqualTo(new Refused(Reason.FILL_VOID, 0));
        assertThat(store().epoch()).isGreaterThan(epoch);
        assertThat(fixture.dirty()).isEmpty();
    }

    @Test
    void purgedEntryIsNotReloadedAndItsDeletionIsWrittenBack() {
        var people = newEntry("1", MINUTE, "people");
        long version = stored("alice", people);
        fixture.ask(new Purge(USERS, List.of("people"), false));
        fixture.ask(new Purge(USERS, List.of("people"), true));
        fixture.pass(CacheLimits.FILL_MILLIS_MAX + 1);

        reload("alice", version, people, lookup("alice"));

        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.MISSING);
        assertThat(fixture.dirty()).singleElement().matches(CacheQueryResult.DirtyRow::gone);
    }

    @Test
    void softPurgedEntryIsReloadedAsStale() {
        var people = newEntry("1", new Freshness(60_000, 120_000, 0), "people");
        long version = stored("alice", people);
        fixture.ask(new Purge(USERS, List.of("people"), true));
        fixture.pass(1_000);

        reload("alice", version, people, lookup("alice"));

        assertThat(fixture.see("alice").kind()).isEqualTo(Kind.PRESENT);
        assertThat(fixture.see("alice").freshMillis()).isEqualTo(-1_000);
    }

    @Test
    void commandThatDependsOnAStoreOnlyEntryNeedsALookup() {
        stored("alice", newEntry("1", MINUTE));
        var elsewhere = new Refused(Reason.ELSEWHERE, 0);

        assertThat(fixture.ask(new Increment(key("alice"), 1, MINUTE, CacheCommand.ANY_VERSION)))
                .isEqualTo(elsewhere);
        assertThat(fixture.ask(new Write(key("alice"), newEntry("2", MINUTE), CacheCommand.NO_VERSION, null)))
                .isEqualTo(elsewhere);
        assertThat(fixture.ask(new Delete(key("alice"), CacheCommand.SOME_VERSION)))
                .isEqualTo(elsewhere);
    }

    @Test
    void recordedStoreMissAvoidsLookupsForAWhile() {
        var noted = fixture.ask(new NoteMissing(key("alice"), lookup("alice")));
        var write = new Write(key("alice"), newEntry("2", MINUTE), CacheCommand.NO_VERSION, null);
        var early = fixture.see("alice").mayBeInStore();
        fixture.pass(CacheLimits.FILL_MILLIS_MAX + 1);

        assertThat(noted).isEqualTo(new NotStored());
        assertThat(early).isFalse();
        assertThat(fixture.ask(write)).isEqualTo(new Refused(Reason.ELSEWHERE, 0));
        fixture.ask(new NoteMissing(key("alice"), lookup("alice")));
        assertThat(fixture.ask(write)).isInstanceOf(Written.class);
    }

    @Test
    void storeMissIsNotRecordedIfTheKeyHasChanged() {
        var lookup = lookup("alice");
        stored("alice", newEntry("1", MINUTE));

        assertThat(fixture.ask(new NoteMissing(key("alice"), lookup))).isEqualTo(new Refused(Reason.FILL_VOID, 0));
    }

    @Test
    void dirtyBytesAreLimitedToHalfTheCapacity() {
        var small = new CacheFixture(Backing.REDIS, 2_000);
        for (int i = 0; i < 5; i++) {
            small.written("key" + i, "1");
        }
        var behind = new Refused(Reason.BACKLOG, 0);

        assertThat(small.write("key5", newEntry("1", MINUTE))).isEqualTo(behind);
        assertThat(small.ask(new Delete(key("other"), CacheCommand.ANY_VERSION)))
                .isEqualTo(behind);
        assertThat(small.ask(new Delete(key("key1"), CacheCommand.ANY_VERSION)))
                .isInstanceOf(CacheResult.Deleted.class);
    }

    @Test
    void storedEntrySurvivesMorePurgesOfOtherTagsThanAreTracked() {
        var kept = newEntry("1", MINUTE, "kept");
        var purged = newEntry("1", MINUTE, "kept", "tag0");
        long keptVersion = stored("alice", kept);
        long purgedVersion = stored("bob", purged);
        for (int i = 0; i < 2 * CacheLimits.FLOORS_MAX; i++) {
            fixture.ask(new Purge(USERS, List.of("tag" + i), false, true));
            fixture.pass(0);
        }
        long laterVersion = stored("carol", purged);

        assertThat(reload("alice", keptVersion, kept, lookup("alice"))).isInstanceOf(Written.class);
        assertThat(reload("bob", purgedVersion, purged, lookup("bob"))).isInstanceOf(CacheResult.Deleted.class);
        assertThat(reload("carol", laterVersion, purged, lookup("carol"))).isInstanceOf(Written.class);
        assertThat(fixture.view().tally().presumedPurged()).isOne();
    }

    @Test
    void purgeSummaryMissesNoPurgeAndRarelyMatchesOtherTags() {
        var summary = new PurgeSummary(new PartitionStorage(new InMemoryKeyValueStore(), 1));
        IntStream.range(0, 100_000).forEach(i -> summary.add("order-" + i, 2));
        IntPredicate matches = i -> summary.mayHaveEnded(1, List.of("order-" + i));

        assertThat(IntStream.range(0, 10_000).allMatch(matches)).isTrue();
        assertThat(IntStream.range(100_000, 110_000).filter(matches).count()).isBetween(100L, 200L);
    }
}
