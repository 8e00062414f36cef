package io.holdfast.cache.partition;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheEvent;
import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Machine;
import io.holdfast.core.QueryableMachine;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.core.UsageReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a data group for caches: the partitions of caches in this group, and the leases of nodes that
 * keep copies. The contents of entries are in a {@link KeyValueStore}; memory holds for each key only what decisions
 * depend on ({@code CacheMemoryTest} measures it).
 *
 * <p>The version of an entry is the sequence of the step that wrote it. It only grows, even across deletes. A purge or
 * clear takes effect at once by invalidating all older versions. The invalid entries are removed later in small steps
 * ({@link RemovedEntrySweep}), and every command that touches one before that recognises it ({@link EntryExpiry}). An
 * entry past its deadline expires only when the log records the expiry. Until then it is neither returned nor reported
 * as missing.
 *
 * <p>A write never evicts other entries, because the entries that a command may change have to be known before it is
 * proposed: their copies on the nodes are dropped first. Instead, the result of a write says that the cache exceeds
 * its limit. The caller then queries which entries to evict, and evicts them by name.
 *
 * <p>Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 versions of a key only grow;
 * <li>INV-2 no entry is returned that was written before a hard purge of one of its tags, or before a clear;
 * <li>INV-3 a fill is refused if anything happened to the key, or to one of the tags, after its basis;
 * <li>INV-4 in a cache with a backing store, every change that the store lacks, deletions included, is dirty until
 * that very version is marked as clean, and dirty again if the store loses data;
 * <li>INV-5 the entry and byte counts match the rows;
 * <li>INV-6 memory and the key-value store agree: a machine that is loaded from a snapshot behaves like the original;
 * <li>INV-7 the work of one step is bounded, however many entries a purge, a clear or a deadline has ended.
 * </ul>
 */
public final class CacheMachine implements Machine<CacheCommand>, QueryableMachine<CacheCommand> {

    private static final Comparator<CachePartition> BY_DUE = Comparator.comparingLong(
                    (CachePartition partition) -> partition.due)
            .thenComparingLong(partition -> partition.id);

    private final KeyValueStore keyValueStore;
    private final int stepMax;
    private final TreeMap<CacheName, CachePartition> cachePartitions = new TreeMap<>();
    private final TreeSet<CachePartition> byDeadline = new TreeSet<>(BY_DUE);
    private final NodeLeaseTable nodes = new NodeLeaseTable();

    public CacheMachine(KeyValueStore keyValueStore) {
        this(keyValueStore, CacheLimits.STEP_MAX);
    }

    /** @param stepMax how many rows one timer step processes */
    CacheMachine(KeyValueStore keyValueStore, int stepMax) {
        this.keyValueStore = keyValueStore;
        this.stepMax = stepMax;
    }

    @Override
    public CommandOutcome<CacheResult> apply(Stamp at, CacheCommand command) {
        return apply(at, command, FeatureBound.FIRST);
    }

    @Override
    public CommandOutcome<CacheResult> apply(Stamp at, CacheCommand command, int level) {
        var step = CacheStepContext.of(at);
        var result = switch (command) {
            case CacheCommand.Configure configure -> configure(step, configure);
            case CacheCommand.Drop drop -> drop(step, drop);
            case CacheCommand.OpenNode open -> nodes.open(step, open);
            case CacheCommand.RenewNode renew -> nodes.renew(step, renew);
            case CacheCommand.ExpireNode expire -> nodes.expire(step, expire);
            default -> applyToPart(step, command, level);
        };
        return new CommandOutcome<>(result, step.events());
    }

