package io.holdfast.cache.service;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.GrantFill;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Counted;
import io.holdfast.cache.CacheResult.FillPending;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Changes single entries, and evicts others if the cache is full. */
@Component
public final class EntryWriter {

    /**
     * Maximum number of lookups per write. A lookup result may be dropped before the write uses it, but rarely
     * repeatedly.
     */
    private static final int SETTLE_MAX = 3;

    private final CacheRouter cacheRouter;
    private final EntryAccess entryAccess;
    private final Eviction eviction;

    EntryWriter(CacheRouter cacheRouter, EntryAccess entryAccess, Eviction eviction) {
        this.cacheRouter = cacheRouter;
        this.entryAccess = entryAccess;
        this.eviction = eviction;
    }

    /** Applies the command in the entry's data group. If the cache is full, evicts entries and retries once. */
    public CacheResult change(CacheKey key, String part, CacheCommand command, DataGroupMutation mutation) {
        int home = cacheRouter.homeOf(key);
        return change(key, part, command, mutation, request -> entryAccess.change(home, request));
    }

    /** @param submitter commits a request in the entry's data group */
    CacheResult change(
            CacheKey key,
            String part,
            CacheCommand command,
            DataGroupMutation mutation,
            Function<Request, DataGroupReply> submitter) {
        int home = cacheRouter.homeOf(key);
        var name = part;
        var reply = cacheRouter.submit(mutation, name, home, command, submitter);
        for (int again = 1; again <= SETTLE_MAX && isElsewhere(reply) && entryAccess.settle(key); again++) {
            name = part + "settled" + again;
            reply = cacheRouter.submit(mutation, name, home, command, submitter);
        }
        if (reply.result() instanceof Refused refused && refused.reason() == Reason.FULL) {
            eviction.evict(key.cache(), home);
            // A stored refusal occupies its idempotency key. A free key must be reused, or a client's retry would
            // repeat the change.
            reply = cacheRouter.submit(mutation, reply.replayed() ? part + "room" : name, home, command, submitter);
        }
        if (mayCrowd(reply.result())) {
            eviction.begin(key.cache(), home);
        }
        return result(reply, mutation);
    }

    /**
     * The stored result of this part of the request, if it is a retry; else null. Must be called before reading
     * anything that the part depends on, because that may have changed since the first attempt.
     */
    @Nullable
    public CacheResult storedResult(CacheKey key, String part, DataGroupMutation mutation) {
        // Probe with a version that cannot exist. If no result is stored, the leader returns FillPending without
        // granting a lease or writing anything.
        var result = change(key, part, new GrantFill(key, "", Long.MAX_VALUE, 1), mutation);
        return result instanceof FillPending ? null : result;
    }

    /** The result of an increment does not say whether the cache exceeds its limit; the eviction finds that out. */
    private static boolean mayCrowd(Result result) {
        return switch (result) {
            case Written written -> written.crowded();
            case Counted counted -> counted.created();
            default -> false;
        };
    }

    private static boolean isElsewhere(DataGroupReply reply) {
        return reply.result() instanceof Refused refused && refused.reason() == Reason.ELSEWHERE;
    }

    static CacheResult result(DataGroupReply reply, DataGroupMutation mutation) {
        if (reply.replayed()) {
            mutation.replayed();
        }
        return Results.expect(reply.result(), CacheResult.class);
    }
}
