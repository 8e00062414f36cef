package io.holdfast.cache.redis;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.AttachStore;
import io.holdfast.cache.CacheCommand.Clean;
import io.holdfast.cache.CacheCommand.Evict;
import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.Dirty;
import io.holdfast.cache.CacheQuery.OfPart;
import io.holdfast.cache.CacheQueryResult.DirtyRow;
import io.holdfast.cache.CacheQueryResult.DirtyRows;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.access.VictimSelection;
import io.holdfast.cluster.DataGroup;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one partition back to Redis, on the leader of its group. The log determines what has to be written, where,
 * and which watermark Redis must have reached. This class tracks only this node's own progress.
 */
final class PartitionWriteBack {

    private static final Logger LOG = LoggerFactory.getLogger(PartitionWriteBack.class);

    static final int ROWS_MAX = 500;
    /** Number of pages of dirty rows for which older versions are removed at a time. */
    private static final int PAGES_MAX = 50;
    /** How often to check Redis while there is nothing to write: it may have lost data. */
    private static final long CHECK_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final DataGroup group;
    private final CacheName cache;
    private final RedisStore store;
    private final VictimSelection victimSelection;
    private long life;
    private long mark;
    private long lookedNanos = System.nanoTime() - CHECK_INTERVAL_NANOS;
    long written;
    /** Dirty rows up to this position, in write order, have no older versions in Redis any more. */
    private long clearedVersion;

    private String clearedKey = "";

    PartitionWriteBack(DataGroup group, CacheName cache, RedisStore store, VictimSelection victimSelection) {
        this.group = group;
        this.cache = cache;
        this.store = store;
        this.victimSelection = victimSelection;
    }

    /**
     * Writes the first page of dirty rows.
     *
     * @param term in which this node leads the group
     * @return whether more work is pending
     */
    boolean round(RedisCacheKeys keys, long term) {
        var view = group.askLocal(new OfPart(cache));
        var known = view == null ? null : view.store();
        if (view == null || known == null) {
            return false;
        }
        if (known.life() != life) {
            life = known.life();
            mark = known.mark();
        }
        mark = Math.max(mark, known.mark());
        var page = group.askLocal(new Dirty(cache, 0, "", ROWS_MAX));
        if (page == null) {
            return false;
        }
        var rows = page.rows();
        var space = new KeySpace(group.name(), cache, view.birth(), known.epoch());
        var least = new BackingStoreWatermark(known.epoch(), life, known.run(), mark);
        lookedNanos = System.nanoTime();
        return switch (write(keys, space, least, term, page)) {
            case null -> true;
            case RedisStore.Wrote wrote -> {
                mark = wrote.mark();
                if (!rows.isEmpty()) {
                    clean(rows);
                }
                yield makeRoom() || !rows.isEmpty();
            }
            case RedisStore.Changed changed -> {
                attachStore(view, known, changed);
                yield true;
            }
            case RedisStore.Superseded _ -> false;
        };
    }

    /** Writes a page; null if Redis was out of memory but may have room now. */
    private RedisStore.@Nullable Attempt write(
            RedisCacheKeys keys, KeySpace space, BackingStoreWatermark least, long term, DirtyRows page) {
        try {
            return store.write(keys, space, least, term, page);
        } catch (RedisRefusedException e) {
            if (e.isForWantOfRoom() && removeOlder(keys, space)) {
                return null;
            }
            throw e;
        }
    }

    /**
     * Removes the older versions of all dirty rows from Redis, including rows at the back of the backlog. This way,
     * deleting entries frees memory in a full Redis, although it cannot store the deletions. Returns whether anything
     * was removed.
     */
    private boolean removeOlder(RedisCacheKeys keys, KeySpace space) {
        long removed = 0;
        for (int i = 0; i < PAGES_MAX; i++) {
            var page = group.askLocal(new Dirty(cache, clearedVersion, clearedKey, ROWS_MAX));
            if (page == null || page.rows().isEmpty()) {
                break;
            }
            removed += store.removeOlder(keys, space, page.rows());
            var last = page.rows().getLast();
            clearedVersion = last.version();
            clearedKey = last.key();
        }
        return removed > 0;
    }

    /** Whether there are rows to write, or Redis is due for a check. */
    boolean isWanted() {
        var view = group.askLocal(new OfPart(cache));
        return view != null && view.store() != null && !isIdle(view);
    }

    private boolean isIdle(PartView view) {
        boolean isCrowded = view.bytes() > view.bytesMax();
        return view.dirty() == 0 && !isCrowded && System.nanoTime() - lookedNanos < CHECK_INTERVAL_NANOS;
    }

    /** Marks the rows as clean. Rows that have changed meanwhile have another version and stay dirty. */
    private void clean(List<DirtyRow> rows) {
        var victims =
                rows.stream().map(row -> new Victim(row.key(), row.version())).toList();
        submit(new Clean(cache, life, mark, victims));
        written += rows.size();
    }

    private void attachStore(PartView view, BackingStoreWatermark known, RedisStore.Changed changed) {
        if (changed.mark() < known.mark()) {
            LOG.warn("cache store: Redis has lost data; rewriting all entries cache={} group={}", cache, group.name());
        }
        submit(new AttachStore(cache, view.birth(), known.life(), changed.run(), changed.mark()));
    }

    /** Evicts entries that had to stay until they were written back; returns whether there were any. */
    private boolean makeRoom() {
        var view = group.askLocal(new OfPart(cache));
        if (view == null || view.bytes() <= view.bytesMax()) {
            return false;
        }
        var victims = victimSelection.select(group, cache, 0);
        if (victims.isEmpty()) {
            return false;
        }
        submit(new Evict(cache, victims));
        return true;
    }

    private Result submit(CacheCommand command) {
        return group.submit(Request.unkeyed(command)).result();
    }
}