    private CacheResult applyToPart(CacheStepContext step, CacheCommand command, int level) {
        var partition = find(command.cache());
        if (partition == null) {
            return new Refused(Reason.NO_CACHE, 0);
        }
        var writeCommands = new WriteCommands(partition, step, level);
        var removalCommands = new RemovalCommands(partition, step);
        var result = switch (command) {
            case CacheCommand.Write write -> writeCommands.write(write);
            case CacheCommand.Delete delete -> writeCommands.delete(delete);
            case CacheCommand.Increment increment -> writeCommands.increment(increment);
            case CacheCommand.Touch touch -> writeCommands.touch(touch);
            case CacheCommand.WriteAll all -> writeCommands.writeAll(all);
            case CacheCommand.DeleteAll all -> writeCommands.deleteAll(all);
            case CacheCommand.Purge purge -> removalCommands.purge(purge, level);
            case CacheCommand.Clear _ -> removalCommands.clear();
            case CacheCommand.Evict evict -> removalCommands.evict(evict);
            case CacheCommand.DropTombstones drop -> removalCommands.dropTombstones(drop.count());
            case CacheCommand.Clean clean -> new WriteBackState(partition, step).clean(clean);
            case CacheCommand.AttachStore attach -> new WriteBackState(partition, step).attach(attach);
            case CacheCommand.NoteMissing note -> new WriteBackState(partition, step).noteMissing(note);
            case CacheCommand.Reload reload -> new WriteBackState(partition, step).reload(reload);
            case CacheCommand.ReturnFill returned -> {
                step.emit(new CacheEvent.FillReturned(returned.key()));
                yield new CacheResult.FillReturned(returned.key());
            }
            // The leader handles these from soft state. If one reaches the log, no lease was granted.
            case CacheCommand.GrantFill _, CacheCommand.GrantLookup _, CacheCommand.EndLookup _ ->
                new Refused(Reason.FILL_VOID, 0);
            case CacheCommand.Configure _,
                    CacheCommand.Drop _,
                    CacheCommand.OpenNode _,
                    CacheCommand.RenewNode _,
                    CacheCommand.ExpireNode _ -> throw new IllegalStateException("done elsewhere");
        };
        reschedule(partition, step);
        return result;
    }

    private @Nullable CachePartition find(@Nullable CacheName cache) {
        return cache == null ? null : cachePartitions.get(cache);
    }

    private void reschedule(CachePartition partition, CacheStepContext step) {
        partition.touched = step.sequence();
        byDeadline.remove(partition);
        partition.due = partition.nextDue();
        if (partition.due != EntryRow.NEVER) {
            byDeadline.add(partition);
        }
    }

    private CacheResult configure(CacheStepContext step, CacheCommand.Configure command) {
        var partition = cachePartitions.get(command.cache());
        if (partition != null && partition.birth < command.birth()) {
            return new Refused(Reason.EARLIER_CACHE, partition.birth);
        }
        if (partition == null) {
            partition = new CachePartition(keyValueStore, command.cache(), step.sequence(), command.birth());
            partition.touched = step.sequence();
            if (command.revised()) {
                partition.fillFloor = step.sequence();
            }
            cachePartitions.put(command.cache(), partition);
            step.emit(new CacheEvent.PartMade(command.cache(), command.birth()));
        }
        if (partition.birth == command.birth() && command.version() > partition.version) {
            partition.version = command.version();
            partition.settings = command.settings();
            partition.bytesMax = command.bytesMax();
        }
        return new CacheResult.Configured(partition.birth, partition.version);
    }

    private CacheResult drop(CacheStepContext step, CacheCommand.Drop command) {
        var partition = cachePartitions.get(command.cache());
        if (partition != null && partition.birth <= command.birth()) {
            cachePartitions.remove(command.cache());
            byDeadline.remove(partition);
            partition.storage.removeAll();
            step.emit(new CacheEvent.PartDropped(command.cache(), partition.birth));
        }
        return new CacheResult.Dropped();
    }

    /** Partitions with due work share the limit of one step, so that one with much work does not delay the others. */
    @Override
    public List<Event> timePassed(Stamp at) {
        var step = CacheStepContext.of(at);
        var due = new ArrayList<CachePartition>();
        for (var partition : byDeadline) {
            if (partition.due > at.millis()) {
                break;
            }
            due.add(partition);
        }
        for (var partition : due) {
            new RemovalCommands(partition, step).pass(Math.max(1, stepMax / due.size()));
            reschedule(partition, step);
        }
        return step.events();
    }

    @Override
    public OptionalLong nextDeadline() {
        return byDeadline.isEmpty() ? OptionalLong.empty() : OptionalLong.of(byDeadline.first().due);
    }

