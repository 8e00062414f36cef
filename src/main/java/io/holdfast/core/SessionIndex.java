package io.holdfast.core;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * An index of what each session holds and waits for, in an order that depends on the current state alone, so that all
 * replicas iterate in the same order.
 *
 * @param <K> the keys of holds
 * @param <H> the holds
 */
public final class SessionIndex<K extends Comparable<K>, H> {

    /** A principal may hold this multiple of the free part of a table: on its own, 90 % of the table. */
    private static final int SHARE_FACTOR = 9;

    private static final class Entries<K, H> {
        private final TreeMap<K, H> holds = new TreeMap<>();
        private final TreeSet<TicketId> waits = new TreeSet<>();
        private final String principal;
        private int awaited;

        private Entries(String principal) {
            this.principal = principal;
        }
    }

    private final Entries<K, H> none = new Entries<>("");
    private final Map<SessionId, Entries<K, H>> bySession = new LinkedHashMap<>();
    private final Map<String, Integer> byPrincipal = new LinkedHashMap<>();
    private Function<SessionId, String> principals = _ -> "";

    /** Sets how the principal of a session is found. Called before anything is added. */
    public void attributeBy(Function<SessionId, String> principalOfSession) {
        principals = principalOfSession;
    }

    /**
     * Whether the principal must leave the rest of a table to others.
     *
     * @param size the number of resources in the table
     */
    public boolean hasFullShare(String principal, int size, int max) {
        return Math.min(size, byPrincipal.getOrDefault(principal, 0)) >= (long) SHARE_FACTOR * (max - size);
    }

    /** The principal that holds and awaits the most. */
    public LimitConsumer largestPrincipal() {
        return LimitConsumer.largestPrincipal(byPrincipal);
    }

    /** Reports the fullest session, and divides the machine's heap among the principals by their numbers of items. */
    public void reportUsage(UsageReport report, int sessionItemsMax, long heapBytes) {
        var fullest = bySession.keySet().stream().max(Comparator.comparingInt(this::count));
        var principal = fullest.map(session -> of(session).principal).orElse("");
        report.add(
                Limit.SESSION_ITEMS,
                LimitConsumer.principal(principal),
                fullest.map(this::count).orElse(0),
                sessionItemsMax);
        LimitConsumer.divideHeap(report, byPrincipal, heapBytes);
    }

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
        var entries = ensure(session);
        charge(entries, entries.holds.put(key, hold) == null ? 1 : 0);
    }

    public void removeHold(SessionId session, K key) {
        var entries = of(session);
        charge(entries, entries.holds.remove(key) == null ? 0 : -1);
        dropIfEmpty(session);
    }

    /** @param awaited the number of awaited resources that the session does not hold */
    public void addWait(SessionId session, TicketId ticket, int awaited) {
        var entries = ensure(session);
        entries.waits.add(ticket);
        entries.awaited += awaited;
        charge(entries, awaited);
    }

    /** @param awaited the value passed when the wait was added */
    public void removeWait(SessionId session, TicketId ticket, int awaited) {
        var entries = of(session);
        entries.waits.remove(ticket);
        entries.awaited -= awaited;
        charge(entries, -awaited);
        dropIfEmpty(session);
    }

    private void charge(Entries<K, H> entries, int items) {
        if (byPrincipal.merge(entries.principal, items, Integer::sum) == 0) {
            byPrincipal.remove(entries.principal);
        }
    }

    private Entries<K, H> of(SessionId session) {
        return bySession.getOrDefault(session, none);
    }

    private Entries<K, H> ensure(SessionId session) {
        return bySession.computeIfAbsent(session, _ -> new Entries<>(principals.apply(session)));
    }

    private void dropIfEmpty(SessionId session) {
        var entries = of(session);
        if (entries.holds.isEmpty() && entries.waits.isEmpty()) {
            bySession.remove(session);
        }
    }
}
