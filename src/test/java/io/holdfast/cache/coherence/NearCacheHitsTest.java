package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.core.Payload;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.SeededRandom;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures the hit rate of the near cache when it has room for only a part of the entries.
 *
 * <p>The requests are synthetic and drawn from a seed. Alternatively they are read from the file that {@code
 * -Dholdfast.trace} names, with one key per line, such as a published trace.
 */
@Concurrent
class NearCacheHitsTest {

    private static final CacheName CACHE = new CacheName("trace");
    private static final CopyGrant GRANT = new CopyGrant(1, 1, 1, false);
    private static final CachedValue HELD = new CachedValue(
            new EntryLookup(
                    Kind.PRESENT,
                    1,
                    new EntryContent("text/plain", false, new Payload(new byte[1_024])),
                    Freshness.NEVER_EXPIRES,
                    List.of(),
                    0,
                    Long.MAX_VALUE,
                    Long.MAX_VALUE,
                    false,
                    false,
                    1,
                    1),
            0);

    /** Tolerance: Caffeine admits some entries at random. */
    private static final double CHANCE = 0.002;

    private static final int[] REQUESTS = requests();
    private static final int DISTINCT = (int) Arrays.stream(REQUESTS).distinct().count();

    private static int[] requests() {
        var trace = System.getProperty("holdfast.trace");
        return trace == null ? Traces.drawn(new SeededRandom(42)) : Traces.read(Path.of(trace));
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 25, 50})
    void hitRatioIsAtLeastThatOfLru(int percent) {
        int room = DISTINCT * percent / 100;

        double near = hitsOfANode(room) / (double) REQUESTS.length;

        double lru = Replacements.hitsOfLeastRecentlyUsed(REQUESTS, room) / (double) REQUESTS.length;
        double optimum = Replacements.hitsOfTheOptimum(REQUESTS, room) / (double) REQUESTS.length;
        System.out.printf(
                "%d requests of %d keys, room for %d %%: hits %.1f %%, LRU %.1f %%, optimum %.1f %%%n",
                REQUESTS.length, DISTINCT, percent, near * 100, lru * 100, optimum * 100);
        assertThat(near).isGreaterThanOrEqualTo(lru - CHANCE).isLessThanOrEqualTo(optimum);
    }

    /** Reads through the near cache: fetches missing entries, and caches them if permitted. */
    private static int hitsOfANode(int room) {
        int weight = HELD.weight() + 2 * key(0).key().length();
        var near = new NearCache((long) room * weight, Runnable::run, (_, _) -> {});
        var node = new CacheAgent<>(near, 0);
        node.opened(GRANT.incarnation(), Long.MAX_VALUE);
        int hits = 0;
        for (int number : REQUESTS) {
            var key = key(number);
            var cachedCopy = near.get(key);
            if (cachedCopy != null && node.isReadable(cachedCopy, 1)) {
                hits++;
                continue;
            }
            var read = Objects.requireNonNull(node.beginRead(key, 1));
            assertThat(node.filled(read, new CacheAgent.Answer<>(GRANT, HELD, false, Long.MAX_VALUE), 1))
                    .isNotNull();
        }
        assertThat(near.bytes()).isLessThanOrEqualTo((long) room * weight);
        return hits;
    }

    private static CacheKey key(int number) {
        return new CacheKey(CACHE, "%09d".formatted(number));
    }

    @Test
    void optimalPolicyKeepsTheEntriesNeededSoonest() {
        int[] requests = {0, 1, 2, 0, 1, 3, 0, 1};

        assertThat(Replacements.hitsOfTheOptimum(requests, 2)).isEqualTo(4);
        assertThat(Replacements.hitsOfLeastRecentlyUsed(requests, 2)).isZero();
    }
}
