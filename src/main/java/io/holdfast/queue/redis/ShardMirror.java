package io.holdfast.queue.redis;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery.OfShard;
import io.holdfast.queue.QueueQuery.Peek;
import io.holdfast.queue.QueueQueryResult.Counts;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueQueryResult.Messages;
import io.holdfast.queue.redis.MirrorStore.Extent;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Synchronises the Redis stream of one shard with the shard. It compares their messages, so missed changes do not
 * matter.
 *
 * <p>Messages are added in the order of their numbers, which are the same on all replicas. The stream itself has the
 * last id that was added, so no separate position can be lost. Then the messages that are no longer in the shard are
 * removed: first all before the oldest one in the shard, then page by page those between, until the stream is as
 * long as the shard.
 */
final class ShardMirror {

    private static final int ADD_BYTES_MAX = QueueLimits.SEND_BYTES_MAX;
    /** Maximum number of pages in one update, so that shards take turns. */
    private static final int PAGES = 20;

    /** Half the distance between the message numbers of two clusters; a log entry spans 1,024 numbers. */
    private static final long RESTORED_DISTANCE = QueueRestore.SEQUENCE_GAP * 512;

    /**
     * The result of one update.
     *
     * @param unfinished whether more work is pending
     * @param behind whether the stream lacks messages that the shard had when the update began
     * @param full whether Redis had no memory for more messages
     */
    record Round(long added, long removed, boolean unfinished, boolean behind, boolean full) {}

    /** @param isTail whether the shard has no later messages */
    private record Rows(List<MirrorRow> rows, boolean isTail) {}

    private final MirrorStream stream;
    private final MirrorStore store;
    private final InstantSource clock;
    private long birth;
    /** Number of the last message ever added to the stream, as far as this node knows. */
    private long last;
    /** The stream's value in the manifest, as far as this node knows; -1 if the stream has to be checked. */
    private long recorded = -1;
    /** Number of messages that had left the shard at the last complete removal pass; -1 before the first. */
    private long removedAt = -1;
    /** Number of messages that had left the shard when the current removal pass began; -1 if none is running. */
    private long removing = -1;
    /** The current and end positions of the removal pass. */
    private long cursor;

    private long end;

    /** Entries up to this number were exempt from the last removal pass. */
    private long spared;

    ShardMirror(MirrorStream stream, MirrorStore store, InstantSource clock) {
        this.stream = stream;
        this.store = store;
        this.clock = clock;
    }

    /** Makes the next update read the state of the stream again. A running removal pass continues. */
    void recheck() {
        recorded = -1;
        removedAt = -1;
    }

    /**
     * Updates the stream from the shard in this node's replica.
     *
     * @param manifest receives the stream's field of the {@link MirrorManifest}, if that has to be written
     * @param prefetched the extent of the stream, if it was read since the previous update
     */
    Round round(DataGroup group, Map<String, Long> manifest, @Nullable Extent prefetched) {
        var view = group.askLocal(new OfShard(stream.shard()));
        if (view == null) {
            throw moved(group);
        }
        if (!view.exists()) {
            return new Round(0, 0, false, false, false);
        }
        if (view.birth() != birth) {
            // A new queue of the same name. Messages of the old one are still in the stream, but not in the counters of
            // the new shard.
            birth = view.birth();
            removing = -1;
            recheck();
        }
        var checked = prefetched == null && recorded < 0 ? store.extent(stream) : prefetched;
        if (checked != null) {
            last = checked.last();
        }
        long added = 0;
        long pending = -1;
        boolean full = false;
        try {
            for (int page = 0; page < PAGES && pending != 0; page++) {
                var next = rowsAfter(group, last);
                var rows = next.rows();
                pending = rows.isEmpty() ? 0 : rows.getFirst().number();
                added += rows.isEmpty() ? 0 : add(rows);
                if (next.isTail() && pending != 0 && last == rows.getLast().number()) {
                    pending = 0;
                }
            }
        } catch (MirrorStore.Unreachable e) {
            if (!e.isFull()) {
                throw e;
            }
            full = true;
        }
        // The entries from which the shard was restored stay until all their copies have been added.
        long restored = Math.max(0, pending - RESTORED_DISTANCE);
        long gone = removedFrom(view.counts());
        long reached = last;
        long removed = remove(group, gone, restored, checked);
        boolean behind = pending != 0 || last < reached;
        long required = behind ? last + 1 : last;
        if (required != recorded) {
            manifest.put(stream.name(), required);
            recorded = required;
        }
        return new Round(added, removed, behind || removing >= 0 || gone != removedAt || spared > 0, behind, full);
    }

    private static long removedFrom(Counts counts) {
        return counts.acked() + counts.expired() + counts.deadExpired() + counts.cancelled() + counts.purged();
    }

