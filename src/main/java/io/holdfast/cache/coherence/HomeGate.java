package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult.Kind;
import io.holdfast.cache.CacheQueryResult.NodeLeases;
import io.holdfast.cache.partition.NodeLeaseEvent;
import io.holdfast.cache.protocol.CopyGrant;
import io.holdfast.cache.protocol.HomeCopyView;
import io.holdfast.cache.protocol.HomeSettings;
import io.holdfast.cache.protocol.InvalidationScope;
import io.holdfast.cache.protocol.MessageToHome;
import io.holdfast.cache.protocol.MessageToNode;
import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.cluster.ProposalGate;
import io.holdfast.concurrent.Timeouts;
import io.holdfast.core.Command;
import io.holdfast.core.Event;
import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Request;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's role as the home of one data group's entries, while it leads the group. Every command passes this gate on
 * its way into the log; one that changes entries waits here until the copies that it invalidates are gone.
 */
final class HomeGate implements ProposalGate {

    private static final Logger LOG = LoggerFactory.getLogger(HomeGate.class);
    private static final long RETRY_NANOS = 5_000_000;

    private final DataGroup group;
    private final HomeSettings settings;
    private final CopyPolicy copyPolicy;
    private final HomeOutput output;
    private final HomeMeters meters;
    private final CoherenceMessage.MessageCodec messageCodec;
    private final Duration timeout;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile @Nullable Leadership current;

    /** @param timeout how long a change waits for copies to be dropped, and a read for the log */
    HomeGate(
            DataGroup group,
            HomeSettings settings,
            CopyPolicy copyPolicy,
            HomeOutput output,
            HomeMeters meters,
            CoherenceMessage.MessageCodec messageCodec,
            Duration timeout) {
        this.group = group;
        this.settings = settings;
        this.copyPolicy = copyPolicy;
        this.output = output;
        this.meters = meters;
        this.messageCodec = messageCodec;
        this.timeout = timeout;
    }

    /**
     * Deliberately not the {@link SuspendAwareClock}: a home may overestimate a node's lease, but never underestimate
     * it.
     */
    private static long now() {
        return System.nanoTime() / 1_000_000;
    }

    /** The permission to propose a change. */
    private final class ChangePass implements Pass {
        private final Leadership leadership;
        private final long number;
        private final long beganNanos = System.nanoTime();
        private final InvalidationScope invalidationScope;
        private volatile @Nullable CopyGrant granted;

        private ChangePass(Leadership leadership, long number, InvalidationScope invalidationScope) {
            this.leadership = leadership;
            this.number = number;
            this.invalidationScope = invalidationScope;
        }

        @Override
        public boolean isValidIn(long term) {
            return isCurrent() && leadership.term == term;
        }

        @SuppressWarnings("ReferenceEquality") // each leadership is distinct, even within one term
        private boolean isCurrent() {
            return current == leadership;
        }

        @Override
        public void applied(boolean replayed) {
            meters.committed(System.nanoTime() - beganNanos);
            end(() -> {
                granted = leadership.agent.applied(number, !replayed, now());
            });
        }

        /**
         * The writer's grant and the new value, which is looked up after the grant was recorded, as with any other
         * grant.
         */
        @Override
        public Payload note() {
            var grant = granted;
            var writer = invalidationScope.writer();
            if (grant == null || writer == null) {
                return Payload.NONE;
            }
            var shown = leadership.copyRefresh.shown(
                    writer.node(), invalidationScope.keys().getFirst(), grant);
            return shown == null ? Payload.NONE : messageCodec.write(shown);
        }

        @Override
        public void withdrawn() {
            end(() -> leadership.agent.withdrawn(number));
        }

        @Override
        public void lost() {
            end(() -> leadership.agent.lost(number));
        }

        private void end(Runnable action) {
            lock.lock();
            try {
                action.run();
            } finally {
                lock.unlock();
            }
        }
    }

