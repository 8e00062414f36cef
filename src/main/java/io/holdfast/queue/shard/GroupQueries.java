package io.holdfast.queue.shard;

import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.BlockedAge;
import io.holdfast.queue.QueueQueryResult.GroupView;
import io.holdfast.queue.QueueQueryResult.GroupViews;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** Answers the queries about the message groups of a shard. Each scans a bounded number and changes nothing. */
final class GroupQueries {

    private final ShardState state;
    private final long now;

    GroupQueries(ShardState state, long now) {
        this.state = state;
        this.now = now;
    }

    GroupViews page(QueueQuery.Groups query) {
        return switch (query.selection()) {
            case ALL -> byName(query, _ -> true);
            case FULL -> byName(query, state.groups::isFull);
            case PAUSED -> paused(query);
            case LARGEST -> largest(query, MessageGroup::ready);
            case MOST_MESSAGES -> largest(query, group -> group.members);
            case DOMINANT -> dominant();
        };
    }

    private GroupViews byName(QueueQuery.Groups query, Predicate<MessageGroup> isListed) {
        var views = new ArrayList<GroupView>();
        var last = query.after();
        int looked = 0;
        for (var group : state.groups.after(query.after()).values()) {
            if (views.size() == query.limit() || looked++ == QueueLimits.SCAN_MAX) {
                return new GroupViews(views, last);
            }
            last = group.name;
            if (isListed.test(group)) {
                views.add(view(group.name));
            }
        }
        return new GroupViews(views, "");
    }

    private GroupViews paused(QueueQuery.Groups query) {
        var names = state.groupPauses.after(query.after());
        var views = names.stream().limit(query.limit()).map(this::view).toList();
        return new GroupViews(
                views, views.size() < names.size() ? views.getLast().group() : "");
    }

    private GroupViews largest(QueueQuery.Groups query, ToIntFunction<MessageGroup> size) {
        var scanned = scan(query.after());
        var views = scanned.stream()
                .sorted(Comparator.comparingInt(size).reversed())
                .limit(query.limit())
                .map(group -> view(group.name))
                .toList();
        return new GroupViews(views, cursorAfter(scanned));
    }

    private GroupViews dominant() {
        var views = state.groups.large.values().stream()
                .filter(group -> group.ready() > state.ready() / 2)
                .map(group -> view(group.name))
                .toList();
        return new GroupViews(views, "");
    }

    BlockedAge oldestBlocked(String after) {
        if (state.groups.alive == state.groups.turns.size()) {
            return new BlockedAge(0, "");
        }
        var scanned = scan(after);
        long oldest = scanned.stream()
                .filter(group -> !group.waiting && group.ready() > 0 && !isDelayedBySender(group))
                .mapToLong(MessageGroup::readySince)
                .reduce(now, Math::min);
        return new BlockedAge(now - oldest, cursorAfter(scanned));
    }

    private boolean isDelayedBySender(MessageGroup group) {
        return state.isBehindDelay(group, group.firstReady())
                && state.slab.attempts(group.firstDelayed()) == 0
                && !state.runs.isHeld(group.firstDelayed());
    }

    /** Iterates, because a stream would first count all remaining groups. */
    private List<MessageGroup> scan(String after) {
        var scanned = new ArrayList<MessageGroup>();
        var groups = state.groups.after(after).values().iterator();
        while (groups.hasNext() && scanned.size() < QueueLimits.SCAN_MAX) {
            scanned.add(groups.next());
        }
        return scanned;
    }

    private static String cursorAfter(List<MessageGroup> scanned) {
        return scanned.size() == QueueLimits.SCAN_MAX ? scanned.getLast().name : "";
    }

    private GroupView view(String name) {
        boolean sendingPaused = state.groupPauses.sending(name).active();
        boolean receivingPaused = state.groupPauses.receiving(name).active();
        var group = state.groups.find(name);
        if (group == null) {
            return GroupView.empty(name, sendingPaused, receivingPaused);
        }
        return new GroupView(
                name,
                group.ready(),
                group.inFlight,
                group.delayed(),
                !group.waiting && (group.alive() > 0 || sendingPaused || receivingPaused),
                new DeliveryOutlook(state, now).ofMessage(group.firstReady()),
                group.members - group.alive(),
                now - Math.min(now, group.readySince()),
                sendingPaused,
                receivingPaused);
    }
}
