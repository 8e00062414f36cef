package io.holdfast.cache.access;

import io.holdfast.cache.CacheCommand.GrantFill;
import io.holdfast.cache.CacheCommand.ReturnFill;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.OfEntry;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.FillGranted;
import io.holdfast.cache.CacheResult.FillPending;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.FillLease;
import io.holdfast.cluster.LeaderResponder;
import io.holdfast.core.Limit;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Grants fill leases at the leader of a data group, which prevents cache stampedes: of all clients that miss an entry,
 * one loads it, and the others wait or give up. Leases are soft state. Correctness does not depend on them, because
 * the replicated state refuses a fill if the key has changed since the lease's basis. If a leader forgets a lease, or
 * two leaders grant one at the same time, the cost is a second load and never a wrong value.
 *
 * <p>A lease can be renewed. After it expires, another client can get one, and the first of them to finish fills the
 * entry. The same holds for the leases that all clients get after {@linkplain FailedLoads repeated failures}. A fill is
 * accepted only from the principal that obtained the lease, and in the same term.
 */
public final class FillLeases implements LeaderResponder, UsageSource, EntryTable {

    /**
     * Maximum number of tracked leases. Beyond it, leases are discarded, so several clients may load the same entry.
     */
    static final int LEASES_MAX = 100_000;

    /** Maximum number of tracked leases that have passed to another client. Beyond it, the oldest becomes void. */
    static final int SUPERSEDED_MAX = 10_000;

    /** How long a lease can be renewed, and so how long a loader that hangs keeps other clients waiting. */
    private static final long RENEWABLE_NANOS = Duration.ofMinutes(5).toNanos();

    private enum State {
        LOADING,
        /** The holder has sent its value. If the replicated state refuses it, the lease is returned afterwards. */
        WRITTEN,
        RETURNED
    }

    private record IssuedLease(
            CacheKey key, FillLease lease, String holder, long beginNanos, long endNanos, State state) {

        private IssuedLease until(long nanos) {
            return new IssuedLease(key, lease, holder, beginNanos, nanos, state);
        }

        private IssuedLease in(State next) {
            return new IssuedLease(key, lease, holder, beginNanos, endNanos, next);
        }

        /** Returns whether the holder may be loading a value that can still be stored. */
        private boolean isUsable(long term, EntryLookup entry) {
            return state != State.RETURNED && lease.term() == term && entry.changed() <= lease.basis();
        }

        private boolean isOf(String principal) {
            return holder.isEmpty() || holder.equals(principal);
        }
    }

    /** Counters of the lease requests and fills at this node. */
    public record Count(long granted, long pending, long refused) {}

    private final Map<CacheKey, IssuedLease> given = new ConcurrentHashMap<>();
    private final SequencedMap<FillLease, IssuedLease> superseded = new LinkedHashMap<>();
    private final FailedLoads failedLoads = new FailedLoads();
    private final AtomicLong numbers = new AtomicLong();
    private final AtomicLong pending = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final LongSupplier nanos;

    public FillLeases() {
        this(System::nanoTime);
    }

    FillLeases(LongSupplier nanos) {
        this.nanos = nanos;
    }

    public Count count() {
        return new Count(numbers.get(), pending.get(), refused.get());
    }

    @Override
    public @Nullable Result answer(LeaderContext leaderContext, Request request) {
        return switch (request.command()) {
            case GrantFill grant -> grant(leaderContext, grant);
            case Write write when write.fill() != null -> use(leaderContext, write.key(), write.fill(), request);
            case ReturnFill returned -> release(leaderContext, returned.key(), returned.fill(), request);
            default -> null;
        };
    }

    private @Nullable CacheResult use(LeaderContext leaderContext, CacheKey key, FillLease lease, Request request) {
        var issued = find(key, lease, leaderContext.term());
        if (issued == null) {
            return refuse(Reason.FILL_VOID);
        }
        if (!issued.isOf(principal(request))) {
            return refuse(Reason.FILL_FOREIGN);
        }
        given.computeIfPresent(
                key,
                (_, last) ->
                        last.lease().equals(lease) && last.state() == State.LOADING ? last.in(State.WRITTEN) : last);
        return null;
    }

    /**
     * Returns a command that ends a void lease, whose load has not failed. The sign of the number marks it, so a leader
     * of an earlier release sees an unknown lease, and no feature level is needed.
     */
    public static ReturnFill returnVoid(CacheKey key, FillLease lease) {
        return new ReturnFill(key, new FillLease(lease.term(), -lease.number(), lease.basis()));
    }

