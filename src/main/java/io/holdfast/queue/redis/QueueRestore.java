package io.holdfast.queue.redis;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.QueueMirrorControl.Restored;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Configure;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.Sent;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogResult.Defined;
import io.holdfast.session.SessionCommand.AdvanceSequence;
import io.holdfast.session.SessionLimits;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Restores the queues of another cluster from the mirror. A restore that ended early continues where it stopped: at
 * most the messages of one request are sent again, and under the same idempotency key.
 */
final class QueueRestore {

    /**
     * Distance between the last known log sequence of the old cluster and the first one of the new cluster. The old
     * cluster may have continued while Redis was unavailable: at 100,000 log entries a second, this is enough for four
     * months.
     */
    static final long SEQUENCE_GAP = 1L << 40;

    private static final int PAGE = QueueLimits.BATCH_MAX;

    private final CoordinationGroup coordinationGroup;
    private final DataGroups groups;
    private final MirrorStore store;
    private final MirroredQueues mirrored;
    private final InstantSource clock;
    private final @Nullable SlotTable table;

    private volatile Restored restored = new Restored(false, 0, 0, 0, 0, "");

    QueueRestore(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            MirrorStore store,
            MirroredQueues mirrored,
            InstantSource clock) {
        this.coordinationGroup = coordinationGroup;
        this.groups = groups;
        this.store = store;
        this.mirrored = mirrored;
        this.clock = clock;
        this.table = groups.count() == 0 ? null : SlotTable.striped(groups.count());
    }

    Restored restored() {
        return restored;
    }

    /** Runs the restore. */
    void run() {
        try {
            advanceSequences();
            for (var queue : mirrored.settings().entrySet()) {
                restore(queue.getKey(), queue.getValue());
            }
            restored = with(restored, true, "");
        } catch (MirrorStore.Unreachable | ClusterException | IllegalStateException e) {
            restored = with(restored, false, String.valueOf(e.getMessage()));
        }
    }

    private static Restored with(Restored now, boolean done, String failure) {
        return new Restored(done, now.queues(), now.messages(), now.refused(), now.expired(), failure);
    }

    /**
     * Advances the log sequence of all groups, so that no version or fencing token of the old cluster is used again.
     */
    private void advanceSequences() {
        long highest = 0;
        for (var sequence : store.sequences().values()) {
            highest = Math.max(highest, Long.parseLong(sequence));
        }
        long base = Math.min(highest + SEQUENCE_GAP, SessionLimits.SEQUENCE_MAX);
        var advance = new Request(null, 0, null, new AdvanceSequence(base));
        coordinationGroup.submit(advance);
        for (int number = 0; number < groups.count(); number++) {
            groups.group(number).submit(advance);
        }
    }

    private void restore(QueueName queue, QueueSettings settings) {
        var define = new Define(queue, settings, QueueCatalogCommand.ANY_VERSION);
        var defined =
                coordinationGroup.submit(new Request(null, 0, null, define)).result();
        if (!(defined instanceof Defined made)) {
            throw new IllegalStateException("the queue " + queue + " could not be created: " + defined);
        }
        for (var stream : MirrorStream.of(queue, settings)) {
            submit(
                    stream,
                    new Request(null, 0, null, new Configure(stream.shard(), made.birth(), made.version(), settings)));
            restore(stream);
        }
        var now = restored;
        restored = new Restored(false, now.queues() + 1, now.messages(), now.refused(), now.expired(), "");
    }

    private void restore(MirrorStream stream) {
        long after = store.progress(stream);
        var rows = store.read(stream, after, PAGE);
        while (!rows.isEmpty()) {
            for (var part : parts(rows)) {
                send(stream, part);
                store.putProgress(stream, part.getLast().number());
            }
            rows = store.read(stream, rows.getLast().number(), PAGE);
        }
    }

    /** Splits messages into parts that fit into one request each. */
    private static List<List<MirrorRow>> parts(List<MirrorRow> rows) {
        var parts = new ArrayList<List<MirrorRow>>();
        long bytes = Long.MAX_VALUE;
        for (var row : rows) {
            int size = row.payload().bytes().length;
            if (bytes > QueueLimits.SEND_BYTES_MAX - size) {
                parts.add(new ArrayList<>());
                bytes = 0;
            }
            parts.getLast().add(row);
            bytes += size;
        }
        return parts;
    }

    /**
     * The idempotency key of the request that begins with this message. Names of queues that do not fit into a key are
     * hashed.
     */
    static String keyOf(Shard shard, long number) {
        var text = "restore/" + shard + "/" + number;
        boolean isKey =
                text.length() <= IdempotencyKey.KEY_LENGTH_MAX && text.chars().allMatch(c -> c > 0x20 && c < 0x7f);
        return isKey ? text : "restore/" + UUID.nameUUIDFromBytes(MirrorKeys.bytes(text));
    }

    private void send(MirrorStream stream, List<MirrorRow> rows) {
        long now = clock.millis();
        var newMessages = new ArrayList<NewMessage>();
        for (var row : rows) {
            if (!row.isExpired(now)) {
                newMessages.add(row.newMessage(now));
            }
        }
        long taken = 0;
        if (!newMessages.isEmpty()) {
            var key =
                    new IdempotencyKey("", keyOf(stream.shard(), rows.getFirst().number()));
            var dataGroupReply = submit(
                    stream, new Request(key, rows.getLast().number(), null, new Send(stream.shard(), newMessages)));
            taken = taken(dataGroupReply);
        }
        var all = restored;
        restored = new Restored(
                false,
                all.queues(),
                all.messages() + taken,
                all.refused() + newMessages.size() - taken,
                all.expired() + rows.size() - newMessages.size(),
                "");
    }

    private static long taken(DataGroupReply dataGroupReply) {
        return switch (dataGroupReply.result()) {
            case Sent sent ->
                sent.messages().stream()
                        .filter(one -> one.fate() == SendOutcome.SENT)
                        .count();
            case Rejection rejection -> throw new IllegalStateException("a send was rejected: " + rejection);
            default -> throw new IllegalStateException("unexpected result of a send: " + dataGroupReply.result());
        };
    }

    private DataGroupReply submit(MirrorStream stream, Request request) {
        if (table == null) {
            throw new IllegalStateException(
                    "this cluster was formed without data groups, so it does not support queues");
        }
        var shard = stream.shard();
        return groups.group(table.group(HashSlots.of(shard.placementKey(stream.topic()), shard.number())))
                .submit(request);
    }
}
