package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheResult;
import io.holdfast.cluster.ClusterException;
import io.holdfast.core.Request;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and renews the lease under which this node keeps copies of a data group's entries, as long as it reads any. An
 * idle node appends nothing to the log.
 */
final class LeaseRenewal {

    private static final Logger LOG = LoggerFactory.getLogger(LeaseRenewal.class);

    /** Maximum attempts to release the lease, since one or two renewals may still be in flight. */
    private static final int END_ATTEMPTS_MAX = 3;

    private static final long CLIENT_CHECK_NANOS = 5_000_000;

    private final String node;
    private final LocalCopies localCopies;
    private final SuspendAwareClock clock;
    private final Executor threads;
    private final long leaseMillis;
    private final long idleMillis;
    private final boolean keepsCopies;
    private final AtomicBoolean isAsking = new AtomicBoolean();
    private volatile long renewedMillis = Long.MIN_VALUE / 2;
    private final AtomicLong renewals = new AtomicLong();
    private final AtomicLong lapses = new AtomicLong();
    private volatile long lapsedMillis = Long.MIN_VALUE;
    private volatile boolean givenUp;
    private long incarnations;
    private long divergences;

    LeaseRenewal(
            String node,
            LocalCopies localCopies,
            SuspendAwareClock clock,
            Executor threads,
            CoherenceProperties properties) {
        this.node = node;
        this.localCopies = localCopies;
        this.clock = clock;
        this.threads = threads;
        this.leaseMillis = properties.lease().toMillis();
        this.idleMillis = properties.idle().toMillis();
        this.keepsCopies = properties.copyBytes() > 0;
    }

    /** How often a lease of this node expired while there were copies under it. */
    long lapses() {
        return lapses.get();
    }

    /** Whether this node has a lease, or needs one. */
    boolean isInUse() {
        return localCopies.incarnation() != 0 || isWanted(clock.millis());
    }

    private boolean isWanted(long nowMillis) {
        return localCopies.lastReadMillis() != Long.MIN_VALUE && nowMillis - localCopies.lastReadMillis() < idleMillis;
    }

    /**
     * Starts any due lease request on another thread, one at a time.
     *
     * @param isSlow whether to let the lease expire, because writes would wait for this node to drop its copies
     */
    void tick(boolean isSlow) {
        if (givenUp || !keepsCopies) {
            return;
        }
        dropCopiesAfterDivergence();
        long now = clock.millis();
        boolean isWanted = !isSlow && isWanted(now);
        boolean isOpen = localCopies.incarnation() != 0;
        if (isOpen && !isWanted && now >= localCopies.leaseUntilMillis()) {
            localCopies.lost();
            return;
        }
        boolean isDue = isWanted && now - renewedMillis >= leaseMillis / 3 && (isOpen || localCopies.mayEndLease());
        if (isDue && isAsking.compareAndSet(false, true)) {
            threads.execute(() -> {
                try {
                    ask();
                } catch (ClusterException e) {
                    LOG.debug(
                            "the lease of {} was not renewed",
                            localCopies.group().name(),
                            e);
                } finally {
                    isAsking.set(false);
                }
            });
        }
    }

    /** A replica that has diverged may have been the home, and its copies would outlive it under the lease. */
    private void dropCopiesAfterDivergence() {
        long known = localCopies.group().divergences();
        if (known != divergences) {
            divergences = known;
            localCopies.lost();
        }
    }

    private void ask() {
        if (givenUp) {
            return;
        }
        long asked = clock.millis();
        renewedMillis = asked;
        long incarnation = localCopies.incarnation();
        if (incarnation != 0) {
            renew(incarnation, asked);
        } else if (localCopies.mayEndLease()) {
            open(asked);
        }
    }

    /** Opens a lease. Its incarnation must be higher than all previous ones, even if the wall clock was set back. */
    private void open(long asked) {
        incarnations = Math.max(incarnations + 1, clock.wallMillis());
        var known = submitOpen();
        if (!known.done()) {
            incarnations = Math.max(incarnations, known.incarnation());
        } else if (localCopies.opened(incarnations, asked + leaseMillis)) {
            LOG.debug("lease of {} opened, incarnation {}", localCopies.group().name(), incarnations);
        } else {
            end(incarnations, 0);
        }
    }

    /**
     * If the node has started releasing its leases meanwhile, end this lease here, even if opening it failed: no other
     * code would end it.
     */
    private CacheResult.NodeKnown submitOpen() {
        try {
            return submit(new CacheCommand.OpenNode(node, incarnations, leaseMillis));
        } catch (ClusterException e) {
            if (givenUp) {
                end(incarnations, 0);
            }
            throw e;
        }
    }

    private void renew(long incarnation, long asked) {
        long until = localCopies.leaseUntilMillis();
        // Only leases that expire with copies are counted, and only once, however many attempts the renewal takes.
        if (asked >= until && until != lapsedMillis && localCopies.hasCopies()) {
            lapsedMillis = until;
            lapses.incrementAndGet();
        }
        var known = submit(new CacheCommand.RenewNode(node, incarnation, renewals.incrementAndGet()));
        if (known.done()) {
            localCopies.renewed(incarnation, asked + leaseMillis);
        } else {
            LOG.info(
                    "the lease of {} has ended; all copies are dropped",
                    localCopies.group().name());
            localCopies.lost();
            renewedMillis = Long.MIN_VALUE / 2;
        }
    }

    /**
     * Releases the lease permanently and stops serving its copies, so that no change must wait for it to expire.
     * First waits until clients have dropped their copies, which takes one client lease at most.
     *
     * @throws ClusterException if the release could not be committed; changes then wait until the lease expires
     */
    void giveUp() {
        givenUp = true;
        long incarnation = localCopies.close();
        while (incarnation != 0 && !localCopies.mayEndLease()) {
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
            LockSupport.parkNanos(CLIENT_CHECK_NANOS);
        }
        if (incarnation != 0) {
            end(incarnation, renewals.get());
        }
    }

    private void end(long incarnation, long renewal) {
        var known = submit(new CacheCommand.ExpireNode(node, incarnation, renewal));
        for (int attempt = 1;
                attempt < END_ATTEMPTS_MAX && !known.done() && known.incarnation() == incarnation;
                attempt++) {
            known = submit(new CacheCommand.ExpireNode(node, incarnation, known.renewal()));
        }
    }

    private CacheResult.NodeKnown submit(CacheCommand command) {
        var result = localCopies.group().submitOwn(Request.unkeyed(command)).result();
        return result instanceof CacheResult.NodeKnown known ? known : new CacheResult.NodeKnown(false, 0, 0);
    }
}
