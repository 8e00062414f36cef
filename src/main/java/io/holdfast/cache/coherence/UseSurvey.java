package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.SelectUnused;
import io.holdfast.cache.CacheQueryResult.Selection;
import io.holdfast.cache.CopyUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Selects victims at the home of a data group's entries. The home does not see hits in copies, so it asks the holders
 * of its candidates for them, and selects again until it has asked about all victims.
 */
final class UseSurvey {

    private static final int LOOKAHEAD_GROWTH = 4;

    /** The nodes with copies of the group's entries. */
    interface Holders {

        List<String> of(CacheKey key);

        /** The result is null if the node does not answer. */
        CompletableFuture<@Nullable List<CopyUse>> takeUses(String node, CacheName cache, List<String> keys);
    }

    private final Function<SelectUnused, Selection> replica;
    private final Holders holders;
    private final Duration timeLimit;

    /** A hit is reported only once, so a concurrent survey would take the entry for unused. */
    private final ReentrantLock lock = new ReentrantLock();

    /** @param timeLimit after this time, a survey starts no further round and returns its current victims */
    UseSurvey(Function<SelectUnused, Selection> replica, Holders holders, Duration timeLimit) {
        this.replica = replica;
        this.holders = holders;
        this.timeLimit = timeLimit;
    }

    List<Victim> select(CacheName cache, int minimum) {
        lock.lock();
        try {
            return survey(cache, minimum);
        } finally {
            lock.unlock();
        }
    }

    private List<Victim> survey(CacheName cache, int minimum) {
        long deadline = System.nanoTime() + timeLimit.toNanos();
        var surveyed = new HashSet<String>();
        var silent = new HashSet<String>();
        List<CopyUse> uses = List.of();
        int lookahead = 0;
        while (true) {
            var selection = replica.apply(new SelectUnused(cache, uses, lookahead, minimum));
            var victims = selection.victims();
            if (victims.stream().map(Victim::key).allMatch(surveyed::contains) || System.nanoTime() - deadline > 0) {
                return victims;
            }
            uses = collect(
                    cache, selection.candidates().stream().filter(surveyed::add).toList(), silent);
            if (uses.isEmpty()) {
                return victims;
            }
            lookahead = Math.min(LOOKAHEAD_GROWTH * (lookahead + uses.size()), CacheLimits.EVICTION_MAX);
        }
    }

    /** @param silent the nodes that have failed to answer in this survey, and are not asked again */
    private List<CopyUse> collect(CacheName cache, List<String> keys, Set<String> silent) {
        var keysByNode = new HashMap<String, List<String>>();
        for (var key : keys) {
            for (var node : holders.of(new CacheKey(cache, key))) {
                keysByNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(key);
            }
        }
        keysByNode.keySet().removeAll(silent);
        var answers = new HashMap<String, CompletableFuture<@Nullable List<CopyUse>>>();
        keysByNode.forEach((node, held) -> answers.put(node, holders.takeUses(node, cache, held)));
        var uses = new ArrayList<CopyUse>();
        answers.forEach((node, answer) -> {
            var reported = answer.join();
            if (reported == null) {
                silent.add(node);
            } else {
                uses.addAll(reported);
            }
        });
        return uses;
    }
}
