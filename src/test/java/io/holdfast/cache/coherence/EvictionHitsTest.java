package io.holdfast.cache.coherence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CopyUse;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.CacheMachine;
import io.holdfast.cache.protocol.CacheAgent;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.core.Stamp;
import io.holdfast.testing.DiscardingKeyValueStore;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Measures the hit ratio of a full cache with the real state machine, use survey and near caches. Each request goes to
 * one of three nodes at random, and a miss writes the entry.
 *
 * <p>The requests are synthetic, or read from the files that {@code -Dholdfast.trace} lists, separated by commas.
 */
@Slow
class EvictionHitsTest {

    private static final CacheName CACHE = new CacheName("trace");
    private static final CopyGrant GRANT = new CopyGrant(1, 1, 1, false);
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int FIRST_KEY = 100_000_000;
    private static final int KEY_LENGTH = 9;

    @Test
    void evictionByUseHitsMoreOftenThanLruOnAverage() {
        var traces = new LinkedHashMap<String, int[]>();
        var files = System.getProperty("holdfast.trace");
        if (files == null) {
            traces.put("Zipf", Arrays.copyOf(Traces.drawn(new SeededRandom(42)), 30_000));
        } else {
            Stream.of(files.split(",")).forEach(file -> traces.put(file, Traces.read(Path.of(file))));
        }
        double gain = 0;
        for (var trace : traces.entrySet()) {
            var requests = trace.getValue();
            int distinct = (int) Arrays.stream(requests).distinct().count();
            for (int percent : List.of(2, 10, 30)) {
                int room = distinct * percent / 100;
                double byUse = 100.0 * new Replay(room).hits(requests) / requests.length;
                double lru = 100.0 * Replacements.hitsOfLeastRecentlyUsed(requests, room) / requests.length;
                System.out.printf(
                        "MEASURED %s, room for %d %%: hits %.2f %%, LRU %.2f %%%n",
                        trace.getKey(), percent, byUse, lru);
                gain += byUse - lru;
            }
        }
        assertThat(gain).isPositive();
    }

    /** A home and three nodes, each of which has room for copies of a quarter of the cache. */
    private static final class Replay implements UseSurvey.Holders {
        private static final CacheCommand.NewEntry ENTRY =
                new CacheCommand.NewEntry(null, Freshness.NEVER_EXPIRES, List.of());

        private final CacheMachine machine = new CacheMachine(new DiscardingKeyValueStore());
        private final UseSurvey survey = new UseSurvey(
                query -> (CacheQueryResult.Selection) machine.query(query, 0), this, Duration.ofMinutes(1));
        private final Map<String, NearCache> copies = new HashMap<>();
        private final Map<String, CacheAgent<CachedValue>> agents = new HashMap<>();
        private final CachedValue value = new CachedValue(read(key(0)), 0);
        private final int room;
        private long sequence;

        Replay(int room) {
            this.room = room;
            apply(new CacheCommand.Configure(
                    CACHE, 1, 1, CacheSettings.DEFAULT, room * (CacheLimits.ENTRY_OVERHEAD + KEY_LENGTH)));
            for (var node : NODES) {
                var near = new NearCache(room * (value.weight() + 2L * KEY_LENGTH) / 4, Runnable::run, (_, _) -> {});
                var agent = new CacheAgent<>(near, 0);
                agent.opened(GRANT.incarnation(), Long.MAX_VALUE);
                copies.put(node, near);
                agents.put(node, agent);
            }
        }

        int hits(int[] requests) {
            var random = new SplittableRandom(42);
            int hits = 0;
            for (int number : requests) {
                hits += isHit(NODES.get(random.nextInt(NODES.size())), key(number)) ? 1 : 0;
            }
            assertThat(machine.entryCount()).isEqualTo(room);
            return hits;
        }

        private boolean isHit(String node, CacheKey key) {
            var copy = copies.get(node).get(key);
            if (copy != null) {
                copy.use();
                return true;
            }
            var agent = agents.get(node);
            agent.filled(agent.beginRead(key, 1), new CacheAgent.Answer<>(GRANT, value, false, Long.MAX_VALUE), 1);
            if (read(key).kind() != CacheQueryResult.Kind.MISSING) {
                return true;
            }
            if (apply(new CacheCommand.Write(key, ENTRY, CacheCommand.ANY_VERSION, null))
                            instanceof CacheResult.Written written
                    && written.crowded()) {
                var evict = new CacheCommand.Evict(CACHE, survey.select(CACHE, 0));
                copies.values().forEach(near -> evict.keys(near::remove));
                apply(evict);
            }
            return false;
        }

        private static CacheKey key(int number) {
            return new CacheKey(CACHE, Integer.toString(FIRST_KEY + number));
        }

        private CacheQueryResult.EntryLookup read(CacheKey key) {
            return (CacheQueryResult.EntryLookup) machine.query(new CacheQuery.UseEntry(key), 0);
        }

        /** Steps are far enough apart that evictions leave no tombstones. */
        private CacheResult apply(CacheCommand command) {
            sequence++;
            return machine.apply(new Stamp(sequence, sequence * CacheLimits.FILL_MILLIS_MAX), command)
                    .result();
        }

        @Override
        public List<String> of(CacheKey key) {
            return NODES;
        }

        @Override
        public CompletableFuture<List<CopyUse>> takeUses(String node, CacheName cache, List<String> keys) {
            return CompletableFuture.completedFuture(keys.stream()
                    .map(key -> new CopyUse(key, copies.get(node).takeHits(new CacheKey(cache, key)), false))
                    .filter(use -> use.hits() > 0)
                    .toList());
        }
    }
}