    private long add(List<MirrorRow> rows) {
        long before = last;
        last = store.add(stream, before, rows);
        return last == rows.getLast().number() ? rows.size() : 0;
    }

    /** The next messages of the shard, as many as fit into one request. */
    private Rows rowsAfter(DataGroup group, long after) {
        int fitting = 0;
        long bytes = 0;
        for (var message : peek(group, after, QueueLimits.PAGE_MAX, false)) {
            bytes += message.bytes();
            if (fitting > 0 && bytes > ADD_BYTES_MAX) {
                break;
            }
            fitting++;
        }
        if (fitting == 0) {
            return new Rows(List.of(), true);
        }
        var rows = new ArrayList<MirrorRow>();
        var page = page(group, after, fitting, true);
        for (var message : page.messages()) {
            var payload = message.payload();
            if (payload != null) {
                rows.add(MirrorRow.of(message, payload, clock.millis()));
            }
        }
        return new Rows(rows, page.next() == 0);
    }

    private List<MessageView> peek(DataGroup group, long after, int limit, boolean payloads) {
        return page(group, after, limit, payloads).messages();
    }

    private Messages page(DataGroup group, long after, int limit, boolean payloads) {
        @Nullable MessageState all = null;
        var page = group.askLocal(new Peek(stream.shard(), all, null, after, limit, payloads));
        if (page == null || !group.leads()) {
            throw moved(group);
        }
        return page;
    }

    /**
     * The error if this node does not lead the group any more. A missing replica, or a new one that is still empty,
     * does not mean that the shard has no messages; only the leader is guaranteed to have all messages.
     */
    private static NoLeaderException moved(DataGroup group) {
        return new NoLeaderException(group.name() + " has moved away from this node");
    }

    /** @param checked the extent of the stream, if this update has read it */
    private long remove(DataGroup group, long gone, long restored, @Nullable Extent checked) {
        if (removing >= 0) {
            return continuePass(group);
        }
        if (gone == removedAt && restored >= spared) {
            return 0;
        }
        var extent = checked != null && checked.last() == last ? checked : store.extent(stream);
        if (extent.last() == 0 || matches(group, extent)) {
            removedAt = gone;
            spared = 0;
            return 0;
        }
        return beginPass(group, gone, restored, extent);
    }

    private boolean matches(DataGroup group, Extent extent) {
        return countUpTo(group, extent.last()) == extent.length();
    }

    /** The number of messages in the shard up to this one; -1 if many follow it, or the shard changed meanwhile. */
    private long countUpTo(DataGroup group, long number) {
        var before = group.askLocal(new OfShard(stream.shard()));
        var later = page(group, number, QueueLimits.PAGE_MAX, false);
        var view = group.askLocal(new OfShard(stream.shard()));
        if (before == null || view == null || !before.counts().equals(view.counts())) {
            return -1;
        }
        long all = view.ready() + view.inFlight() + view.delayed() + view.dead();
        return later.next() == 0 ? all - later.messages().size() : -1;
    }

    /**
     * Starts a removal pass, up to the last message that this node knows to be in the stream. The leadership is
     * confirmed by a majority after that number was read, so the local replica has received all messages up to it, and
     * those that it does not have were deleted.
     */
    private long beginPass(DataGroup group, long gone, long restored, Extent extent) {
        end = extent.last();
        var unused = group.confirmTerm();
        var oldest = peek(group, 0, 1, false);
        long first = oldest.isEmpty() ? end + 1 : Math.min(oldest.getFirst().message(), end + 1);
        long trimmed = restored == 0 ? store.removeBefore(stream, first) : 0;
        long count = countUpTo(group, end);
        if (count > extent.length() - trimmed) {
            // Entries are missing before the end of the stream, where Redis cannot insert any, so it is written anew.
            store.forget(stream);
            last = 0;
            return trimmed;
        }
        removing = gone;
        spared = restored;
        cursor = restored == 0 ? first - 1 : restored;
        return trimmed + continuePass(group);
    }

    private long continuePass(DataGroup group) {
        long removed = 0;
        for (int pages = 0; pages < PAGES && cursor < end; pages++) {
            var page = page(group, cursor, QueueLimits.PAGE_MAX, false);
            var living = page.messages().stream().map(MessageView::message).toList();
            long upTo = page.next() == 0 ? end : Math.min(end, page.next());
            removed += store.keepOnly(stream, cursor, upTo, living);
            // Finished messages are mostly near the head, so the rest of the pass is often unnecessary.
            cursor = pages == 0 && upTo < end && matches(group, store.extent(stream)) ? end : upTo;
        }
        if (cursor >= end) {
            removedAt = removing;
            removing = -1;
        }
        return removed;
    }
}