    @Override
    public void leading(long term, Function<RemoteQuery<?>, RemoteQueryResult> replica) {
        var next = new Leadership(
                term, group, settings, copyPolicy, output, meters, (node, grant) -> hinted(node, List.of(grant)));
        var known = (NodeLeases) replica.apply(new CacheQuery.Nodes());
        lock.lock();
        try {
            known.nodes()
                    .forEach(lease -> next.agent.inherit(
                            lease.node(),
                            lease.incarnation(),
                            lease.renewal(),
                            CoherenceProperties.lengthened(lease.leaseMillis()),
                            now()));
            stepDown();
            current = next;
        } finally {
            lock.unlock();
        }
        output.resumeTicks();
    }

    @Override
    public void steppedDown() {
        lock.lock();
        try {
            stepDown();
        } finally {
            lock.unlock();
        }
    }

    private void stepDown() {
        var before = current;
        current = null;
        if (before != null) {
            before.waiting.values().forEach(waiter -> waiter.complete(false));
            before.waiting.clear();
        }
    }

    @Override
    public void applied(List<Event> events) {
        for (var event : events) {
            if (event instanceof CacheEvent.Cleaned cleaned) {
                output.cleaned(group, cleaned);
            } else if (event instanceof NodeLeaseEvent change && current != null) {
                follow(change);
                output.resumeTicks();
            }
        }
    }