    @Override
    public RemoteQueryResult query(RemoteQuery<?> remoteQuery, long nowMillis) {
        return switch ((CacheQuery<?>) remoteQuery) {
            case CacheQuery.OfEntry entry ->
                PartitionQueries.entry(find(entry.key().cache()), entry.key().key(), entry.late(), nowMillis);
            case CacheQuery.UseEntry(var key) -> PartitionQueries.use(find(key.cache()), key.key(), nowMillis);
            case CacheQuery.SelectUnused select -> PartitionQueries.selectVictims(find(select.cache()), select);
            case CacheQuery.OfPart of -> PartitionQueries.part(find(of.cache()), nowMillis);
            case CacheQuery.SelectVictims crowd ->
                PartitionQueries.oldestVictims(find(crowd.cache()), crowd.limit(), crowd.minimum());
            case CacheQuery.Dirty dirty -> PartitionQueries.dirty(find(dirty.cache()), dirty, nowMillis);
            case CacheQuery.Keys keys -> PartitionQueries.keys(find(keys.cache()), keys, nowMillis);
            case CacheQuery.OfPrefix(var cache, var prefix) -> PartitionQueries.prefix(find(cache), prefix, nowMillis);
            case CacheQuery.ListPartitions roll -> roll(roll);
            case CacheQuery.ListDisposable _ ->
                new CacheQueryResult.Disposable(cachePartitions.values().stream()
                        .map(CachePartition::disposableRows)
                        .toList());
            case CacheQuery.Nodes _ -> new CacheQueryResult.NodeLeases(nodes.all());
        };
    }

    private CacheQueryResult.PartitionPage roll(CacheQuery.ListPartitions roll) {
        var marks = new ArrayList<CacheQueryResult.PartMark>();
        for (var partition : cachePartitions.tailMap(roll.from(), true).values()) {
            if (marks.size() == roll.limit()) {
                return new CacheQueryResult.PartitionPage(marks, partition.cache);
            }
            marks.add(new CacheQueryResult.PartMark(partition.cache, partition.birth, partition.version));
        }
        return new CacheQueryResult.PartitionPage(marks, null);
    }

    /**
     * Refuses commands for caches without a partition here, and commands whose version condition certainly fails. Then
     * no copies have to be invalidated.
     */
    @Override
    public @Nullable Result rejectWithoutLog(CacheCommand command, long nowMillis) {
        if (command.cache() == null
                || command instanceof CacheCommand.Configure
                || command instanceof CacheCommand.Drop) {
            return null;
        }
        var partition = find(command.cache());
        if (partition == null) {
            return new Refused(Reason.NO_CACHE, 0);
        }
        return switch (command) {
            case CacheCommand.Write write ->
                PartitionQueries.refusal(partition, write.key(), write.ifVersion(), nowMillis);
            case CacheCommand.Delete delete ->
                PartitionQueries.refusal(partition, delete.key(), delete.ifVersion(), nowMillis);
            case CacheCommand.Increment more ->
                PartitionQueries.refusal(partition, more.key(), more.ifVersion(), nowMillis);
            case CacheCommand.Touch touch ->
                PartitionQueries.refusal(partition, touch.key(), touch.ifVersion(), nowMillis);
            default -> null;
        };
    }

    @Override
    public @Nullable RemoteQueryResult attachment(CacheCommand command, Result result) {
        return null;
    }

    /** The number of entries in all partitions. */
    public long entryCount() {
        return cachePartitions.values().stream()
                .mapToLong(partition -> partition.byVersion.size())
                .sum();
    }

    @Override
    public boolean growsBy(CacheCommand command) {
        var partition = find(command.cache());
        return partition == null || NetGrowth.isPositive(partition, command);
    }

    @Override
    public long heapBytes() {
        return cachePartitions.values().stream()
                .mapToLong(CachePartition::heapBytes)
                .sum();
    }

    @Override
    public void reportUsage(UsageReport report) {
        cachePartitions.values().forEach(partition -> partition.reportUsage(report));
    }

    @Override
    public void save(RowSink rows) {
        PartitionSnapshot.save(cachePartitions.values(), nodes.all(), rows);
    }

    @Override
    public void load(RowSource rows, int version) {
        for (var partition : PartitionSnapshot.load(rows, keyValueStore, nodes)) {
            cachePartitions.put(partition.cache, partition);
            partition.due = partition.nextDue();
            if (partition.due != EntryRow.NEVER) {
                byDeadline.add(partition);
            }
        }
    }
}
