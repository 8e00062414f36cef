package io.holdfast.cache.access;

import io.holdfast.cache.CacheCommand.EndLookup;
import io.holdfast.cache.CacheCommand.GrantLookup;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.OfEntry;
import io.holdfast.cache.CacheQuery.OfPart;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.FillPending;
import io.holdfast.cache.CacheResult.LookupGranted;
import io.holdfast.cache.CacheResult.NotStored;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.FillLease;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.core.Limit;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates lookups in a backing store at the leader of a data group: of all nodes that miss an entry, one asks the
 * store, and the others wait for its result. If the store does not have the entry, that is remembered until the key
 * changes. All of this is soft state: an entry is loaded only if its key has not changed since the lookup, which the
 * replicated state checks.
 */
public final class LookupLeases implements LeaderResponder, UsageSource, EntryTable {

    /** Maximum number of tracked keys. Beyond it, keys are discarded and must be looked up in the store again. */
    static final int KEYS_MAX = 100_000;

    private static final FillPending READ_AGAIN = new FillPending(1);

    /** @param isOver whether the store was asked and does not have the entry */
    private record IssuedLease(FillLease lookup, long endNanos, boolean isOver) {}

    private final Map<CacheKey, IssuedLease> given = new ConcurrentHashMap<>();
    private final AtomicLong numbers = new AtomicLong();
    private final LongSupplier nanos;

    public LookupLeases() {
        this(System::nanoTime);
    }

    LookupLeases(LongSupplier nanos) {
        this.nanos = nanos;
    }

    @Override
    public @Nullable Result answer(LeaderContext leaderContext, Request request) {
        return switch (request.command()) {
            case GrantLookup grant -> grant(leaderContext, grant);
            case EndLookup end -> end(end);
            default -> null;
        };
    }

    private CacheResult grant(LeaderContext leaderContext, GrantLookup command) {
        var entryLookup = (EntryLookup) leaderContext.ask(new OfEntry(command.key()));
        // Read the store's state after the entry, so that it is at least as recent.
        var part = (PartView) leaderContext.ask(new OfPart(command.key().cache()));
        var store = part.store();
        if (entryLookup.kind() == Kind.NO_CACHE || !part.known()) {
            return new Refused(Reason.NO_CACHE, 0);
        }
        // A leader that lags behind the caller may have been deposed, and must not report that there is no entry.
        if (entryLookup.kind() == Kind.DUE || entryLookup.version() != 0 || entryLookup.changed() < command.changed()) {
            return READ_AGAIN;
        }
        if (!entryLookup.mayBeInStore() || store == null) {
            return new NotStored();
        }
        makeRoom();
        long now = nanos.getAsLong();
        long term = leaderContext.term();
        var answer = new CacheResult[1];
        given.compute(command.key(), (_, last) -> {
            if (last != null
                    && last.lookup().term() == term
                    && entryLookup.changed() <= last.lookup().basis()) {
                if (last.isOver()) {
                    answer[0] = new NotStored();
                    return last;
                }
                if (now < last.endNanos()) {
                    answer[0] = new FillPending(Math.max(1, (last.endNanos() - now) / 1_000_000));
                    return last;
                }
            }
            var lookup = new FillLease(term, numbers.incrementAndGet(), entryLookup.basis());
            answer[0] = new LookupGranted(lookup, command.millis(), part.birth(), store);
            return new IssuedLease(lookup, now + command.millis() * 1_000_000, false);
        });
        return answer[0];
    }

    private CacheResult end(EndLookup command) {
        given.computeIfPresent(command.key(), (_, last) -> {
            if (!last.lookup().equals(command.lookup())) {
                return last;
            }
            return command.found() ? null : new IssuedLease(last.lookup(), last.endNanos(), true);
        });
        return new NotStored();
    }

    @Override
    public void retain(Predicate<CacheName> exists) {
        EntryTable.retain(given.keySet(), exists);
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.FILL_LEASES, given.size(), KEYS_MAX);
    }

    private void makeRoom() {
        if (given.size() >= KEYS_MAX) {
            given.clear();
        }
    }
}
