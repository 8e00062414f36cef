package io.holdfast.cache.partition;

import static io.holdfast.cache.partition.CacheFixture.MINUTE;
import static io.holdfast.cache.partition.CacheFixture.USERS;
import static io.holdfast.cache.partition.CacheFixture.key;
import static io.holdfast.cache.partition.CacheFixture.newEntry;
import static io.holdfast.core.Command.ANY_VERSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Item;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheCommand.WriteAll;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.CacheSettings.EvictionOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operation without net growth succeeds at every limit of a cache and of its nodes. */
class NetGrowthTest {

    private static Item item(String key, int size, long ifVersion) {
        return new Item(key, newEntry("x".repeat(size), MINUTE), ifVersion);
    }

    private static Write write(String key, String value, String... tags) {
        return new Write(key(key), newEntry(value, MINUTE, tags), ANY_VERSION, null);
    }

    @ParameterizedTest
    @CsvSource({"NONE,NONE,SIZE_LIMIT,0", "NONE,USE,FULL,5", "REDIS,USE,BACKLOG,0"})
    void everyWriteSucceedsAtTheLimitUnlessItAdds(
            Backing backing, EvictionOrder eviction, CacheResult.Reason limit, int megabytes) {
        var cache = new CacheFixture(backing, 1 << 30);
        IntStream.range(0, megabytes).forEach(i -> cache.written("large" + i, "x".repeat(1 << 20)));
        cache.written("flag", "1");
        cache.written("a", "x".repeat(500));
        cache.written("b", "x".repeat(500));
        var settings = new CacheSettings(1, MINUTE, 0, 1_000, backing, false, eviction, CacheSettings.DEFAULT.copies());
        cache.ask(new CacheCommand.Configure(USERS, 1, 2, settings, 1));
        var commands = new ArrayList<CacheCommand>(List.of(
                write("flag", "0"),
                new CacheCommand.Increment(key("flag"), 1, MINUTE, ANY_VERSION, true, List.of()),
                batch(500, 500, false)));
        IntStream.of(900, 100, 501, 500).forEach(size -> commands.add(batch(size, 1_000 - size, true)));
        commands.add(batch(499, 1, false));

        assertThat(cache.ask(write("new", "1"))).isEqualTo(new CacheResult.Refused(limit, 0));
        for (var command : commands) {
            assertThat(cache.machine().growsBy(command)).isFalse();
            var result = cache.ask(command);
            command.keys(key ->
                    assertThat(cache.see(key.key()).version()).as("%s", result).isEqualTo(cache.sequence()));
        }
    }

    private static WriteAll batch(int first, int second, boolean atomic) {
        var items = List.of(item("a", first, ANY_VERSION), item("b", second, ANY_VERSION));
        return new WriteAll(USERS, items, atomic);
    }

    @Test
    void newKeysTagsAndLargerValuesNeedRoomOnTheNodes() {
        var cache = new CacheFixture();
        cache.written("a", "true");
        cache.written("b", "x".repeat(900));
        var mayOnlyGrow = new WriteAll(USERS, List.of(item("a", 200, ANY_VERSION), item("b", 1, 77)), false);

        assertThat(List.<CacheCommand>of(write("c", "1"), write("a", "1", "tag"), batch(65, 900, true), mayOnlyGrow))
                .allMatch(cache.machine()::growsBy);
        assertThat(cache.machine().growsBy(write("a", "false"))).isFalse();
    }
}
