package io.holdfast.queue.shard;

import io.holdfast.core.CreatorCounts;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.ScheduleQuery;
import io.holdfast.queue.ScheduleQuery.SchedulePage;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.ScheduleStatus;
import io.holdfast.queue.Shard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The schedules of all shards in a data group, indexed by id and by time. */
final class ScheduleTable {

    private static final int PAGE_BYTES = 512 << 10;

    private final TreeMap<ScheduleId, ScheduleRow> byId = new TreeMap<>();
    private final TreeSet<ScheduleRow> byTime = new TreeSet<>(
            Comparator.comparingLong((ScheduleRow row) -> row.status().wakesAt())
                    .thenComparing(ScheduleRow::id));
    final CreatorCounts principals = new CreatorCounts();

    @Nullable
    ScheduleRow find(ScheduleId id) {
        return byId.get(id);
    }

    void put(ShardState shard, ScheduleRow row) {
        remove(shard, row.id());
        byId.put(row.id(), row);
        byTime.add(row);
        principals.add(row.status().principal());
        shard.runs.define(row.id().name(), row);
        shard.schedules++;
        shard.skippingSchedules += row.status().isSkipping() ? 1 : 0;
        shard.scheduleHeapBytes += row.heapBytes();
    }

    void remove(ShardState shard, ScheduleId id) {
        var row = byId.remove(id);
        if (row != null) {
            byTime.remove(row);
            principals.remove(row.status().principal());
            shard.runs.define(id.name(), null);
            shard.schedules--;
            shard.skippingSchedules -= row.status().isSkipping() ? 1 : 0;
            shard.scheduleHeapBytes -= row.heapBytes();
        }
    }

    void removeAll(ShardState shard) {
        while (shard.schedules > 0) {
            remove(shard, Objects.requireNonNull(byId.ceilingKey(new ScheduleId(shard.shard, ""))));
        }
    }

    /** Whether the command adds a schedule or enlarges its message. */
    boolean growsBy(ScheduleCommand.DefineSchedule command) {
        var row = find(command.id());
        return row == null
                || command.definition().message().payload().bytes().length
                        > row.definition().message().payload().bytes().length;
    }

    SchedulePage query(ScheduleQuery query) {
        return switch (query) {
            case ScheduleQuery.ListSchedules(var from, int limit) ->
                page(from == null ? byId.values() : byId.tailMap(from).values(), limit, ScheduleStatus.NEVER);
            case ScheduleQuery.DueSchedules(long now) -> page(byTime, ScheduleCommand.FIRINGS_MAX, now);
        };
    }

    private static SchedulePage page(Iterable<ScheduleRow> source, int limit, long until) {
        var rows = new ArrayList<ScheduleRow>();
        long bytes = 0;
        for (var row : source) {
            if (rows.size() >= limit || bytes >= PAGE_BYTES || row.status().wakesAt() > until) {
                return new SchedulePage(rows, row);
            }
            rows.add(row);
            bytes += row.heapBytes();
        }
        return new SchedulePage(rows, null);
    }

    /** Writes the last rows of a snapshot, so a snapshot without schedules is readable at any feature level. */
    void save(RowSink sink) {
        byId.values().forEach(sink::put);
    }

    void load(RowSource source, Map<Shard, ShardState> shards) {
        while (source.hasNext()) {
            var row = source.take(ScheduleRow.class);
            put(Objects.requireNonNull(shards.get(row.id().shard())), row);
        }
    }
}
