package io.holdfast.cache.partition;

import io.holdfast.cache.BackingStoreWatermark;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Saves and loads the parts of a snapshot that are not in the key-value store. */
final class PartitionSnapshot {

    /** The first row of a snapshot. */
    private record Head(int parts, List<CacheQueryResult.NodeLease> nodes) {}

    /** @param floors number of rows with tag purges that follow */
    private record PartRow(
            CacheName cache,
            long id,
            long birth,
            long version,
            CacheSettings settings,
            long bytesMax,
            long clearFloor,
            long fillFloor,
            long purgeFloor,
            long touched,
            RemovedEntrySweep.SweepRow sweep,
            FullWriteBack.SavedPosition fullWriteBack,
            BackingStoreWatermark store,
            CacheQueryResult.Tally tally,
            int floors) {}

    private PartitionSnapshot() {}

    static void save(Collection<CachePartition> cachePartitions, List<CacheQueryResult.NodeLease> nodes, RowSink rows) {
        rows.put(new Head(cachePartitions.size(), nodes));
        for (var partition : cachePartitions) {
            var floors = partition.tagPurges.save();
            rows.put(new PartRow(
                    partition.cache,
                    partition.id,
                    partition.birth,
                    partition.version,
                    partition.settings,
                    partition.bytesMax,
                    partition.clearFloor,
                    partition.fillFloor,
                    partition.purgeFloor,
                    partition.touched,
                    partition.sweep.save(),
                    partition.fullWriteBack.save(),
                    partition.store,
                    partition.counters.view(),
                    floors.size()));
            floors.forEach(rows::put);
        }
    }

    static List<CachePartition> load(RowSource rows, KeyValueStore keyValueStore, NodeLeaseTable nodes) {
        var head = rows.take(Head.class);
        head.nodes().forEach(nodes::load);
        var cachePartitions = new ArrayList<CachePartition>(head.parts());
        for (int left = head.parts(); left > 0; left--) {
            cachePartitions.add(partition(rows, keyValueStore));
        }
        return cachePartitions;
    }

    private static CachePartition partition(RowSource rows, KeyValueStore keyValueStore) {
        var row = rows.take(PartRow.class);
        var partition = new CachePartition(keyValueStore, row.cache(), row.id(), row.birth());
        partition.version = row.version();
        partition.settings = row.settings();
        partition.bytesMax = row.bytesMax();
        partition.clearFloor = row.clearFloor();
        partition.fillFloor = row.fillFloor();
        partition.purgeFloor = row.purgeFloor();
        partition.touched = row.touched();
        partition.sweep.load(row.sweep());
        partition.fullWriteBack.load(row.fullWriteBack());
        partition.store = row.store();
        partition.counters.add(row.tally());
        for (int left = row.floors(); left > 0; left--) {
            partition.tagPurges.load(rows.take(TagPurges.FloorRow.class));
        }
        partition.storage.scan(partition::addToIndexes);
        partition.byVersion.forEach(partition.evictionOrder::add);
        return partition;
    }
}
