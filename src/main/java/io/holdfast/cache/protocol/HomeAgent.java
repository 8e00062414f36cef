package io.holdfast.cache.protocol;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.protocol.CopyDirectory.Change;
import io.holdfast.cache.protocol.CopyDirectory.Entry;
import io.holdfast.cache.protocol.MessageToHome.Evicted;
import io.holdfast.cache.protocol.MessageToHome.Invalidated;
import io.holdfast.cache.protocol.MessageToHome.TagsInvalidated;
import io.holdfast.cache.protocol.MessageToHome.Use;
import io.holdfast.cache.protocol.MessageToNode.Downgrade;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The home's side of the coherence protocol, for the entries of one data group. It exists on the group's leader, for
 * as long as that node leads. A change is proposed to the log only after every copy that it invalidates is gone, and
 * no new copy is granted until the change is applied. Changes of the same entry do not wait for one another: the log
 * orders them.
 *
 * <p>Not thread-safe: callers serialise all calls, even those to different homes on one node. Times are milliseconds
 * of a monotonic clock that the caller provides.
 */
public final class HomeAgent {

    private final long term;
    private final HomeSettings settings;
    private final HomeEffects effects;
    final NodeLeases leases;
    private final CopyDirectory directory = new CopyDirectory();
    private final EntryInvalidations entryInvalidations;
    private final BulkInvalidations bulkInvalidations;
    private final Downgrades downgrades;
    private final CopyGrants copyGrants;
    private final Map<Long, Change> changes = new LinkedHashMap<>();
    private long lastChangeNumber;
    private int lost;
    /** The number of entries whose copies are being invalidated only to shrink the directory. */
    private int recalls;

    public HomeAgent(long term, HomeSettings settings, HomeEffects effects) {
        this.term = term;
        this.settings = settings;
        this.effects = effects;
        this.leases = new NodeLeases(settings.leaseMillis());
        this.entryInvalidations = new EntryInvalidations(term, effects, leases);
        this.bulkInvalidations = new BulkInvalidations(term, effects);
        this.downgrades = new Downgrades(effects);
        this.copyGrants = new CopyGrants(term, effects, leases, bulkInvalidations, downgrades);
    }

    public long term() {
        return term;
    }

    /**
     * Registers a node that had a lease when this home took over: it may have copies of all entries. They are all
     * downgraded, because this home does not know which are exclusive.
     *
     * @param leaseMillis how long to rely on the lease after a renewal is applied; longer than the node itself does
     */
    public void inherit(String node, long incarnation, long renewal, long leaseMillis, long nowMillis) {
        var lease = leases.opened(node, incarnation, renewal, leaseMillis, nowMillis);
        if (lease == null) {
            throw new IllegalStateException("more nodes have leases than a home can track");
        }
        directory.inherit(lease.index);
        downgrades.send(node, Downgrade.ofEarlierTerms(term), () -> leases.live(node, incarnation) != null, nowMillis);
    }

    /** Registers a newly committed lease, timed as in {@link #inherit}. The node has no copies from earlier leases. */
    public void opened(String node, long incarnation, long renewal, long leaseMillis, long nowMillis) {
        var before = leases.find(node);
        if (before != null && before.isLive()) {
            if (before.incarnation == incarnation) {
                return;
            }
            var unused = released(before);
        }
        leases.opened(node, incarnation, renewal, leaseMillis, nowMillis);
    }

    /** A node's lease was renewed, according to the log. */
    public void renewed(String node, long incarnation, long renewal, long nowMillis) {
        leases.renewed(node, incarnation, renewal, nowMillis);
    }

    /**
     * A node's lease has ended, according to the log. Returns the caches with changes that had to wait for that; none
     * if the node gave the lease up before it expired.
     */
    public Set<CacheName> expired(String node, long incarnation, long nowMillis) {
        var lease = leases.live(node, incarnation);
        var waited = lease == null ? new TreeSet<CacheName>() : released(lease);
        return lease == null || nowMillis < lease.endsMillis ? new TreeSet<>() : waited;
    }

    /**
     * Whether the node has left invalidations unacknowledged for a whole lease. It may still be able to send, but gets
     * no new lease: otherwise writes to the entries that it has copies of would wait forever.
     */
    public boolean isUnresponsive(String node, long nowMillis) {
        var lease = leases.find(node);
        return lease != null
                && leases.isUnresponsive(
                        lease,
                        Math.min(
                                entryInvalidations.owedSince(lease.index, changes.values()),
                                bulkInvalidations.owedSince(lease.index)),
                        nowMillis);
    }

    private Set<CacheName> released(NodeLeases.Lease lease) {
        lease.incarnation = 0;
        var waited = new TreeSet<CacheName>();
        directory.released(lease.index, entry -> {
            waited.add(entry.key.cache());
            dropped(entry, lease.index);
        });
        for (var change : bulkInvalidations.released(lease.index)) {
            change.invalidationScope.sweeps().forEach(sweep -> waited.add(sweep.cache()));
            endWait(change);
        }
        return waited;
    }

