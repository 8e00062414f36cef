package io.holdfast.cache.partition;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheResult;
import io.holdfast.core.Redistribution;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Moves each entry to the new partition of its key, with its version.
 *
 * <p>Purges and clears refer to versions of their own group, so they are applied to all entries first, and not moved.
 * Tombstones are not moved either: fill leases of the old cluster are invalid, and a backing store gets all entries
 * again, since the new cluster has keys of its own there.
 */
final class PartitionRedistribution implements Redistribution {

    private final NewGroups groups;
    private final List<TreeMap<CacheName, CachePartition>> moved = new ArrayList<>();
    private long lastId;

    PartitionRedistribution(NewGroups groups) {
        this.groups = groups;
        for (int group = 0; group < groups.count(); group++) {
            moved.add(new TreeMap<>());
        }
    }

    @Override
    public void add(OldGroup old, RowSource rows, int version) {
        for (var source : PartitionSnapshot.load(rows, old.store(), new NodeLeaseTable())) {
            if (isCurrent(source)) {
                applyPurges(source, old.last());
                var targets = targets(source);
                source.entries.values().forEach(row -> {
                    int group = groups.groupOf(new CacheKey(source.cache, row.key).rooted(), 0);
                    move(row, source, targets.get(group), old.laterMillis());
                });
            }
        }
    }

    /** Whether this is the latest cache of its name: a cache may be recreated while a backup is taken. */
    private boolean isCurrent(CachePartition source) {
        var known = moved.getFirst().get(source.cache);
        return known == null || known.birth <= source.birth;
    }

    private static void applyPurges(CachePartition source, Stamp last) {
        var step = CacheStepContext.of(last);
        var expiry = new EntryExpiry(source);
        List.copyOf(source.entries.values()).forEach(row -> expiry.update(row, step));
    }

    /** The new partitions of the cache, one in each group. */
    private List<CachePartition> targets(CachePartition source) {
        var targets = new ArrayList<CachePartition>();
        for (int group = 0; group < groups.count(); group++) {
            var target = moved.get(group).get(source.cache);
            if (target == null || target.birth < source.birth) {
                if (target != null) {
                    target.storage.removeAll();
                }
                target = new CachePartition(groups.store(group), source.cache, ++lastId, source.birth);
                moved.get(group).put(source.cache, target);
            }
            if (target.version < source.version) {
                target.version = source.version;
                target.settings = source.settings;
                target.bytesMax = Math.ceilDiv(source.settings.bytesMax(), groups.count());
            }
            targets.add(target);
        }
        targets.getFirst().counters.add(source.counters.view());
        return targets;
    }

    /** Writes the row only to the store: the partition is loaded from there. */
    private static void move(EntryRow row, CachePartition source, CachePartition target, long laterMillis) {
        if (row.kind != EntryRow.Kind.NEGATIVE) {
            target.storage.putContent(row.key, source.storage.content(row.key));
        }
        row.written += laterMillis;
        row.freshUntil = EntryRow.later(row.freshUntil, laterMillis);
        target.storage.putHead(row);
    }

    @Override
    public void save(int group, RowSink rows) {
        long last = groups.last().sequence();
        for (var partition : moved.get(group).values()) {
            partition.fillFloor = last;
            partition.touched = last;
            if (partition.isBacked()) {
                partition.store = BackingStoreWatermark.START.anew(last);
                partition.fullWriteBack.begin(
                        CacheStepContext.of(new Stamp(last + 1, groups.last().millis())));
            }
        }
        PartitionSnapshot.save(moved.get(group).values(), List.of(), rows);
    }

    /** Stored batch and purge results are discarded, because each refers to a data group of the old cluster. */
    @Override
    public boolean isStillAnswer(Result result) {
        return !(result instanceof CacheResult.Batched || result instanceof CacheResult.Purged);
    }
}
