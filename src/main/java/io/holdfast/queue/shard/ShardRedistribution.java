package io.holdfast.queue.shard;

import io.holdfast.core.Redistribution;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.queue.Shard;
import io.holdfast.queue.shard.ShardSnapshot.Block;
import io.holdfast.queue.shard.ShardSnapshot.Pauses;
import io.holdfast.queue.shard.ShardSnapshot.RedriveRow;
import io.holdfast.queue.shard.ShardSnapshot.ShardRow;
import io.holdfast.queue.shard.ShardSnapshot.Shards;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Moves whole shards: message ids, receipts, counters and the order of delivery stay as they are. */
final class ShardRedistribution implements Redistribution {

    private record Moved(ShardRow row, List<Block> blocks) {}

    private final NewGroups groups;
    private final List<TreeMap<Shard, Moved>> moved = new ArrayList<>();

    /** The last assigned shard id. Shards are renumbered because ids from different old groups may collide. */
    private long lastId;

    ShardRedistribution(NewGroups groups) {
        this.groups = groups;
        for (int group = 0; group < groups.count(); group++) {
            moved.add(new TreeMap<>());
        }
    }

    @Override
    public void add(OldGroup old, RowSource rows, int version) {
        for (int left = rows.take(Shards.class).count(); left > 0; left--) {
            var row = rows.take(ShardRow.class);
            var blocks = new ArrayList<Block>();
            for (int i = 0; i <= row.groupBlocks(); i++) {
                blocks.add(rows.take(Block.class));
            }
            var shard = row.shard();
            int group = groups.groupOf(shard.queue().value(), shard.number());
            long id = ++lastId;
            new ShardStorage(old.store(), row.id())
                    .copyTo(new ShardStorage(groups.store(group), id), old.laterMillis());
            moved.get(group).put(shard, new Moved(moved(row, id, old.laterMillis()), blocks));
        }
    }

    private static ShardRow moved(ShardRow row, long id, long laterMillis) {
        var pauses = row.pauses();
        var redrive = row.redrive();
        return new ShardRow(
                row.shard(),
                id,
                row.birth(),
                row.version(),
                row.settings(),
                new Pauses(pauses.sending(), pauses.receiving(), MessageHeader.later(pauses.ends(), laterMillis)),
                row.deaths(),
                row.groupsTurn(),
                redrive == null
                        ? null
                        : new RedriveRow(
                                redrive.command(),
                                redrive.total(),
                                redrive.upTo(),
                                redrive.seen(),
                                redrive.redriven(),
                                redrive.nextMillis() + laterMillis,
                                redrive.next()),
                row.dooms(),
                row.counts(),
                row.bytes(),
                row.lastNumber(),
                row.groupBlocks(),
                row.revised(),
                row.lastRedrive());
    }

    @Override
    public void save(int group, RowSink rows) {
        var shards = moved.get(group).values();
        rows.put(new Shards(shards.size()));
        for (var shard : shards) {
            rows.put(shard.row());
            shard.blocks().forEach(rows::put);
        }
    }
}
