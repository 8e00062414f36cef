package io.holdfast.lock;

import io.holdfast.core.Event;
import io.holdfast.core.Stamp;
import io.holdfast.lock.AcquireOptions.OnDeadlock;
import io.holdfast.lock.AcquireOptions.VictimPolicy;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Resolves and records the deadlocks that a new wait causes. It aborts a victim's wait, and never revokes a hold. */
final class DeadlockResolver {

    private static final long RETRY_MILLIS = 100;
    private static final int RETRY_DOUBLED_MAX = 6;

    private final LockTable table;
    private final WaitForGraph graph;
    private final ArrayDeque<Deadlock> records = new ArrayDeque<>();
    private final VictimHistory victimHistory = new VictimHistory();
    private int recordedLinks;
    private long found;
    private long truncated;

    DeadlockResolver(LockTable table, WaitForGraph graph) {
        this.table = table;
        this.graph = graph;
    }

    /** Ends waits until no cycle passes through {@code closing}, the wait that has just begun. */
    void resolve(Stamp at, LockWaiter closing, List<Event> events) {
        while (table.tickets.waiting(closing.ticket()) != null) {
            var finding = graph.cycleThrough(closing);
            if (!finding.isCycle()) {
                truncated += finding.isTruncated() ? 1 : 0;
                return;
            }
            endVictimsWait(at, closing, finding.cycle(), events);
        }
    }

    private void endVictimsWait(Stamp at, LockWaiter closing, List<WaitForGraph.Edge> cycle, List<Event> events) {
        var victim = closing.options().victimPolicy() == VictimPolicy.SELF ? closing : chooseVictim(at, cycle);
        var owner = victim.owner();
        var held = table.holdsOf(owner).stream()
                .limit(LockQueries.SHOWN_MAX)
                .map(LockHold::grant)
                .toList();
        int times = victimHistory.note(owner, born(at, victim), at.millis());
        found++;
        record(new Deadlock(
                found,
                at.millis(),
                closing.owner(),
                owner,
                victim.ticket(),
                cycle.stream().map(Deadlock.Link::of).toList(),
                held,
                RETRY_MILLIS << Math.min(times - 1, RETRY_DOUBLED_MAX)));
        table.endWait(victim, LockTicketState.DEADLOCKED, found, events);
        events.add(new LockEvent.DeadlockBroken(victim.wants().getFirst().lock(), owner, found));
        if (victim.options().onDeadlock() == OnDeadlock.END_SESSION) {
            events.add(new LockEvent.VictimSessionEnded(owner));
        }
        table.promoteAll(at, victim.wants(), events);
    }

    /**
     * The victim: the wait with the lowest priority; among equals that of the youngest owner, then of the one with the
     * fewest locks, then the latest ticket.
     */
    private LockWaiter chooseVictim(Stamp at, List<WaitForGraph.Edge> cycle) {
        return cycle.stream()
                .map(WaitForGraph.Edge::waiter)
                .min(Comparator.comparingInt(
                                (LockWaiter waiter) -> waiter.options().deadlockPriority())
                        .thenComparing(Comparator.comparingLong((LockWaiter waiter) -> born(at, waiter))
                                .reversed())
                        .thenComparingInt(
                                waiter -> table.holdsOf(waiter.owner()).size())
                        .thenComparing(LockWaiter::ticket, Comparator.reverseOrder()))
                .orElseThrow();
    }

    /**
     * The age of the owner, as a log sequence: that of its oldest hold or of this wait, or the age that it keeps from
     * its last deadlock.
     */
    private long born(Stamp at, LockWaiter waiter) {
        long first = waiter.ticket().value();
        for (var hold : table.holdsOf(waiter.owner())) {
            first = Math.min(first, hold.sequence);
        }
        return victimHistory.born(waiter.owner(), at.millis(), first);
    }

    private void record(Deadlock deadlock) {
        records.addLast(deadlock);
        recordedLinks += deadlock.cycle().size();
        while (records.size() > LockLimits.RECORDS_MAX
                || (recordedLinks > LockLimits.RECORDED_LINKS_MAX && records.size() > 1)) {
            recordedLinks -= records.removeFirst().cycle().size();
        }
    }

    /** The recorded deadlocks, oldest first. */
    Collection<Deadlock> records() {
        return records;
    }

    @Nullable
    Deadlock record(long number) {
        for (var record : records) {
            if (record.number() == number) {
                return record;
            }
        }
        return null;
    }

    /** Total number of deadlocks detected in this cluster. */
    long found() {
        return found;
    }

    /** How many searches this node has aborted because too many owners wait. */
    long truncated() {
        return truncated;
    }

    VictimHistory victimHistory() {
        return victimHistory;
    }

    /** Restores the records of a snapshot. */
    void restore(long foundBefore, Collection<Deadlock> kept) {
        found = foundBefore;
        kept.forEach(this::record);
    }
}
