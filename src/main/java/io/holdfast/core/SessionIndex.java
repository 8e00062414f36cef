package io.holdfast.core;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An index of what each session holds and waits for, in an order that depends on the current state alone, so that all
 * replicas iterate in the same order.
 *
 * @param <K> the keys of holds
 * @param <H> the holds
 */
public final class SessionIndex<K extends Comparable<K>, H> {

    private static final class Entries<K, H> {
        private final TreeMap<K, H> holds = new TreeMap<>();
        private final TreeSet<TicketId> waits = new TreeSet<>();
        private int awaited;
    }

    private final Entries<K, H> none = new Entries<>();
    private final Map<SessionId, Entries<K, H>> bySession = new LinkedHashMap<>();

    public boolean has(SessionId session) {
        return bySession.containsKey(session);
    }

    /** How many resources the session holds or waits for. */
    public int count(SessionId session) {
        var entries = of(session);
        return entries.holds.size() + entries.awaited;
    }

    public SortedMap<K, H> holds(SessionId session) {
        return of(session).holds;
    }

    public SortedSet<TicketId> waits(SessionId session) {
        return of(session).waits;
    }

    public void addHold(SessionId session, K key, H hold) {
        ensure(session).holds.put(key, hold);
    }

    public void removeHold(SessionId session, K key) {
        of(session).holds.remove(key);
        dropIfEmpty(session);
    }

    /** @param awaited the number of awaited resources that the session does not hold */
    public void addWait(SessionId session, TicketId ticket, int awaited) {
        var entries = ensure(session);
        entries.waits.add(ticket);
        entries.awaited += awaited;
    }

    /** @param awaited the value passed when the wait was added */
    public void removeWait(SessionId session, TicketId ticket, int awaited) {
        var entries = of(session);
        entries.waits.remove(ticket);
        entries.awaited -= awaited;
        dropIfEmpty(session);
    }

    private Entries<K, H> of(SessionId session) {
        return bySession.getOrDefault(session, none);
    }

    private Entries<K, H> ensure(SessionId session) {
        return bySession.computeIfAbsent(session, _ -> new Entries<>());
    }

    private void dropIfEmpty(SessionId session) {
        var entries = of(session);
        if (entries.holds.isEmpty() && entries.waits.isEmpty()) {
            bySession.remove(session);
        }
    }
}
