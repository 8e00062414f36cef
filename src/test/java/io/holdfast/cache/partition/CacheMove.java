package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.core.Payload;
import io.holdfast.testing.SeededRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A random cache operation. It is valid in any state, so the shrinker can remove any operation from a sequence. */
sealed interface CacheMove {

    List<CacheName> CACHES = List.of(new CacheName("a"), new CacheName("b"));
    List<String> KEYS = List.of("k", "l", "m", "n", "ö");
    List<String> TAGS = List.of("x", "y", "z");

    /** How a version condition is chosen: any, none, some, the current version, or one that never existed. */
    enum Condition {
        ANY,
        NONE,
        SOME,
        CURRENT,
        WRONG
    }

    record ConfigureMove(CacheName cache, int births, boolean newer, CacheSettings settings, long bytesMax)
            implements CacheMove {}

    record DropMove(CacheName cache, int births) implements CacheMove {}

    /** @param basis age of the fill lease in steps; negative for a write without a lease */
    record WriteMove(CacheName cache, String key, NewEntry draft, Condition condition, int basis)
            implements CacheMove {}

    record DeleteMove(CacheName cache, String key, Condition condition) implements CacheMove {}

    record IncrementMove(CacheName cache, String key, long by, Freshness windows, Condition condition)
            implements CacheMove {}

    record TouchMove(CacheName cache, String key, Freshness windows, Condition condition) implements CacheMove {}

    record WriteAllMove(
            CacheName cache, List<String> keys, List<NewEntry> drafts, List<Condition> conditions, boolean atomic)
            implements CacheMove {}

    record DeleteAllMove(CacheName cache, List<String> keys, List<Condition> conditions, boolean atomic)
            implements CacheMove {}

    record PurgeMove(CacheName cache, List<String> tags, boolean soft) implements CacheMove {}

    record ClearMove(CacheName cache) implements CacheMove {}

    /** @param outdated whether the eviction refers to versions that no longer exist */
    record EvictMove(CacheName cache, int most, boolean outdated) implements CacheMove {}

    /** @param place selects one of the dirty entries */
    record WriteBack(CacheName cache, int place, boolean outdated) implements CacheMove {}

    /** The backing store has restarted. */
    record AttachStoreMove(CacheName cache, boolean lost) implements CacheMove {}

    /**
     * An entry is loaded from the backing store.
     *
     * @param basis age of the lookup in steps
     */
    record LookUp(CacheName cache, String key, int basis) implements CacheMove {}

    record Pass(long millis) implements CacheMove {}

    /** Saves the state machine and its key-value store, and loads them into a new instance. */
    record Reload() implements CacheMove {}

    static List<CacheMove> draw(SeededRandom seededRandom, int count) {
        var moves = new ArrayList<CacheMove>(count);
        boolean tight = seededRandom.percent(30);
        CACHES.forEach(cache -> moves.add(make(seededRandom, cache, tight, 0)));
        while (moves.size() < count) {
            moves.add(draw(seededRandom, tight));
        }
        return moves;
    }

    private static CacheMove draw(SeededRandom seededRandom, boolean tight) {
        var cache = seededRandom.percent(80) ? CACHES.getFirst() : CACHES.getLast();
        var key = seededRandom.pick(KEYS);
        if (seededRandom.percent(4)) {
            return new TouchMove(cache, key, freshness(seededRandom), condition(seededRandom));
        }
        int dice = seededRandom.below(100);
        if (dice < 27) {
            int basis = seededRandom.percent(60) ? -1 : seededRandom.below(12);
            return new WriteMove(
                    cache, key, newEntry(seededRandom, seededRandom.percent(10)), condition(seededRandom), basis);
        }
        if (dice < 35) {
            return new DeleteMove(cache, key, condition(seededRandom));
        }
        if (dice < 42) {
            long by = seededRandom.percent(85) ? seededRandom.between(-5, 5) : seededRandom.bits();
            return new IncrementMove(cache, key, by, freshness(seededRandom), condition(seededRandom));
        }
        if (dice < 48) {
            return batch(seededRandom, cache);
        }
        if (dice < 56) {
            return new PurgeMove(cache, keysOf(seededRandom, TAGS), seededRandom.percent(50));
        }
        if (dice < 58) {
            return new ClearMove(cache);
        }
        if (dice < 62) {
            return new EvictMove(cache, 1 + seededRandom.below(3), seededRandom.percent(20));
        }
        if (dice < 70) {
            return new WriteBack(cache, seededRandom.below(3), seededRandom.percent(20));
        }
        if (dice < 74) {
            return new LookUp(cache, key, seededRandom.percent(70) ? 0 : seededRandom.below(12));
        }
        if (dice < 75) {
            return new AttachStoreMove(cache, seededRandom.percent(40));
        }
        if (dice < 77) {
            return seededRandom.percent(70)
                    ? make(seededRandom, cache, tight, seededRandom.percent(20) ? 1 : 0)
                    : new DropMove(cache, seededRandom.percent(30) ? 0 : -1);
        }
        return dice < 97 ? new Pass(seededRandom.percent(95) ? seededRandom.between(0, 1_200) : 61_000) : new Reload();
    }

