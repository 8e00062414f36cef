package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.ISOLATION;
import static io.holdfast.core.FeatureBound.RECLAMATION;
import static io.holdfast.core.FeatureBound.REVISED_RULES;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.KeyValueStore;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQueryResult.EndedRedrive;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Shard;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The state of a shard: its messages, in collections by message state, and its settings, counters and tasks. To change
 * the state of a message, call {@link #unlink}, change its row, and call {@link #link}.
 *
 * <p>A ready row is in the {@link ReadyList} of its group, or of its priority if it has no group; a delayed row with a
 * group in the heap of that group; a row in flight in a list by lease; a dead row in a list by dead-letter number. All
 * rows are in the index by number, and those with a deadline in the heap of deadlines.
 */
final class ShardState {

    /** Rows are compacted when free rows outnumber used ones by more than this. */
    private static final int ROOM_MAX = 64;

    private static final int MOVED_AT_ONCE = 2;

    /** Heap use of a shard without messages, and of a message in addition to its row. */
    private static final int EMPTY_HEAP_BYTES = 6_000;

    private static final int INDEX_HEAP_BYTES = 8;

    /**
     * The messages of a group that are being dead-lettered: those with numbers above {@code after}, up to {@code
     * upTo}.
     */
    record Burial(long after, long upTo) {}

    final Shard shard;
    /** Prefix of the shard's keys in storage; never used for another shard. */
    final long id;

    final long birth;
    final ShardStorage storage;
    long version;
    QueueSettings settings = QueueSettings.DEFAULT;

    /** The feature level whose rules the shard follows. It comes from the log, so that old entries replay unchanged. */
    int level = FeatureBound.FIRST;

    /** Whether messages may hold {@link PendingIds} from an earlier deduplication mode. */
    boolean wasPending;

    int patternHeapBytes;
    int schedules;
    int skippingSchedules;
    long scheduleHeapBytes;

    final MessageSlab slab = new MessageSlab();
    final MessageIndex index = new MessageIndex(slab);
    final RowHeap deadlines = new RowHeap(slab.byDue());
    final ReadyList[] readyLists = new ReadyList[QueueLimits.PRIORITY_MAX + 1];
    final MessageGroups groups = new MessageGroups(slab);
    final RowList inFlight = new RowList(slab);
    final RowList dead = new RowList(slab);
    final BacklogPaging paging;
    final Deduplication deduplication;
    final PendingIds pendingIds = new PendingIds(this);
    final ScheduleRuns runs = new ScheduleRuns(this);
    final RecentSettlements settled = new RecentSettlements();
    /**
     * Set during recovery. Rows that are not in their list or heap yet must not be moved, because nothing would point
     * to the new row.
     */
    boolean rowsStay;

    final ShardCounters shardCounters = new ShardCounters();
    final Map<String, Burial> burials = new LinkedHashMap<>();

    @Nullable
    RedriveTask redrive;

    @Nullable
    EndedRedrive lastRedrive;

    long bytes;
    int ungrouped;
    int delayed;
    int grouped;

    /** The size of the latest message if it exceeded the limit of bytes, until there is room for it; otherwise 0. */
    int refusedBytes;
    /** The number of dead letters so far, which is also the number of the latest. */
    long deaths;
    /** Whether the next message comes from a group, if both groups and messages without one are ready. */
    boolean groupsTurn;

    ShardPause sendPause = ShardPause.NONE;
    ShardPause receivePause = ShardPause.NONE;
    final GroupPauseTable groupPauses = new GroupPauseTable();
    final ShardRate rate = new ShardRate();
    GroupRateTable groupRates = new GroupRateTable();

    /** Messages and groups that became available in this step, and messages that expired in it. */
    private int fresh;

    int dropped;
    /** How many more messages may be dead-lettered with their groups in this step. */
    int burialsLeft = QueueLimits.SWEEP_MAX;

    private boolean open = true;

    /** Next deadline and position in the heap, for {@link ShardTimers}. */
    long due = MessageSlab.NEVER;

    int position = MessageSlab.NONE;

    ShardState(KeyValueStore keyValueStore, Shard shard, long id, long birth, BacklogPaging.Size size) {
        this.shard = shard;
        this.id = id;
        this.birth = birth;
        this.storage = new ShardStorage(keyValueStore, id);
        this.deduplication = new Deduplication(this.storage);
        for (int i = 0; i < readyLists.length; i++) {
            readyLists[i] = new ReadyList(slab);
        }
        this.paging = new BacklogPaging(this, size);
    }

    /** Replaces the settings. Before feature level 7, a changed rate starts with a full burst. */
    void change(QueueSettings next, long nowMillis) {
        var old = settings;
        wasPending |= follows(RECLAMATION) && deduplicatesWhilePending();
        settings = next;
        groups.limit(next.groupMessagesMax());
        if (!Objects.equals(old.rate(), next.rate())) {
            rate.change(follows(ISOLATION) ? old.rate() : null, next.rate(), nowMillis);
        }
        boolean newGroupRate = !Objects.equals(old.groupRate(), next.groupRate());
        if (newGroupRate) {
            groupRates = groupRates.changed(follows(ISOLATION) ? old.groupRate() : null, next.groupRate(), nowMillis);
        }
        if (newGroupRate || old.onFailure() != next.onFailure() || old.groupConcurrency() != next.groupConcurrency()) {
            groups.all().forEach(this::refresh);
        }
    }

    /** Whether the rules of the given feature level apply. */
    boolean follows(int featureLevel) {
        return level >= featureLevel;
    }

    boolean deduplicatesWhilePending() {
        return settings.deduplicationMode() == QueueSettings.DeduplicationMode.PENDING;
    }

    int messages() {
        return slab.used() + paging.messages();
    }

    int ready() {
        return ungrouped + grouped;
    }

    long messagesMax() {
        return share(settings.messagesMax());
    }

    long bytesMax() {
        return share(settings.bytesMax());
    }

    int inFlightMax() {
        return (int) share(settings.inFlightMax());
    }

    private long share(long limit) {
        return follows(REVISED_RULES) ? settings.share(limit, shard.number()) : Math.ceilDiv(limit, settings.shards());
    }

    /** Approximate heap use in bytes. */
    long heapBytes() {
        return EMPTY_HEAP_BYTES
                + slab.heapBytes()
                + (long) slab.used() * INDEX_HEAP_BYTES
                + paging.heapBytes()
                + groups.heapBytes()
                + groupRates.heapBytes()
                + groupPauses.heapBytes()
                + patternHeapBytes
                + scheduleHeapBytes
                + runs.heapBytes()
                + deduplication.heapBytes()
                + settled.heapBytes();
    }

    /** Adds the row to the collections of its state. */
    void link(int row) {
        runs.count(row, 1);
        var group = groups.of(row);
        switch (slab.state(row)) {
            case READY -> {
                readyListOf(row, group).add(row);
                countReady(group, 1);
            }
            case DELAYED -> {
                delayed++;
                if (group != null) {
                    group.addDelayed(row, slab);
                }
            }
            case IN_FLIGHT -> {
                inFlight.append(row);
                if (group != null) {
                    group.inFlight++;
                }
            }
            case DEAD -> dead.append(row);
        }
        if (slab.due(row) != MessageSlab.NEVER) {
            deadlines.add(row);
        }
    }

    /** Removes the row from the collections of its state. */
    void unlink(int row) {
        runs.count(row, -1);
        var group = groups.of(row);
        switch (slab.state(row)) {
            case READY -> {
                readyListOf(row, group).remove(row);
                countReady(group, -1);
            }
            case DELAYED -> {
                delayed--;
                if (group != null) {
                    group.removeDelayed(row);
                }
            }
            case IN_FLIGHT -> {
                inFlight.remove(row);
                slab.mark(row, MessageFlags.PREFETCHED, false);
                if (group != null) {
                    group.inFlight--;
                }
            }
            case DEAD -> {
                if (redrive != null && redrive.next == row) {
                    redrive.next = slab.behind(row);
                }
                dead.remove(row);
            }
        }
        if (slab.hasDeadline(row)) {
            deadlines.remove(row);
        }
    }

    private ReadyList readyListOf(int row, @Nullable MessageGroup group) {
        return group == null ? readyLists[slab.priority(row)] : groups.readyList(group, slab.priority(row));
    }

    private void countReady(@Nullable MessageGroup group, int by) {
        if (group == null) {
            ungrouped += by;
            fresh += Math.max(0, by);
        } else {
            grouped += by;
        }
    }

    /**
     * Adds the group to the delivery rotation or takes it out, and removes it when it has no messages.
     */
    void refresh(@Nullable MessageGroup group) {
        if (group == null) {
            return;
        }
        boolean alive = group.alive() > 0;
        if (alive != group.isCountedAsAlive) {
            group.isCountedAsAlive = alive;
            groups.alive += alive ? 1 : -1;
        }
        int free = Math.max(1, settings.groupConcurrency()) - group.inFlight;
        boolean isHeld =
                group.isBeingDeadLettered || groupPauses.receiving(group.name).active();
        int deliverable = free > 0 && !isHeld && firstOf(group) != MessageSlab.NONE ? Math.min(free, group.ready()) : 0;
        fresh += Math.max(0, groups.offer(group, deliverable, deliverable > 0 && !groupRates.holdsBack(group.name)));
        if (group.members == 0) {
            groups.remove(group);
            burials.remove(group.name);
            groupRates.line.remove(group.name);
        }
    }

    /**
     * The row of the group that can be delivered next; {@link MessageSlab#NONE} if none is ready or an earlier message
     * is delayed.
     */
    int firstOf(MessageGroup group) {
        int row = group.firstReady();
        return row != MessageSlab.NONE && isBehindDelay(group, row) ? MessageSlab.NONE : row;
    }

    boolean isBehindDelay(MessageGroup group, int row) {
        int delayedRow = group.firstDelayed();
        return delayedRow != MessageSlab.NONE
                && settings.onFailure() != OnFailure.SKIP
                && slab.number(delayedRow) < slab.number(row);
    }

    /** Frees the row, and compacts the others if many are free. */
    void free(int row) {
        index.remove(slab.number(row));
        slab.free(row);
        for (int i = 0; i < MOVED_AT_ONCE && !rowsStay && slab.room() > slab.used() + ROOM_MAX; i++) {
            int toMove = slab.rowToMove();
            if (toMove != MessageSlab.NONE) {
                move(toMove);
            }
        }
    }

    private void move(int from) {
        int row = slab.copy(from);
        var group = groups.of(row);
        index.replace(slab.number(row), row);
        if (slab.hasDeadline(row)) {
            deadlines.replace(row);
        }
        switch (slab.state(row)) {
            case READY -> readyListOf(row, group).replace(row);
            case DELAYED -> {
                if (group != null) {
                    group.replaceDelayed(row);
                }
            }
            case IN_FLIGHT -> inFlight.replace(row);
            case DEAD -> {
                dead.replace(row);
                if (redrive != null && redrive.next == from) {
                    redrive.next = row;
                }
            }
        }
        slab.free(from);
    }

    /**
     * How many receives of one message each can succeed: one for each ready message without a group, and for each
     * place of a group in the rotation.
     */
    int claimable() {
        return ungrouped + groups.offered;
    }

    /** How many more messages may be in flight; 0 while receiving is paused. */
    int room() {
        return receivePause.active() ? 0 : Math.max(0, inFlightMax() - inFlight.size());
    }

    /** Whether receiving is allowed. */
    boolean isOpen() {
        return room() > 0 && !rate.isExhausted();
    }

    /** Ends a step: emits events for what became available and what expired. */
    void announce(QueueStepContext step) {
        boolean wasOpen = open;
        open = isOpen();
        int more = wasOpen ? Math.min(fresh, claimable()) : claimable();
        fresh = 0;
        burialsLeft = QueueLimits.SWEEP_MAX;
        if (open && more > 0) {
            step.emit(new QueueEvent.Available(shard, more));
        }
        if (dropped > 0) {
            step.emit(new QueueEvent.Expired(shard, dropped));
            dropped = 0;
        }
        if (refusedBytes > 0 && bytes + refusedBytes <= bytesMax()) {
            refusedBytes = 0;
        }
        paging.settle();
    }

    /** Completes recovery by initializing the fields that are normally updated at the end of a step. */
    void settle() {
        open = isOpen();
        fresh = 0;
    }

    /** The next deadline of the shard. */
    long nextDue() {
        int first = deadlines.first();
        long next = Math.min(pauseEnds(), first == MessageSlab.NONE ? MessageSlab.NEVER : slab.due(first));
        next = Math.min(next, Math.min(oldestDeadLetterDue(), oldestIdDue()));
        next = Math.min(next, Math.min(rate.opens, groupRates.nextDue()));
        next = Math.min(next, groupPauses.nextDue());
        if (redrive != null) {
            next = Math.min(next, redrive.nextMillis);
        }
        return burials.isEmpty() && !runs.hasDue() ? next : 0;
    }

    long pauseEnds() {
        return Math.min(sendPause.ends(), receivePause.ends());
    }

    /** When the oldest id leaves the deduplication window; at once if the queue no longer has a window. */
    long oldestIdDue() {
        if (!follows(RECLAMATION) || deduplication.size() == 0) {
            return MessageSlab.NEVER;
        }
        return deduplicatesWhilePending()
                ? 0
                : ShardTimers.nextSecond(deduplication.oldestMillis() + settings.deduplicationMillis());
    }

    /**
     * When the oldest dead letter is deleted, according to the current setting. Under the rules before feature level 4
     * each has its own deadline.
     */
    long oldestDeadLetterDue() {
        int oldest = dead.first();
        return follows(REVISED_RULES) && oldest != MessageSlab.NONE && settings.deadMillis() > 0
                ? slab.since(oldest) + settings.deadMillis()
                : MessageSlab.NEVER;
    }

    /** Whether the message is in flight under this lease. */
    boolean isInFlight(MessageLease lease) {
        int row = index.find(lease.message());
        return row != MessageSlab.NONE && slab.state(row) == MessageState.IN_FLIGHT && slab.lease(row) == lease.lease();
    }

    MessageExtras extrasOf(int row) {
        return slab.is(row, MessageFlags.EXTRAS) ? storage.extras(slab.number(row)) : MessageExtras.NONE;
    }
}
