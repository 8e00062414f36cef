package io.holdfast.cache.partition;

import static io.holdfast.cache.partition.CacheFixture.USERS;
import static io.holdfast.cache.partition.CacheFixture.key;
import static io.holdfast.cache.partition.CacheFixture.newEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.FillLease;
import io.holdfast.cache.Freshness;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Redistribution.OldGroup;
import io.holdfast.core.Stamp;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.InMemoryGroups;
import io.holdfast.testing.Rows;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Concurrent
class PartitionRedistributionTest {

    private static final long BYTES_MAX = 1_000_000;

    /** A data group of the cluster that was backed up. */
    private static final class Old {

        private final InMemoryKeyValueStore store = new InMemoryKeyValueStore();
        private final CacheFixture fixture;

        private Old(Backing backing, long millis) {
            fixture = new CacheFixture(store, CacheLimits.STEP_MAX, backing, BYTES_MAX);
            fixture.pass(millis);
        }
    }

    private static final class New {

        private final List<CacheMachine> machines = new ArrayList<>();
        private final InMemoryGroups groups;

        private New(int count, Old... olds) {
            long sequence = 0;
            long millis = 0;
            for (var old : olds) {
                sequence = Math.max(sequence, old.fixture.sequence());
                millis = Math.max(millis, old.fixture.now());
            }
            groups = InMemoryGroups.of(count, new Stamp(sequence, millis));
            var redistribution = new PartitionRedistribution(groups);
            for (var old : olds) {
                var rows = new Rows();
                old.fixture.machine().save(rows);
                var last = new Stamp(old.fixture.sequence(), old.fixture.now());
                redistribution.add(new OldGroup(last, millis - last.millis(), old.store), rows.source(), 1);
            }
            for (int group = 0; group < count; group++) {
                var rows = new Rows();
                redistribution.save(group, rows);
                var machine = new CacheMachine(groups.store(group));
                machine.load(rows.source(), 1);
                machines.add(machine);
            }
        }

        private CacheMachine home(String key) {
            return machines.get(groups.groupOf(key(key).rooted(), 0));
        }

        private EntryLookup see(String key) {
            return (EntryLookup) home(key)
                    .query(new CacheQuery.OfEntry(key(key)), groups.last().millis());
        }

        private List<PartView> views() {
            return machines.stream()
                    .map(machine -> (PartView) machine.query(
                            new CacheQuery.OfPart(USERS), groups.last().millis()))
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 8})
    void entriesKeepVersionContentAndTtl(int count) {
        var first = new Old(Backing.NONE, 0);
        var second = new Old(Backing.NONE, 5_000_000);
        for (int i = 0; i < 50; i++) {
            first.fixture.write("a" + i, newEntry("text" + i, new Freshness(60_000, 1_000, 2_000), "people"));
            second.fixture.write("b" + i, newEntry("text" + i, new Freshness(30_000, 0, 0)));
        }
        first.fixture.passUnseen(500);

        var restored = new New(count, first, second);

        for (int i = 0; i < 50; i++) {
            assertSame(first, restored, "a" + i);
            assertSame(second, restored, "b" + i);
        }
        assertThat(restored.views().stream().mapToLong(PartView::present).sum()).isEqualTo(100);
        assertThat(restored.views()).allSatisfy(view -> {
            assertThat(view.bytesMax()).isEqualTo(Math.ceilDiv(BYTES_MAX, count));
            assertThat(view.version()).isOne();
        });
    }

    private static void assertSame(Old old, New restored, String key) {
        var before = old.fixture.see(key);
        assertThat(before.kind()).isEqualTo(Kind.PRESENT);
        assertThat(restored.see(key))
                .usingRecursiveComparison()
                .ignoringFields("basis")
                .isEqualTo(before);
    }

    /** The first group's sequence is far ahead, so its purges would otherwise remove all entries of the second. */
    @Test
    void purgesAffectOnlyEntriesFromTheirOriginalGroup() {
        var first = new Old(Backing.NONE, 0);
        var second = new Old(Backing.NONE, 0);
        first.fixture.written("purged", "1", "people");
        first.fixture.write("stale", newEntry("1", new Freshness(60_000, 60_000, 0), "things"));
        for (int i = 0; i < 100; i++) {
            first.fixture.written("other", "1");
        }
        second.fixture.written("alice", "1", "people", "things");
        first.fixture.ask(new CacheCommand.Purge(USERS, List.of("people"), false));
        first.fixture.ask(new CacheCommand.Purge(USERS, List.of("things"), true));

        var restored = new New(1, first, second);

        assertThat(restored.see("purged").kind()).isEqualTo(Kind.MISSING);
        assertThat(restored.see("stale").freshMillis()).isZero();
        assertThat(restored.see("alice").kind()).isEqualTo(Kind.PRESENT);
        assertThat(restored.see("alice").freshMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void onlyFillLeasesOfTheNewClusterAreValid() {
        var old = new Old(Backing.NONE, 0);
        long basis = old.fixture.see("alice").basis();
        old.fixture.ask(new CacheCommand.Delete(key("alice"), CacheCommand.ANY_VERSION));
        var restored = new New(2, old);

        var refused = fill(restored, basis, 1_000);
        var taken = fill(restored, restored.see("alice").basis(), 1_001);

        assertThat(refused).isEqualTo(new CacheResult.Refused(Reason.FILL_VOID, 0));
        assertThat(taken).isInstanceOf(CacheResult.Written.class);
    }

    private static CacheResult fill(New restored, long basis, long sequence) {
        var write = new CacheCommand.Write(
                key("alice"),
                newEntry("1", Freshness.NEVER_EXPIRES),
                CacheCommand.ANY_VERSION,
                new FillLease(1, 1, basis));
        return restored.home("alice")
                .apply(new Stamp(sequence, restored.groups.last().millis()), write)
                .result();
    }

    @Test
    void allEntriesAreWrittenBackAgain() {
        var backing = Backing.values()[Backing.values().length - 1];
        var old = new Old(backing, 0);
        old.fixture.written("alice", "1");
        old.fixture.ask(new CacheCommand.Delete(key("bob"), CacheCommand.ANY_VERSION));

        var restored = new New(1, old);
        var machine = restored.machines.getFirst();
        machine.timePassed(new Stamp(1_000, restored.groups.last().millis()));

        assertThat(restored.views().getFirst().dirty()).isOne();
        assertThat(restored.see("alice").dirty()).isTrue();
    }

    @Test
    void cacheWithoutEvictionKeepsEntriesBeyondItsNewShare() {
        var old = new Old(Backing.NONE, 0);
        var settings = new CacheSettings(
                5_000,
                Freshness.NEVER_EXPIRES,
                0,
                1,
                Backing.NONE,
                false,
                CacheSettings.EvictionOrder.NONE,
                CacheSettings.CopyScope.ALL);
        old.fixture.ask(new CacheCommand.Configure(USERS, 1, 2, settings, settings.bytesMax()));
        for (int i = 0; i < 20; i++) {
            old.fixture.written("{a}" + i, "1");
        }
        var view = new CacheQuery.OfPrefix(USERS, "{a}");

        var home = new New(8, old).home("{a}");

        assertThat(home.query(view, 0)).isEqualTo(old.fixture.machine().query(view, 0));
        assertThat(home.entryCount()).isEqualTo(20);
        assertThat(home.query(new CacheQuery.SelectVictims(USERS, 10, 10), 0))
                .isEqualTo(new CacheQueryResult.Victims(List.of()));
    }
}