    /**
     * Ends the lease. Even if it is unknown, as after a change of leader, the command goes through the log, which wakes
     * the clients that still wait for it. If the command is lost, it can be retried.
     */
    private @Nullable CacheResult release(LeaderContext leaderContext, CacheKey key, FillLease sent, Request request) {
        var lease = new FillLease(sent.term(), Math.abs(sent.number()), sent.basis());
        long term = leaderContext.term();
        var issued = find(key, lease, term);
        if (issued != null && !issued.isOf(principal(request))) {
            return refuse(Reason.FILL_FOREIGN);
        }
        long now = nanos.getAsLong();
        if (sent.number() > 0) {
            failedLoads.record(key, lease.term() == term ? lease.number() : 0, numbers.get(), now);
        }
        given.computeIfPresent(
                key,
                (_, last) ->
                        last.lease().equals(lease) ? last.in(State.RETURNED).until(now) : last);
        return null;
    }

    private static String principal(Request request) {
        return request.key() == null ? "" : request.key().principal();
    }

    private CacheResult grant(LeaderContext leaderContext, GrantFill command) {
        var entryLookup = (EntryLookup) leaderContext.ask(new OfEntry(command.key()));
        if (entryLookup.kind() == Kind.NO_CACHE) {
            return new Refused(Reason.NO_CACHE, 0);
        }
        if (command.isRenewal()) {
            return renew(command, leaderContext.term(), entryLookup);
        }
        if (entryLookup.kind() == Kind.DUE || entryLookup.version() != command.seen()) {
            return new FillPending(1);
        }
        makeRoom();
        long now = nanos.getAsLong();
        long term = leaderContext.term();
        var answer = new CacheResult[1];
        given.compute(command.key(), (_, last) -> {
            if (last != null && last.isUsable(term, entryLookup)) {
                if (now < last.endNanos() && !failedLoads.admitsAll(command.key(), now)) {
                    pending.incrementAndGet();
                    answer[0] = new FillPending(Math.max(1, (last.endNanos() - now) / 1_000_000));
                    return last;
                }
                supersede(last, now);
            }
            failedLoads.begin(command.key(), last != null && last.state() == State.WRITTEN, now);
            var lease = new FillLease(term, numbers.incrementAndGet(), entryLookup.basis());
            answer[0] = new FillGranted(lease, command.millis());
            return new IssuedLease(
                    command.key(), lease, command.holder(), now, now + command.millis() * 1_000_000, State.LOADING);
        });
        return answer[0];
    }

    private CacheResult renew(GrantFill command, long term, EntryLookup entry) {
        long now = nanos.getAsLong();
        var last = given.get(command.key());
        if (last == null
                || !command.renews(last.lease())
                || !last.isUsable(term, entry)
                || now - last.beginNanos() >= RENEWABLE_NANOS) {
            return new Refused(Reason.FILL_VOID, 0);
        }
        if (!last.isOf(command.holder())) {
            return new Refused(Reason.FILL_FOREIGN, 0);
        }
        return given.replace(command.key(), last, last.until(now + command.millis() * 1_000_000))
                ? new FillGranted(last.lease(), command.millis())
                : renew(command, term, entry);
    }

    /** Keeps the lease valid. If it has just expired, others have waited for it in vain. */
    private void supersede(IssuedLease last, long now) {
        if (now >= last.endNanos() && now - last.endNanos() < FailedLoads.PERIOD_NANOS) {
            failedLoads.record(last.key(), last.lease().number(), numbers.get(), now);
        }
        synchronized (superseded) {
            superseded.put(last.lease(), last);
            if (superseded.size() > SUPERSEDED_MAX) {
                superseded.pollFirstEntry();
            }
        }
    }

    private @Nullable IssuedLease find(CacheKey key, FillLease lease, long term) {
        var issued = given.get(key);
        if (issued == null || !issued.lease().equals(lease)) {
            synchronized (superseded) {
                issued = superseded.get(lease);
            }
        }
        return issued != null && issued.key().equals(key) && lease.term() == term ? issued : null;
    }

    private Refused refuse(Reason reason) {
        refused.incrementAndGet();
        return new Refused(reason, 0);
    }

    @Override
    public void retain(Predicate<CacheName> exists) {
        EntryTable.retain(given.keySet(), exists);
    }

    @Override
    public void reportUsage(UsageReport report) {
        report.add(Limit.FILL_LEASES, given.size(), LEASES_MAX);
    }

    private void makeRoom() {
        if (given.size() >= LEASES_MAX) {
            long now = nanos.getAsLong();
            given.values().removeIf(lease -> lease.endNanos() <= now);
            if (given.size() >= LEASES_MAX) {
                given.clear();
            }
        }
    }
}
