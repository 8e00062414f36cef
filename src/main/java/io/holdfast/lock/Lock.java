package io.holdfast.lock;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of one lock that is held, waited for or blocked by a lock-delay: its holders and its queue. */
final class Lock {

    /** {@link LockMode#values} makes a copy each time, and every request goes through these checks. */
    private static final LockMode[] MODES = LockMode.values();

    final LockName name;
    private final Map<Owner, LockHold> holders = new LinkedHashMap<>();
    private final LockQueue queue = new LockQueue();
    private final int[] held = new int[LockMode.COUNT];
    /**
     * For each mode, the time until which a lock-delay or minimum hold acts like a holder in that mode; 0 if none
     * does.
     */
    private final long[] delayEndMillis = new long[LockMode.COUNT];

    Lock(LockName name) {
        this.name = name;
    }

    @Nullable
    LockHold holdOf(Owner owner) {
        return holders.get(owner);
    }

    Collection<LockHold> holders() {
        return holders.values();
    }

    Collection<LockWaiter> queue() {
        return queue.all();
    }

    /** The waiters with sort keys from {@code from} (inclusive) to {@code to} (exclusive), in order. */
    Collection<LockWaiter> queueBefore(long from, long to) {
        return queue.before(from, to);
    }

    int countReservedBefore(LockWaiter waiter) {
        return queue.countReservedBefore(waiter.sortKey());
    }

    List<LockWaiter> firstReservedBefore(LockWaiter waiter, int limit) {
        return queue.firstReservedBefore(waiter.sortKey(), limit);
    }

    boolean isWaitedForBehind(long sortKey) {
        return queue.isWaitedInBehind(sortKey);
    }

    void add(LockHold hold) {
        holders.put(hold.owner(), hold);
        held[hold.mode.ordinal()]++;
    }

    void remove(LockHold hold) {
        holders.remove(hold.owner());
        held[hold.mode.ordinal()]--;
    }

    /** Changes the mode and the token of a hold. */
    void convert(LockHold hold, LockMode to, FencingToken token) {
        held[hold.mode.ordinal()]--;
        held[to.ordinal()]++;
        hold.mode = to;
        hold.token = token;
    }

    void add(LockWaiter waiter) {
        queue.add(waiter, waiter.mode(name));
    }

    void remove(LockWaiter waiter) {
        queue.remove(waiter, waiter.mode(name));
    }

    /** Treats the lock as held in this mode at least until the given time. */
    void delay(LockMode mode, long untilMillis) {
        delayEndMillis[mode.ordinal()] = Math.max(delayEndMillis[mode.ordinal()], untilMillis);
    }

    void open(LockMode mode) {
        delayEndMillis[mode.ordinal()] = 0;
    }

    long delayEndMillis(LockMode gone) {
        return delayEndMillis[gone.ordinal()];
    }

    /** Until when lock-delays and minimum holds block a request in this mode; 0 if none does. */
    long delayedUntilMillis(LockMode mode) {
        long until = 0;
        for (var gone : MODES) {
            if (mode.conflictsWith(gone)) {
                until = Math.max(until, delayEndMillis[gone.ordinal()]);
            }
        }
        return until;
    }

    /** Whether the lock has no holder, no waiter and no lock-delay, so that it need not be stored. */
    boolean isIdle() {
        return holders.isEmpty() && queue.isEmpty() && delayedUntilMillis(LockMode.X) == 0;
    }

    /** Whether a new request conflicts with a waiter that may not be overtaken. */
    boolean isReservedAgainst(LockMode mode) {
        return queue.isReservedAgainst(mode, Long.MAX_VALUE);
    }

    /**
     * Whether a new request can be granted at once: it conflicts with no holder, no lock-delay and no waiter that may
     * not be overtaken.
     */
    boolean admits(LockMode mode) {
        return !conflicts(held, mode) && !isReservedAgainst(mode) && delayedUntilMillis(mode) == 0;
    }

    /**
     * Whether the hold can be converted at once: only other holders, lock-delays and earlier conversions can prevent
     * it.
     */
    boolean admitsConversion(LockHold hold, LockMode to) {
        return !conflictsWithHolders(to, hold)
                && delayedUntilMillis(to) == 0
                && !queue.isReservedAgainst(to, LockWaiter.FIRST_KEY_OF_OTHERS);
    }

    /** Whether a waiter of this lock conflicts with no holder, no lock-delay and no earlier waiter. */
    boolean admits(LockWaiter waiter) {
        var mode = waiter.mode(name);
        return !isHeldAgainst(waiter, mode) && !queue.isReservedAgainst(mode, waiter.sortKey());
    }

    private boolean isHeldAgainst(LockWaiter waiter, LockMode mode) {
        return conflictsWithHolders(mode, waiter.conversion() ? holders.get(waiter.owner()) : null)
                || delayedUntilMillis(mode) > 0;
    }

    boolean conflictsWithHolders(LockMode mode, @Nullable LockHold own) {
        if (own == null) {
            return conflicts(held, mode);
        }
        held[own.mode.ordinal()]--;
        boolean conflict = conflicts(held, mode);
        held[own.mode.ordinal()]++;
        return conflict;
    }

    /** Checks whether a waiter can be granted all its other locks. */
    interface OtherLocksCheck {
        boolean admits(LockWaiter waiter, Lock but);
    }

    /** The first waiter that can be granted all its locks; null if there is none. */
    @Nullable
    LockWaiter next(OtherLocksCheck elsewhere) {
        var earlier = new int[LockMode.COUNT];
        for (var waiter : queue.all()) {
            var mode = waiter.mode(name);
            if (!conflicts(earlier, mode) && !isHeldAgainst(waiter, mode) && elsewhere.admits(waiter, this)) {
                return waiter;
            }
            earlier[mode.ordinal()] += waiter.reserves() ? 1 : 0;
            if (blocksAll(earlier)) {
                return null;
            }
        }
        return null;
    }

    /** Whether every mode conflicts with a holder or an earlier waiter, so that no later waiter can be granted. */
    private boolean blocksAll(int[] earlier) {
        for (var mode : MODES) {
            if (!conflicts(held, mode) && !conflicts(earlier, mode)) {
                return false;
            }
        }
        return true;
    }

    private static boolean conflicts(int[] counts, LockMode mode) {
        for (var other : MODES) {
            if (counts[other.ordinal()] > 0 && mode.conflictsWith(other)) {
                return true;
            }
        }
        return false;
    }

    /** The token of the current epoch, which all holders share; null if there is none. */
    @Nullable
    FencingToken token() {
        return holders.isEmpty() ? null : holders.values().iterator().next().token;
    }
}
