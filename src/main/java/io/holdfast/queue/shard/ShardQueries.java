package io.holdfast.queue.shard;

import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.HolderCount;
import io.holdfast.queue.QueueQueryResult.HolderCounts;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueQueryResult.Messages;
import io.holdfast.queue.QueueQueryResult.ShardView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Answers the queries about a shard. Each scans a bounded number of rows and changes nothing. */
final class ShardQueries {

    private final ShardState state;
    private final MessageLifecycle lifecycle;
    private final long now;
    private final DeliveryOutlook outlook;

    private ShardQueries(ShardState state, MessageLifecycle lifecycle, long now) {
        this.state = state;
        this.lifecycle = lifecycle;
        this.now = now;
        this.outlook = new DeliveryOutlook(state, now);
    }

    /** @param shard null if the data group has no such shard */
    static QueueQueryResult answer(@Nullable ShardState shard, QueueQuery<?> query, long nowMillis) {
        if (shard == null) {
            return switch (query) {
                case QueueQuery.OfShard _ -> ShardView.MISSING;
                case QueueQuery.Holders _ -> new QueueQueryResult.HolderCounts(List.of());
                case QueueQuery.CheckAvailability _ -> new QueueQueryResult.Availability(false, 0, 0);
                case QueueQuery.ListShards _ ->
                    throw new IllegalStateException("ListShards is not a query about one shard");
                case QueueQuery.Groups _ -> new QueueQueryResult.GroupViews(List.of(), "");
                case QueueQuery.OldestBlocked _ -> new QueueQueryResult.BlockedAge(0, "");
                case QueueQuery.OfMessage _, QueueQuery.Peek _ -> new QueueQueryResult.Messages(List.of(), 0);
            };
        }
        var queries = new ShardQueries(shard, new MessageLifecycle(shard), nowMillis);
        return switch (query) {
            case QueueQuery.OfShard _ -> queries.shard();
            case QueueQuery.Holders _ -> queries.holders();
            case QueueQuery.OfMessage one -> queries.message(one.message());
            case QueueQuery.Peek peek -> queries.peek(peek);
            case QueueQuery.Groups groups -> new GroupQueries(shard, nowMillis).page(groups);
            case QueueQuery.OldestBlocked page -> new GroupQueries(shard, nowMillis).oldestBlocked(page.after());
            case QueueQuery.CheckAvailability _ -> new DeliveryOutlook(shard, nowMillis).availability();
            case QueueQuery.ListShards _ ->
                throw new IllegalStateException("ListShards is not a query about one shard");
        };
    }

    private ShardView shard() {
        int oldestInFlight = state.inFlight.first();
        long oldestInFlightMillis = oldestInFlight == MessageSlab.NONE ? 0 : now - state.slab.since(oldestInFlight);
        int blockedGroups = state.groups.alive - state.groups.turns.size();
        long pauseEndsMillis = outlook.remaining(state.pauseEnds());
        var redrive = state.redrive == null ? null : state.redrive.view();
        return new ShardView(
                /* exists= */ true,
                state.birth,
                state.version,
                state.ready(),
                state.inFlight.size(),
                state.delayed,
                state.dead.size(),
                state.bytes,
                /* groups= */ state.groups.alive,
                blockedGroups,
                oldestReady(),
                oldestInFlightMillis,
                state.sendPause.active(),
                state.receivePause.active(),
                pauseEndsMillis,
                redrive,
                state.shardCounters.counts(),
                state.lastRedrive,
                outlook.flow(),
                isFull(),
                /* pausedGroups= */ state.groupPauses.size(),
                state.groups.full,
                state.schedules,
                state.skippingSchedules);
    }

    /**
     * Age of the oldest ready or held message. Only the first message of each group in {@link MessageGroupRotation}
     * counts, and the scan is bounded.
     */
    private long oldestReady() {
        long oldest = Math.min(now, Math.min(state.paging.oldest(), state.runs.heldSince()));
        for (var readyList : state.readyLists) {
            oldest = readyList.oldest(QueueLimits.SWEEP_MAX, oldest);
        }
        var group = state.groups.turns.first();
        for (int i = 0; i < QueueLimits.SWEEP_MAX && group != null; i++) {
            oldest = Math.min(oldest, group.readySince());
            group = group.next;
        }
        return now - oldest;
    }