    private void follow(NodeLeaseEvent change) {
        lock.lock();
        try {
            var leadership = current;
            if (leadership == null) {
                return;
            }
            switch (change) {
                case NodeLeaseEvent.Opened opened ->
                    leadership.agent.opened(
                            opened.node(),
                            opened.incarnation(),
                            0,
                            CoherenceProperties.lengthened(opened.leaseMillis()),
                            now());
                case NodeLeaseEvent.Renewed renewed ->
                    leadership.agent.renewed(renewed.node(), renewed.incarnation(), renewed.renewal(), now());
                case NodeLeaseEvent.Expired expired ->
                    leadership
                            .agent
                            .expired(expired.node(), expired.incarnation(), now())
                            .forEach(meters::waited);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public @Nullable Pass admit(Request request, Payload note) {
        var invalidationScope = CommandInvalidations.of(request.command(), writer(note));
        if (invalidationScope == null) {
            rejectUnresponsive(request.command());
            return null;
        }
        var waiter = new CompletableFuture<Boolean>();
        long began = System.nanoTime();
        ChangePass pass;
        lock.lock();
        try {
            var leadership = leadership();
            pass = new ChangePass(leadership, leadership.agent.change(invalidationScope, now()), invalidationScope);
            if (leadership.cleared.remove(pass.number)) {
                meters.cleared(0);
                return pass;
            }
            leadership.waiting.put(pass.number, waiter);
        } finally {
            lock.unlock();
        }
        await(pass, waiter);
        meters.cleared(System.nanoTime() - began);
        return pass;
    }

    /** Refuses a lease to a node that does not acknowledge invalidations: its copies could not be invalidated. */
    private void rejectUnresponsive(Command command) {
        var node = switch (command) {
            case CacheCommand.OpenNode open -> open.node();
            case CacheCommand.RenewNode renew -> renew.node();
            default -> null;
        };
        if (node != null && query(false, leadership -> leadership.agent.isUnresponsive(node, now()))) {
            throw new OverloadedException(
                    node + " does not acknowledge invalidations from the home of " + group.name());
        }
    }

    private InvalidationScope.@Nullable Writer writer(Payload note) {
        return !note.isEmpty()
                        && messageCodec.read(note)
                                instanceof CoherenceMessage.Writer(var node, var incarnation, var dropped)
                ? new InvalidationScope.Writer(node, incarnation, dropped)
                : null;
    }

    private Leadership leadership() {
        var leadership = current;
        if (leadership == null) {
            throw new NoLeaderException("this node does not lead " + group.name());
        }
        return leadership;
    }

    private void await(ChangePass pass, CompletableFuture<Boolean> waiter) {
        var why = "interrupted while invalidating copies";
        try {
            if (!Timeouts.await(waiter, timeout.toNanos())) {
                why = "a node that may have a copy does not answer, and its lease has not expired yet";
            } else if (waiter.resultNow()) {
                return;
            } else {
                why = "this node has stopped leading " + group.name();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        pass.end(() -> {
            pass.leadership.waiting.remove(pass.number);
            pass.leadership.agent.withdrawn(pass.number);
        });
        throw new NoLeaderException(why);
    }

    /**
     * Reads an entry for a node.
     *
     * @throws ClusterException if this node does not lead, or cannot confirm that it does
     */
    CoherenceMessage.ReadReply answerRead(CoherenceMessage.Read read) {
        long term = group.confirmTerm(read.asker());
        var grant = grant(read, term);
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            var entryLookup = group.askLocal(new CacheQuery.UseEntry(read.key()));
            if (entryLookup == null || System.nanoTime() - deadline > 0) {
                throw new NoLeaderException("the Raft log is not making progress");
            }
            if (entryLookup.kind() != Kind.DUE) {
                long lives = CachedValue.lives(entryLookup);
                return new CoherenceMessage.ReadReply(lives > 0 ? grant : null, entryLookup, lives);
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    /** Records the grant. Must happen before the entry is looked up. */
    private @Nullable CopyGrant grant(CoherenceMessage.Read read, long term) {
        boolean keepsCopy =
                read.incarnation() != 0 && copyPolicy.allows(read.key().cache(), read.node());
        lock.lock();
        try {
            var leadership = leadership();
            if (leadership.term != term) {
                throw new NoLeaderException("another term of " + group.name() + " has begun");
            }
            return keepsCopy ? leadership.agent.grantCopy(read.key(), read.node(), read.incarnation(), now()) : null;
        } finally {
            lock.unlock();
        }
    }

    /** A node has acknowledged invalidations. */
    void done(String node, CoherenceMessage.Done done) {
        withLeadership(leadership -> {
            done.lines().forEach(line -> leadership.agent.invalidated(node, line, now()));
            done.tags().forEach(tags -> leadership.agent.tagsInvalidated(node, tags, now()));
        });
    }

    /** A node has acknowledged downgrades. */
    void downgraded(String node, List<MessageToNode.Downgrade> orders) {
        if (!orders.isEmpty()) {
            withLeadership(leadership -> orders.forEach(order -> leadership.agent.downgraded(node, order)));
        }
    }

    /** A node has evicted these copies, or their grants were never sent to it. */
    void hinted(String node, List<MessageToHome.Evicted> hints) {
        withLeadership(leadership -> hints.forEach(hint -> leadership.agent.evicted(node, hint)));
    }

    void tick() {
        withLeadership(leadership -> leadership.agent.tick(now()));
    }

    private void withLeadership(java.util.function.Consumer<Leadership> action) {
        lock.lock();
        try {
            var leadership = current;
            if (leadership != null) {
                action.accept(leadership);
            }
        } catch (RuntimeException e) {
            LOG.error("the home of {} failed", group.name(), e);
            throw e;
        } finally {
            lock.unlock();
        }
    }

    private <T extends @Nullable Object> T query(T otherwise, Function<Leadership, T> query) {
        lock.lock();
        try {
            var leadership = current;
            return leadership == null ? otherwise : query.apply(leadership);
        } finally {
            lock.unlock();
        }
    }

    /** What this home knows about the entry; null if this node does not lead. */
    @Nullable
    HomeCopyView view(CacheKey key) {
        return this.<@Nullable HomeCopyView>query(null, leadership -> leadership.agent.view(key));
    }

    /** The nodes with a lease; none if this node does not lead. */
    List<HomeCopyView.Lease> leases() {
        return query(List.of(), leadership -> leadership.agent.leases(now()));
    }

    /** The number of entries in the directory. */
    int known() {
        return query(0, leadership -> leadership.agent.known());
    }
}
