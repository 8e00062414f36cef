package io.holdfast.raft.group;

import io.holdfast.cluster.StateMemory.Subscriber;
import io.holdfast.cluster.UsageTally;
import io.holdfast.core.FanOutCommand;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Request;
import io.holdfast.session.SessionCommand;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests get the last part of a node's memory. Caches have been evicting well before that. From {@link
 * #SHARED_PERCENT}, a consumer may grow only while it is smaller than the memory that is left, so the one that caused
 * the shortage is stopped first. From {@link #DATA_PERCENT}, the rest is reserved for sessions and what they hold.
 *
 * <p>A principal is charged for its sessions, for the subscriptions that it has created, and for the other queues or
 * caches to which it was the last to add. This is soft state of the leader; a new leader learns it from the next
 * requests.
 */
final class MemoryShares {

    /** The usage from which consumers are tracked. */
    static final int TRACKED_PERCENT = 70;

    /** The usage from which a large subscriber skips, so that it stops growing before anything is rejected. */
    static final int SKIPPING_PERCENT = 80;

    static final int SHARED_PERCENT = 85;
    static final int DATA_PERCENT = 95;

    /** A subscriber that has just been created or deleted. If it does not skip, its shard ignores the instruction. */
    private static final Subscriber UNKNOWN = new Subscriber("", true);

    /** The queues, or the caches, of one principal. Subscribers that skip have an account of their own. */
    private record Account(String principal, String kind, boolean skips) {}

    private record Sizes(UsageTally tally, long largestBytes, Map<Account, Long> accounts) {

        long charged(Account account, boolean includeSkipping) {
            var skipping = new Account(account.principal(), account.kind(), true);
            return accounts.getOrDefault(new Account(account.principal(), account.kind(), false), 0L)
                    + (includeSkipping ? accounts.getOrDefault(skipping, 0L) : 0);
        }
    }

    private final Map<LimitConsumer, Account> charges = new ConcurrentHashMap<>();
    private volatile Sizes sizes = new Sizes(new UsageTally(), 0, Map.of());
    private volatile Function<LimitConsumer, @Nullable Subscriber> subscribers = _ -> null;

    void identifySubscribers(Function<LimitConsumer, @Nullable Subscriber> lookup) {
        subscribers = lookup;
    }

    /** @param tally must not change afterwards */
    void update(UsageTally tally) {
        charges.keySet().removeIf(consumer -> tally.heapOf(consumer) == 0);
        var accounts = new HashMap<Account, Long>();
        charges.forEach((consumer, account) -> accounts.merge(account, tally.heapOf(consumer), Long::sum));
        sizes = new Sizes(tally, tally.heapOf(tally.largest()), accounts);
    }

    /** Charges the consumers of an admitted request. */
    void admitted(Request request, Set<LimitConsumer> consumers) {
        for (var consumer : consumers) {
            var account = accountOf(request, consumer);
            if (!account.principal().isEmpty()) {
                charges.put(consumer, account);
            }
        }
    }

    private Account accountOf(Request request, LimitConsumer consumer) {
        var subscriber = subscribers.apply(consumer);
        if (subscriber == null && request.command() instanceof FanOutCommand) {
            subscriber = UNKNOWN;
        }
        return subscriber == null
                ? new Account(request.principal(), consumer.kind(), false)
                : new Account(subscriber.creator(), consumer.kind(), subscriber.skips());
    }

    /** Whether the request can succeed without the subscribers that skip. */
    static boolean canSkip(Request request) {
        return request.command() instanceof FanOutCommand && request.level() >= FeatureBound.ISOLATION;
    }

    /** Whether a consumer must skip a request that {@link #canSkip}, on a node with this usage. */
    boolean mustSkip(Request request, LimitConsumer consumer, long usedBytes, long maxBytes) {
        if (usedBytes < maxBytes / 100 * SKIPPING_PERCENT) {
            return false;
        }
        var known = sizes;
        var account = accountOf(request, consumer);
        long charged = usedBytes < maxBytes / 100 * SHARED_PERCENT ? 0 : known.charged(account, true);
        long leftBytes = maxBytes / 100 * DATA_PERCENT - usedBytes;
        return account.skips() && Math.max(known.tally().heapOf(consumer), charged) > leftBytes;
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
        var large =
                usedBytes < maxBytes / 100 * SHARED_PERCENT ? null : larger(request, usesReserve, consumers, leftBytes);
        return large == null ? null : "the rest is reserved for consumers smaller than the " + large;
    }

    /** Describes a consumer of the request that exceeds the given size; null if there is none. */
    private @Nullable String larger(Request request, boolean usesReserve, Set<LimitConsumer> consumers, long bytes) {
        var known = sizes;
        var principal = request.principal();
        for (var consumer : consumers) {
            var account = accountOf(request, consumer);
            if (account.skips() && canSkip(request)) {
                continue;
            }
            if (known.tally().heapOf(consumer) > bytes) {
                return consumer.kind() + " that this request adds to";
            }
            if (known.charged(account, !canSkip(request)) > bytes) {
                return consumer.kind() + "s of "
                        + (account.principal().equals(principal) ? principal : "the subscription's creator");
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