    private boolean isFull() {
        return state.messages() >= state.messagesMax() || state.bytes >= state.bytesMax() || state.refusedBytes > 0;
    }

    private HolderCounts holders() {
        var counts = new TreeMap<String, Integer>();
        int row = state.inFlight.first();
        for (int scanned = 0; row != MessageSlab.NONE && scanned < QueueLimits.SCAN_MAX; scanned++) {
            counts.merge(MessageHeader.consumer(state.storage.header(state.slab.number(row))), 1, Integer::sum);
            row = state.slab.behind(row);
        }
        return new HolderCounts(counts.entrySet().stream()
                .map(each -> new HolderCount(each.getKey(), each.getValue()))
                .toList());
    }

    private Messages message(long number) {
        int row = state.index.find(number);
        if (row != MessageSlab.NONE) {
            return new Messages(List.of(view(row, true)), 0);
        }
        var paged = state.paging.peek(number);
        return new Messages(paged == null ? List.of() : List.of(view(paged, true)), 0);
    }

    /** Merges the messages in memory with those that are paged out, in the order of their numbers. */
    private Messages peek(QueueQuery.Peek peek) {
        var views = new ArrayList<MessageView>();
        var paged = new ArrayDeque<BacklogPaging.Paged>();
        // Only ready messages without a group are paged out.
        boolean morePaged = peek.group() == null && (peek.state() == null || peek.state() == MessageState.READY);
        int row = state.index.higher(peek.after());
        long last = peek.after();
        for (int scanned = 0; ; scanned++) {
            if (morePaged && paged.isEmpty()) {
                paged.addAll(state.paging.after(last, peek.limit()));
                morePaged = !paged.isEmpty();
            }
            if (row == MessageSlab.NONE && paged.isEmpty()) {
                return new Messages(views, 0);
            }
            if (scanned == QueueLimits.SCAN_MAX || views.size() == peek.limit()) {
                return new Messages(views, last);
            }
            var next = paged.peekFirst();
            if (next != null && (row == MessageSlab.NONE || next.number() < state.slab.number(row))) {
                paged.removeFirst();
                last = next.number();
                views.add(view(next, peek.payloads()));
            } else {
                last = state.slab.number(row);
                if (matchesFilter(peek, row)) {
                    views.add(view(row, peek.payloads()));
                }
                row = state.index.higher(last);
            }
        }
    }

    /** A paged-out message, which is unchanged since it was sent. */
    private MessageView view(BacklogPaging.Paged paged, boolean withPayload) {
        var slab = new MessageSlab();
        int row = slab.take(paged.number());
        MessageHeader.unpack(paged.header(), slab, row, state.groups);
        return MessageView.undelivered(
                paged.number(),
                now - slab.sent(row),
                slab.size(row),
                withPayload ? state.storage.payload(paged.number()) : null,
                outlook.ofShard());
    }

    private boolean matchesFilter(QueueQuery.Peek peek, int row) {
        if (peek.state() != null && peek.state() != state.slab.state(row)) {
            return false;
        }
        if (peek.group() == null) {
            return true;
        }
        var group = state.groups.of(row);
        return group != null && group.name.equals(peek.group());
    }

    private MessageView view(int row, boolean withPayload) {
        var slab = state.slab;
        long number = slab.number(row);
        var group = state.groups.of(row);
        var messageState = slab.state(row);
        boolean timed = messageState == MessageState.DELAYED || messageState == MessageState.IN_FLIGHT;
        return new MessageView(
                number,
                messageState,
                group == null ? null : group.name,
                slab.priority(row),
                slab.attempts(row),
                slab.failures(row),
                now - slab.sent(row),
                timed ? outlook.remaining(slab.deadline(row)) : 0,
                outlook.remaining(slab.expires(row)),
                messageState == MessageState.IN_FLIGHT ? MessageHeader.consumer(state.storage.header(number)) : "",
                lifecycle.notes.reasonOf(row),
                lifecycle.notes.failureOf(row),
                slab.size(row),
                withPayload ? state.storage.payload(number) : null,
                outlook.ofMessage(row));
    }
}
