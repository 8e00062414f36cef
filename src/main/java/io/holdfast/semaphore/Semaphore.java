package io.holdfast.semaphore;

import io.holdfast.core.FencingToken;
import io.holdfast.core.Owner;
import io.holdfast.core.Ranges;
import io.holdfast.core.RankedSet;
import io.holdfast.core.TicketId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of one semaphore: its size, its holds, and its queue in order of arrival. */
final class Semaphore {

    final SemaphoreName name;

    /** The principal whose quota the semaphore counts towards; null if there is none. */
    final @Nullable String creator;

    int permits;
    boolean drained;
    private int held;
    private final TreeMap<SemaphoreHold.Key, SemaphoreHold> holds = new TreeMap<>();
    private final Map<TicketId, SemaphoreWaiter> queue = new LinkedHashMap<>();

    /** The keys of the queue, for the position of a waiter. */
    private final RankedSet<TicketId> order = new RankedSet<>();

    private final Map<Owner, TicketId> tickets = new LinkedHashMap<>();

    Semaphore(SemaphoreName name, int permits, boolean drained, @Nullable String creator) {
        this.name = name;
        this.permits = permits;
        this.drained = drained;
        this.creator = creator;
    }

    Collection<SemaphoreHold> holds() {
        return holds.values();
    }

    @Nullable
    SemaphoreHold hold(SemaphoreHold.Key key) {
        return holds.get(key);
    }

    /** The holds of a session with this token, one for each of its owners that has one. */
    List<SemaphoreHold> holds(Owner first, FencingToken token) {
        var from = new SemaphoreHold.Key(name, token, first);
        return Ranges.stream(holds.tailMap(from).values())
                .takeWhile(hold -> hold.key.token().equals(token)
                        && hold.key.owner().session().equals(first.session()))
                .toList();
    }

    boolean hasGranted(FencingToken token) {
        var first = holds.ceilingKey(new SemaphoreHold.Key(name, token, Owner.FIRST));
        return first != null && first.token().equals(token);
    }

    Collection<SemaphoreWaiter> queue() {
        return queue.values();
    }

    SemaphoreWaiter waiter(TicketId ticket) {
        var waiter = queue.get(ticket);
        if (waiter == null) {
            throw new IllegalStateException("no such waiter on " + name + ": " + ticket);
        }
        return waiter;
    }

    /** How many waiters came before this one. */
    int countBefore(TicketId ticket) {
        return order.before(ticket).size();
    }

    /** The one ticket with which the owner waits for this semaphore; null if it does not wait. */
    @Nullable
    TicketId ticketOf(Owner owner) {
        return tickets.get(owner);
    }

    void add(SemaphoreHold hold) {
        holds.put(hold.key, hold);
        held += hold.permits;
    }

    void remove(SemaphoreHold hold) {
        holds.remove(hold.key);
        held -= hold.permits;
    }

    void giveBack(SemaphoreHold hold, int count) {
        hold.permits -= count;
        held -= count;
    }

    void add(SemaphoreWaiter waiter) {
        queue.put(waiter.ticket(), waiter);
        order.add(waiter.ticket());
        tickets.put(waiter.owner(), waiter.ticket());
    }

    void remove(SemaphoreWaiter waiter) {
        queue.remove(waiter.ticket());
        order.discard(waiter.ticket());
        tickets.remove(waiter.owner());
    }

    boolean isUnused() {
        return holds.isEmpty() && queue.isEmpty();
    }

    /** How many permits are held. */
    int held() {
        return held;
    }

    int available() {
        return Math.max(0, permits - held);
    }

    boolean grants(int count) {
        return !drained && count <= available();
    }

    /**
     * The first waiter, if there are enough permits for it; otherwise null, because later waiters never overtake it.
     */
    @Nullable
    SemaphoreWaiter next() {
        if (queue.isEmpty()) {
            return null;
        }
        var first = queue.values().iterator().next();
        return grants(first.permits()) ? first : null;
    }
}