    /**
     * Grants a copy for a read. Before calling this, the caller must have confirmed with a majority, after the read
     * began, that this home still leads; afterwards, it has to look up the value that it returns.
     *
     * @return null if the node must not keep the value
     */
    public @Nullable CopyGrant grantCopy(CacheKey key, String node, long incarnation, long nowMillis) {
        var lease = leases.live(node, incarnation);
        if (lease == null || bulkInvalidations.isUnderWay(key.cache())) {
            return null;
        }
        var entry = directory.of(key);
        entry.countRead();
        var grant = copyGrants.give(entry, lease, nowMillis);
        shrinkDirectory(nowMillis);
        return grant;
    }

    /**
     * Registers a change and starts the invalidations it needs. It may be proposed when {@link HomeEffects#mayPropose}
     * is called, which may be before this method returns.
     *
     * @return the number of the change, under which its outcome has to be reported; higher than all previous numbers
     */
    public long change(InvalidationScope invalidationScope, long nowMillis) {
        long changeNumber = begin(invalidationScope, false, nowMillis).number;
        shrinkDirectory(nowMillis);
        return changeNumber;
    }

    private Change begin(InvalidationScope invalidationScope, boolean isRecall, long nowMillis) {
        var entries = new ArrayList<Entry>(invalidationScope.keys().size());
        for (var key : new TreeSet<>(invalidationScope.keys())) {
            entries.add(directory.of(key));
        }
        var change = new Change(++lastChangeNumber, invalidationScope, entries);
        change.isRecall = isRecall;
        recalls += isRecall ? 1 : 0;
        changes.put(change.number, change);
        for (var entry : entries) {
            if (entry.isIdle()) {
                releaseDropped(entry, invalidationScope.writer());
                entryInvalidations.begin(entry, nowMillis);
            }
            entry.changes.add(change);
            change.waits += entry.awaited == 0 ? 0 : 1;
        }
        change.waits += bulkInvalidations.begin(change, leases, nowMillis);
        proposeIfFree(change);
        return change;
    }

    /** Releases only grants up to the one that the writer reported: the node may have been granted another. */
    private void releaseDropped(Entry entry, InvalidationScope.@Nullable Writer writer) {
        var lease = writer == null ? null : leases.live(writer.node(), writer.incarnation());
        if (writer == null || lease == null) {
            return;
        }
        for (var dropped : writer.dropped()) {
            if (dropped.key().equals(entry.key)
                    && dropped.term() == term
                    && entry.grant(lease.index) <= dropped.grant()) {
                entry.release(lease.index);
            }
        }
    }

    /** A node has acknowledged that it dropped its copy. */
    public void invalidated(String node, Invalidated done, long nowMillis) {
        var lease = leases.heard(node, nowMillis);
        var entry = directory.find(done.key());
        boolean counts = lease != null
                && entry != null
                && done.term() == term
                && entry.round == done.round()
                && (entry.awaited & (1L << lease.index)) != 0;
        if (!counts || lease == null || entry == null) {
            return;
        }
        entry.sawUsed |= done.use() == Use.USED;
        entry.sawUnused |= done.use() == Use.UNUSED;
        entry.release(lease.index);
        if (done.refreshRequest() != null) {
            entry.addRefreshRequest(lease.index, done.refreshRequest());
        }
        dropped(entry, lease.index);
        if (entry.awaited == 0) {
            entry.endRound(settings, nowMillis);
        }
    }

    private void dropped(Entry entry, int index) {
        entry.awaited &= ~(1L << index);
        if (entry.awaited == 0) {
            for (var change : List.copyOf(entry.changes)) {
                endWait(change);
            }
        }
    }

    private void endWait(Change change) {
        change.waits--;
        proposeIfFree(change);
    }

    private void proposeIfFree(Change change) {
        if (change.waits > 0 || change.isProposed) {
            return;
        }
        change.isProposed = true;
        if (change.isRecall) {
            withdraw(change);
            change.entries.forEach(this::forgetIfIdle);
        } else {
            effects.mayPropose(change.number);
        }
    }

    private void forgetIfIdle(Entry entry) {
        if (entry.isIdle() && entry.holders() == 0) {
            directory.forget(entry);
        }
    }

    /** A node has acknowledged that it dropped all copies with the tags. */
    public void tagsInvalidated(String node, TagsInvalidated done, long nowMillis) {
        var lease = leases.heard(node, nowMillis);
        if (lease != null && done.term() == term) {
            var change = bulkInvalidations.dropped(lease.index, done.round());
            if (change != null) {
                endWait(change);
            }
        }
    }

    /** A node has acknowledged a downgrade. */
    public void downgraded(String node, Downgrade order) {
        downgrades.acknowledged(node, order);
    }

