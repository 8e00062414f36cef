package io.holdfast.queue.shard;

import io.holdfast.core.Redistribution;
import io.holdfast.core.Redistribution.NewGroups;
import io.holdfast.core.Redistribution.OldGroup;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.Shard;
import io.holdfast.queue.shard.GroupRateTable.GroupRate;
import io.holdfast.queue.shard.ShardSnapshot.Block;
import io.holdfast.queue.shard.ShardSnapshot.GroupInLine;
import io.holdfast.queue.shard.ShardSnapshot.Pauses;
import io.holdfast.queue.shard.ShardSnapshot.Rates;
import io.holdfast.queue.shard.ShardSnapshot.RedriveRow;
import io.holdfast.queue.shard.ShardSnapshot.ShardRow;
import io.holdfast.queue.shard.ShardSnapshot.Shards;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/** Moves whole shards: message ids, receipts, counters and the order of delivery stay as they are. */
final class ShardRedistribution implements Redistribution {

    private record Moved(ShardRow row, List<Record> following, List<ScheduleRow> schedules) {}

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
        var schedules = new TreeMap<Shard, List<ScheduleRow>>();
        for (int left = rows.take(Shards.class).count(); left > 0; left--) {
            var row = rows.take(ShardRow.class);
            var following = following(row, rows, old.laterMillis());
            var shard = row.shard();
            var ownSchedules = schedules.computeIfAbsent(shard, _ -> new ArrayList<>());
            int group = groups.groupOf(shard.placementKey(row.settings().topic()), shard.number());
            // A queue that was recreated under another topic may have left a shard in its previous group.
            var namesake = moved.get(group).get(shard);
            if (namesake != null) {
                if (namesake.row().birth() > row.birth()) {
                    continue;
                }
                new ShardStorage(groups.store(group), namesake.row().id()).removeAll();
            }
            long id = ++lastId;
            new ShardStorage(old.store(), row.id())
                    .copyTo(new ShardStorage(groups.store(group), id), old.laterMillis());
            moved.get(group).put(shard, new Moved(moved(row, id, old.laterMillis()), following, ownSchedules));
        }
        // Schedules use wall-clock instants, which are not shifted.
        while (rows.hasNext()) {
            var schedule = rows.take(ScheduleRow.class);
            Objects.requireNonNull(schedules.get(schedule.id().shard())).add(schedule);
        }
    }

    /** Reads the rows that follow that of a shard, and shifts their times. */
    private static List<Record> following(ShardRow row, RowSource rows, long laterMillis) {
        var following = new ArrayList<Record>();
        var rates = row.rates();
        if (rates != null) {
            for (int i = 0; i < rates.groups(); i++) {
                var rate = rows.take(GroupRate.class);
                following.add(new GroupRate(
                        rate.group(),
                        laterSchedule(rate.schedule(), laterMillis),
                        rate.exhausted(),
                        rate.due() + laterMillis));
            }
            for (int i = 0; i < rates.inLine(); i++) {
                following.add(rows.take(GroupInLine.class));
            }
        }
        for (int i = 0; i <= row.groupBlocks(); i++) {
            following.add(rows.take(Block.class));
        }
        return following;
    }

    private static long laterSchedule(long schedule, long laterMillis) {
        return schedule + laterMillis * DeliveryRate.MICROS_PER_MILLI;
    }

    private static ShardRow moved(ShardRow row, long id, long laterMillis) {
        var rates = row.rates();
        var pauses = row.pauses();
        var redrive = row.redrive();
        return new ShardRow(
                row.shard(),
                id,
                row.birth(),
                row.version(),
                row.settings(),
                Pauses.of(pauses.send(laterMillis), pauses.receive(laterMillis)),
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
                row.lastRedrive(),
                row.extended(),
                row.wasPending(),
                rates == null
                        ? null
                        : new Rates(
                                laterSchedule(rates.schedule(), laterMillis),
                                MessageHeader.later(rates.opens(), laterMillis),
                                rates.groups(),
                                rates.inLine()),
                row.storedLevel(),
                row.groupPauses().stream()
                        .map(pause -> pause.later(laterMillis))
                        .toList(),
                row.refusedBytes());
    }

    @Override
    public void save(int group, RowSink rows) {
        var shards = moved.get(group).values();
        rows.put(new Shards(shards.size()));
        for (var shard : shards) {
            rows.put(shard.row());
            shard.following().forEach(rows::put);
        }
        shards.forEach(shard -> shard.schedules().forEach(rows::put));
    }
}
