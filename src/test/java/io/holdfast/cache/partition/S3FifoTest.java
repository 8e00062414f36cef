package io.holdfast.cache.partition;

import static io.holdfast.cache.partition.CacheFixture.USERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheQueryResult.Selection;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.CopyUse;
import io.holdfast.cache.Freshness;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Randomized
class S3FifoTest {

    private static final int ROOM = 100;
    private static final long BYTES = ROOM * (CacheLimits.ENTRY_OVERHEAD + 5);

    private CacheFixture cache = new CacheFixture(Backing.NONE, BYTES);
    private int lastKey = 10_000;

    private Selection select(List<CopyUse> uses) {
        return (Selection) cache.machine().query(new CacheQuery.SelectUnused(USERS, uses, 0, 0), cache.now());
    }

    private void write(String key, int size) {
        cache.written(key, "x".repeat(size));
        var victims = select(List.of()).victims();
        if (!victims.isEmpty()) {
            assertThat(cache.ask(new CacheCommand.Evict(USERS, victims)))
                    .isEqualTo(new CacheResult.Evicted(victims.size()));
        }
        assertThat(cache.view().bytes()).isLessThanOrEqualTo(BYTES);
    }

    private List<String> writeNew(int count, int readsOfEach) {
        var keys =
                Stream.generate(() -> Integer.toString(++lastKey)).limit(count).toList();
        for (var key : keys) {
            write(key, 0);
            IntStream.range(0, readsOfEach).forEach(_ -> read(key));
        }
        return keys;
    }

    private void read(String key) {
        cache.machine().query(new CacheQuery.UseEntry(CacheFixture.key(key)), cache.now());
    }

    private boolean isPresent(String key) {
        return cache.see(key).kind() == CacheQueryResult.Kind.PRESENT;
    }

    @Test
    void entriesThatWereReadOrOverwrittenOutlastColdWrites() {
        var keys = writeNew(3, 0);
        read(keys.get(0));
        write(keys.get(1), 0);

        writeNew(10 * ROOM, 0);

        assertThat(keys).map(this::isPresent).containsExactly(true, true, false);
    }

    @Test
    void formerlyHotEntriesMakeRoomForANewWorkingSet() {
        var former = writeNew(ROOM, 50);

        writeNew(5 * ROOM, 1);

        assertThat(former).noneMatch(this::isPresent);
    }

    @Test
    void keyThatReturnsAfterItsEvictionSkipsTheSmallQueue() {
        var first = writeNew(ROOM + 1, 0).getFirst();
        assertThat(isPresent(first)).isFalse();

        write(first, 0);
        writeNew(10 * ROOM, 0);

        assertThat(isPresent(first)).isTrue();
    }

    @Test
    void entryLargerThanTheSmallQueueIsNotEvictedOnArrival() {
        writeNew(2 * ROOM, 1);

        write("large", (int) BYTES / 2);

        assertThat(isPresent("large")).isTrue();
    }

    @Test
    void victimIsFoundWithoutAFullRoundWhenClientsHoldEverything() {
        var keys = writeNew(2 * ROOM, 1);
        cache.written("extra", "");

        int rounds = 0;
        List<String> previous = List.of();
        var candidates = select(List.of()).candidates();
        while (!candidates.equals(previous) && ++rounds < ROOM) {
            previous = candidates;
            candidates =
                    select(List.of(new CopyUse(previous.getFirst(), 0, true))).candidates();
        }

        assertThat(rounds).isBetween(2, ROOM / 2);
        assertThat(candidates).hasSize(1).isSubsetOf(keys);
    }

    @Test
    void dirtyEntriesAreNotSelected() {
        cache = new CacheFixture(Backing.REDIS, BYTES);
        cache.ask(new CacheCommand.AttachStore(USERS, 1, cache.view().store().life(), "run", 0));
        cache.written("dirty", "");
        var clean = new Victim("clean", cache.written("clean", "x".repeat((int) BYTES)));
        assertThat(select(List.of()).victims()).isEmpty();

        cache.ask(new CacheCommand.Clean(USERS, cache.view().store().life(), 1, List.of(clean)));

        assertThat(select(List.of()).victims()).containsExactly(clean);
    }

    static Stream<Named<Long>> seeds() {
        return Seeds.count(1).from(7).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void queuesHoldExactlyTheLiveEntriesAfterRandomCommands(long seed) {
        var random = new SplittableRandom(seed);
        for (int step = 0; step < 5_000; step++) {
            var key = "k" + random.nextInt(3 * ROOM);
            switch (random.nextInt(10)) {
                case 0 -> cache.ask(new CacheCommand.Delete(CacheFixture.key(key), CacheCommand.ANY_VERSION));
                case 1 -> cache.write(key, CacheFixture.newEntry("1", new Freshness(1_000, 0, 2_000), "tag"));
                case 2 -> cache.ask(new CacheCommand.Purge(USERS, List.of("tag"), random.nextBoolean()));
                case 3, 4, 5 -> read(key);
                default -> write(key, random.nextInt(200));
            }
            cache.pass(random.nextInt(300));
        }
        cache.ask(new CacheCommand.Configure(USERS, 1, 2, CacheSettings.DEFAULT, 1));

        assertThat(select(List.of()).candidates())
                .doesNotHaveDuplicates()
                .hasSize((int) cache.machine().entryCount())
                .hasSizeGreaterThan(ROOM / 2);
    }
}