    /** A node has evicted a copy. Ignored if it has been granted another since. */
    public void evicted(String node, Evicted hint) {
        var lease = leases.find(node);
        var entry = directory.find(hint.key());
        if (lease != null
                && entry != null
                && hint.term() == term
                && entry.isIdle()
                && entry.grant(lease.index) == hint.grant()) {
            entry.release(lease.index);
        }
    }

    /**
     * The change was applied.
     *
     * @param tookEffect whether it was applied now, and not by an earlier attempt of the same request
     * @return the writer's grant to keep the value it has written; null if it must not
     */
    public @Nullable CopyGrant applied(long changeNumber, boolean tookEffect, long nowMillis) {
        var change = changes.get(changeNumber);
        if (change == null) {
            return null;
        }
        end(change);
        if (lost > 0) {
            endLostBefore(changeNumber);
        }
        var grant = writersGrant(change, tookEffect, nowMillis);
        change.entries.forEach(entry -> copyGrants.answerRefreshRequests(entry, true, nowMillis));
        return grant;
    }

    private @Nullable CopyGrant writersGrant(Change change, boolean tookEffect, long nowMillis) {
        var writer = change.invalidationScope.writer();
        if (!tookEffect || writer == null || change.entries.size() != 1) {
            return null;
        }
        var lease = leases.live(writer.node(), writer.incarnation());
        return lease == null ? null : copyGrants.give(change.entries.getFirst(), lease, nowMillis);
    }

    /** The change is certainly not in the log, and never will be. */
    public void withdrawn(long changeNumber) {
        var change = changes.get(changeNumber);
        if (change != null) {
            withdraw(change);
        }
    }

    private void withdraw(Change change) {
        end(change);
        change.entries.forEach(entry -> copyGrants.answerRefreshRequests(entry, false, 0));
    }

    /**
     * The outcome of the change is unknown. It counts as in flight until a later change is applied: by then it has
     * either been applied or been lost.
     */
    public void lost(long changeNumber) {
        var change = changes.get(changeNumber);
        if (change != null && change.lostAt == 0) {
            change.lostAt = lastChangeNumber;
            lost++;
        }
    }

    private void endLostBefore(long changeNumber) {
        for (var change : List.copyOf(changes.values())) {
            if (change.lostAt != 0 && change.lostAt < changeNumber) {
                withdraw(change);
            }
        }
    }

    private void end(Change change) {
        changes.remove(change.number);
        lost -= change.lostAt == 0 ? 0 : 1;
        recalls -= change.isRecall ? 1 : 0;
        for (var entry : change.entries) {
            entry.changes.remove(change);
            if (entry.isIdle()) {
                // Nodes that have not acknowledged still count as holders, and a late acknowledgement is ignored.
                entry.awaited = 0;
                entry.round = 0;
            }
        }
        for (var sweep : change.invalidationScope.sweeps()) {
            // All copies were dropped before the change was proposed, and none has been granted since.
            if (sweep.deletesCache() && change.isProposed) {
                directory.forget(sweep.cache());
            }
        }
        bulkInvalidations.end(change);
    }

    /** Resends unacknowledged messages and ends expired leases. Must be called many times per lease duration. */
    public void tick(long nowMillis) {
        leases.tick(nowMillis);
        entryInvalidations.tick(changes.values(), settings.resendMillis(), nowMillis);
        bulkInvalidations.tick(leases, settings.resendMillis(), nowMillis);
        downgrades.tick(settings.resendMillis(), nowMillis);
        leases.ended(
                nowMillis,
                settings.resendMillis(),
                lease -> effects.expire(lease.node, lease.incarnation, lease.renewal));
    }

    /** Shrinks the directory if it has too many entries: invalidates the copies of the least recently used ones. */
    private void shrinkDirectory(long nowMillis) {
        while (directory.size() - recalls > settings.linesMax()) {
            var candidate = directory.leastRecentlyUsed(Entry::isIdle);
            if (candidate == null) {
                return;
            }
            if (candidate.holders() == 0) {
                directory.forget(candidate);
            } else {
                begin(new InvalidationScope(List.of(candidate.key), List.of(), null), true, nowMillis);
            }
        }
    }

    /** What the directory knows about the entry. */
    public HomeCopyView view(CacheKey key) {
        var entry = directory.find(key);
        return HomeCopyView.of(term, entry, directory.inherited(), leases, bulkInvalidations.isUnderWay(key.cache()));
    }

    /** The number of changes in flight. */
    public int underWay() {
        return changes.size();
    }

    /** The number of entries in the directory. */
    public int known() {
        return directory.size();
    }

    /** The nodes with a lease, and the remaining time of each lease at the home. */
    public List<HomeCopyView.Lease> leases(long nowMillis) {
        return leases.views(nowMillis);
    }

    CopyDirectory directory() {
        return directory;
    }
}