    private static ConfigureMove make(SeededRandom seededRandom, CacheName cache, boolean tight, int births) {
        long bytesMax = tight ? 2_000_000 + seededRandom.below(4_000_000) : 1 << 30;
        var backing = cache.equals(CACHES.getFirst()) ? Backing.NONE : seededRandom.pick(List.of(Backing.values()));
        boolean keeps = backing == Backing.NONE && seededRandom.percent(30);
        var eviction = keeps ? CacheSettings.EvictionOrder.NONE : CacheSettings.EvictionOrder.USE;
        return new ConfigureMove(
                cache,
                births,
                seededRandom.percent(80),
                new CacheSettings(
                        bytesMax,
                        Freshness.NEVER_EXPIRES,
                        0,
                        1_000,
                        backing,
                        false,
                        eviction,
                        CacheSettings.CopyScope.ALL),
                keeps ? 400 + seededRandom.below(700) : bytesMax);
    }

    private static CacheMove batch(SeededRandom seededRandom, CacheName cache) {
        var keys = keysOf(seededRandom, KEYS);
        var conditions = keys.stream().map(_ -> condition(seededRandom)).toList();
        boolean atomic = seededRandom.percent(50);
        return seededRandom.percent(60)
                ? new WriteAllMove(
                        cache,
                        keys,
                        keys.stream().map(_ -> newEntry(seededRandom, false)).toList(),
                        conditions,
                        atomic)
                : new DeleteAllMove(cache, keys, conditions, atomic);
    }

    private static List<String> keysOf(SeededRandom seededRandom, List<String> all) {
        var some = new ArrayList<String>();
        all.forEach(each -> {
            if (seededRandom.percent(40)) {
                some.add(each);
            }
        });
        return some.isEmpty() ? List.of(seededRandom.pick(all)) : some;
    }

    private static Condition condition(SeededRandom seededRandom) {
        return seededRandom.percent(70) ? Condition.ANY : seededRandom.pick(List.of(Condition.values()));
    }

    private static NewEntry newEntry(SeededRandom seededRandom, boolean large) {
        var tags = TAGS.stream().filter(_ -> seededRandom.percent(30)).toList();
        return new NewEntry(
                seededRandom.percent(12) ? null : content(seededRandom, large), freshness(seededRandom), tags);
    }

    private static EntryContent content(SeededRandom seededRandom, boolean large) {
        var bytes = seededRandom.percent(40)
                ? Integer.toString(seededRandom.below(20) - 10).getBytes(StandardCharsets.UTF_8)
                : new byte[large ? 500_000 + seededRandom.below(500_000) : seededRandom.below(20)];
        return new EntryContent(
                seededRandom.percent(80) ? "text/plain" : "image/png", seededRandom.percent(10), new Payload(bytes));
    }

    private static Freshness freshness(SeededRandom seededRandom) {
        return new Freshness(
                seededRandom.percent(40) ? 0 : 1 + seededRandom.below(3_000),
                seededRandom.percent(50) ? 0 : 1 + seededRandom.below(1_500),
                seededRandom.percent(50) ? 0 : 1 + seededRandom.below(3_000));
    }
}
