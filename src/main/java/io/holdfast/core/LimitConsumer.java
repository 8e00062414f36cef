package io.holdfast.core;

import java.util.Map;

/**
 * Something that uses up a {@link Limit}.
 *
 * @param kind {@code principal}, or a kind of resource such as {@code queue}
 */
public record LimitConsumer(String kind, String name) {

    public static final LimitConsumer NONE = new LimitConsumer("", "");

    public static LimitConsumer queue(String name) {
        return new LimitConsumer("queue", name);
    }

    public static LimitConsumer cache(String name) {
        return new LimitConsumer("cache", name);
    }

    /** Returns {@link #NONE} for the empty principal of a cluster without authentication. */
    public static LimitConsumer principal(String name) {
        return name.isEmpty() ? NONE : new LimitConsumer("principal", name);
    }

    /** The principal with the highest count. */
    public static LimitConsumer largestPrincipal(Map<String, Integer> counts) {
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(largest -> principal(largest.getKey()))
                .orElse(NONE);
    }

    /** The sessions of a principal, with everything that they hold and await. */
    public static LimitConsumer sessionsOf(String principal) {
        return new LimitConsumer("sessions", principal);
    }

    /** Divides heap among the sessions of principals, in proportion to their positive counts. */
    public static void divideHeap(UsageReport report, Map<String, Integer> counts, long heapBytes) {
        long total = counts.values().stream().mapToLong(Integer::longValue).sum();
        counts.forEach((principal, count) -> report.heap(sessionsOf(principal), heapBytes * count / total));
    }

    /** The idempotency keys of a principal, with their results. */
    public static LimitConsumer keysOf(String principal) {
        return new LimitConsumer("idempotency keys", principal);
    }

    @Override
    public String toString() {
        boolean isOwned = equals(sessionsOf(name)) || equals(keysOf(name));
        return name.isEmpty() ? kind : kind + (isOwned ? " of " : " ") + name;
    }
}
