package io.holdfast.raft.group;

import io.holdfast.cluster.UsageTally;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Request;
import io.holdfast.session.SessionCommand;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests get the last part of a node's memory. Caches have been evicting well before that. From {@link
 * #SHARED_PERCENT}, a consumer may grow only while it is smaller than the memory that is left, so the one that caused
 * the shortage is stopped first. From {@link #DATA_PERCENT}, the rest is reserved for sessions and what they hold.
 *
 * <p>A principal is charged for its sessions, and for the queues or caches to which it was the last to add. This is
 * soft state of the leader; a new leader learns it from the next requests.
 */
final class MemoryShares {

    /** The usage from which consumers are tracked. */
    static final int TRACKED_PERCENT = 70;

    static final int SHARED_PERCENT = 85;
    static final int DATA_PERCENT = 95;

    /** The queues, or the caches, of one principal. */
    private record Account(String principal, String kind) {}

    private record Sizes(UsageTally tally, long largestBytes, Map<Account, Long> accounts) {}

    private final Map<LimitConsumer, String> lastWriters = new ConcurrentHashMap<>();
    private volatile Sizes sizes = new Sizes(new UsageTally(), 0, Map.of());

    /** @param tally must not change afterwards */
    void update(UsageTally tally) {
        lastWriters.keySet().removeIf(consumer -> tally.heapOf(consumer) == 0);
        var accounts = new HashMap<Account, Long>();
        lastWriters.forEach((consumer, principal) ->
                accounts.merge(new Account(principal, consumer.kind()), tally.heapOf(consumer), Long::sum));
        sizes = new Sizes(tally, tally.heapOf(tally.largest()), accounts);
    }

    /** Charges these consumers to the principal of an admitted request. */
    void admitted(Request request, Set<LimitConsumer> consumers) {
        if (!request.principal().isEmpty()) {
            consumers.forEach(consumer -> lastWriters.put(consumer, request.principal()));
        }
    }

    /**
     * Why a node with this usage has no room for a request that adds state; null if it has. The reason names nothing
     * of other principals.
     *
     * @param consumers the queues and caches to which the request adds
     */
    @Nullable
    String refusal(Request request, Set<LimitConsumer> consumers, long usedBytes, long maxBytes) {
        if (usedBytes >= maxBytes) {
            return "nothing is left";
        }
        boolean usesReserve = request.command().session() != null || request.command() instanceof SessionCommand;
        long leftBytes = (usesReserve ? maxBytes : maxBytes / 100 * DATA_PERCENT) - usedBytes;
        if (leftBytes <= 0) {
            return "the rest is reserved for sessions and locks";
        }
        var large = usedBytes < maxBytes / 100 * SHARED_PERCENT
                ? null
                : larger(request.principal(), usesReserve, consumers, leftBytes);
        return large == null ? null : "the rest is reserved for consumers smaller than the " + large;
    }

    /** Describes a consumer of the request that exceeds the given size; null if there is none. */
    private @Nullable String larger(String principal, boolean usesReserve, Set<LimitConsumer> consumers, long bytes) {
        var known = sizes;
        for (var consumer : consumers) {
            if (known.tally().heapOf(consumer) > bytes) {
                return consumer.kind() + " that this request adds to";
            }
            if (known.accounts().getOrDefault(new Account(principal, consumer.kind()), 0L) > bytes) {
                return consumer.kind() + "s of " + principal;
            }
        }
        if (principal.isEmpty()) {
            return null;
        }
        var sessions = LimitConsumer.sessionsOf(principal);
        if (usesReserve && known.tally().heapOf(sessions) > bytes) {
            return sessions.toString();
        }
        // Every busy principal has many keys, so they count only if they are a main cause of the shortage.
        var keys = LimitConsumer.keysOf(principal);
        return known.tally().heapOf(keys) > Math.max(bytes, known.largestBytes() / 2) ? keys.toString() : null;
    }
}
