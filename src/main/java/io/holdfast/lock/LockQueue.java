package io.holdfast.lock;

import io.holdfast.core.RankedSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The waiters of one lock: conversions first, then all others, each in order of arrival. */
final class LockQueue {

    private static final LockMode[] MODES = LockMode.values();

    private final TreeMap<Long, LockWaiter> waiters = new TreeMap<>();
    /**
     * By mode, the keys of the waiters that may not be overtaken, to find a conflict without a walk through the queue. Null until the first one
     * arrives: most locks never have a queue, and there may be a million locks.
     */
    private @Nullable EnumMap<LockMode, RankedSet<Long>> reserved;

    Collection<LockWaiter> all() {
        return waiters.values();
    }

    /** The waiters with sort keys from {@code from} (inclusive) to {@code to} (exclusive), in order. */
    Collection<LockWaiter> before(long from, long to) {
        return waiters.subMap(from, to).values();
    }

    /** How many waiters with a lower sort key may not be overtaken. */
    int countReservedBefore(long sortKey) {
        return reservedBefore(sortKey).mapToInt(List::size).sum();
    }

    /** The first of the waiters with a lower sort key that may not be overtaken. */
    List<LockWaiter> firstReservedBefore(long sortKey, int limit) {
        return reservedBefore(sortKey)
                .flatMap(keys -> keys.stream().limit(limit))
                .sorted()
                .limit(limit)
                .map(key -> Objects.requireNonNull(waiters.get(key)))
                .toList();
    }

    private Stream<List<Long>> reservedBefore(long sortKey) {
        return reserved == null ? Stream.empty() : reserved.values().stream().map(keys -> keys.before(sortKey));
    }

    boolean isWaitedInBehind(long sortKey) {
        return waiters.higherKey(sortKey) != null;
    }

    /** Whether a waiter with a lower sort key may not be overtaken and conflicts with the mode. */
    boolean isReservedAgainst(LockMode mode, long sortKey) {
        if (reserved == null) {
            return false;
        }
        for (var other : MODES) {
            if (mode.conflictsWith(other)) {
                var keys = reserved.get(other);
                if (keys != null && !keys.isEmpty() && keys.first() < sortKey) {
                    return true;
                }
            }
        }
        return false;
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    void add(LockWaiter waiter, LockMode mode) {
        waiters.put(waiter.sortKey(), waiter);
        if (waiter.reserves()) {
            if (reserved == null) {
                reserved = new EnumMap<>(LockMode.class);
            }
            reserved.computeIfAbsent(mode, _ -> new RankedSet<>()).add(waiter.sortKey());
        }
    }

    void remove(LockWaiter waiter, LockMode mode) {
        waiters.remove(waiter.sortKey());
        var keys = reserved == null ? null : reserved.get(mode);
        if (keys != null) {
            keys.discard(waiter.sortKey());
        }
    }
}
