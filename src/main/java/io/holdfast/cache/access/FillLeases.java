package io.holdfast.cache.access;

import io.holdfast.cache.CacheCommand.GrantFill;
import io.holdfast.cache.CacheCommand.ReturnFill;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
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
import org.jspecify.annotations.Nullable;

/**
 * Grants fill leases at the leader of a data group, which prevents cache stampedes: of all clients that miss an entry,
 * one loads it, and the others wait or give up. Leases are soft state. Correctness does not depend on them, because
 * the replicated state refuses a fill if the key has changed since the lease's basis. If a leader forgets a lease, or
 * two leaders grant one at the same time, the cost is a second load and never a wrong value.
 *
 * <p>A lease can be renewed. After it expires, another client can get one, and the first of them to finish fills the
 * entry. A fill is accepted only from the principal that obtained the lease, and in the same term.
 */
public final class FillLeases implements LeaderResponder, UsageSource {

    /**
     * Maximum number of tracked leases. Beyond it, leases are discarded, so several clients may load the same entry.
     */
    static final int LEASES_MAX = 100_000;

    /** Maximum number of tracked leases that have passed to another client. Beyond it, the oldest becomes void. */
    static final int SUPERSEDED_MAX = 10_000;

    /** How long a lease can be renewed, and so how long a loader that hangs keeps other clients waiting. */
    private static final long RENEWABLE_NANOS = Duration.ofMinutes(5).toNanos();

    private record IssuedLease(
            CacheKey key, FillLease lease, String holder, long beginNanos, long endNanos, boolean isReturned) {

        private IssuedLease until(long nanos) {
            return new IssuedLease(key, lease, holder, beginNanos, nanos, false);
        }

        private IssuedLease returnedAt(long nanos) {
            return new IssuedLease(key, lease, holder, beginNanos, nanos, true);
        }

        /** Returns whether the holder may be loading a value that can still be stored. */
        private boolean isUsable(long term, EntryLookup entry) {
            return !isReturned && lease.term() == term && entry.changed() <= lease.basis();
        }

        private boolean isOf(String principal) {
            return holder.isEmpty() || holder.equals(principal);
        }
    }

    /** Counters of the lease requests and fills at this node. */
    public record Count(long granted, long pending, long refused) {}

    private final Map<CacheKey, IssuedLease> given = new ConcurrentHashMap<>();
    private final SequencedMap<FillLease, IssuedLease> superseded = new LinkedHashMap<>();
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
            case Write write
            when write.fill() != null -> {
                var principal = request.key() == null ? "" : request.key().principal();
                yield check(leaderContext, write.key(), write.fill(), principal);
            }
            case ReturnFill returned -> {
                var principal = request.key() == null ? "" : request.key().principal();
                var refusal = check(leaderContext, returned.key(), returned.fill(), principal);
                if (refusal == null) {
                    expire(returned);
                }
                yield refusal;
            }
            default -> null;
        };
    }

    /** Ends the lease as if it had expired. If the command is lost, it can be retried. */
    private void expire(ReturnFill returned) {
        given.computeIfPresent(
                returned.key(),
                (_, last) -> last.lease().equals(returned.fill()) ? last.returnedAt(nanos.getAsLong()) : last);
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
                if (now < last.endNanos()) {
                    pending.incrementAndGet();
                    answer[0] = new FillPending(Math.max(1, (last.endNanos() - now) / 1_000_000));
                    return last;
                }
                supersede(last);
            }
            var lease = new FillLease(term, numbers.incrementAndGet(), entryLookup.basis());
            answer[0] = new FillGranted(lease, command.millis());
            return new IssuedLease(
                    command.key(), lease, command.holder(), now, now + command.millis() * 1_000_000, false);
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

    private void supersede(IssuedLease expired) {
        synchronized (superseded) {
            superseded.put(expired.lease(), expired);
            if (superseded.size() > SUPERSEDED_MAX) {
                superseded.pollFirstEntry();
            }
        }
    }

    private @Nullable IssuedLease find(CacheKey key, FillLease lease) {
        var last = given.get(key);
        if (last != null && last.lease().equals(lease)) {
            return last;
        }
        synchronized (superseded) {
            return superseded.get(lease);
        }
    }

    private @Nullable CacheResult check(LeaderContext leaderContext, CacheKey key, FillLease lease, String principal) {
        var issued = find(key, lease);
        if (issued == null || !issued.key().equals(key) || lease.term() != leaderContext.term()) {
            return refuse(Reason.FILL_VOID);
        }
        return issued.isOf(principal) ? null : refuse(Reason.FILL_FOREIGN);
    }

    private Refused refuse(Reason reason) {
        refused.incrementAndGet();
        return new Refused(reason, 0);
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
