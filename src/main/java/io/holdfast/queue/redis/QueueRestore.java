package io.holdfast.queue.redis;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroupReply;
import io.holdfast.cluster.DataGroups;
import io.holdfast.cluster.FeatureLevel;
import io.holdfast.cluster.QueueMirrorControl.Restored;
import io.holdfast.core.FeatureMissingException;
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
 * most the messages of one request are sent again, and under the same idempotency key. It is done only if no message
 * was refused, because the mirror then starts to follow this cluster, and loses what this cluster lacks.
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
    private final FeatureLevel featureLevel;
    private final @Nullable SlotTable table;

    private volatile Restored restored = Restored.NOT_STARTED;

    QueueRestore(
            CoordinationGroup coordinationGroup,
            DataGroups groups,
            MirrorStore store,
            MirroredQueues mirrored,
            InstantSource clock,
            FeatureLevel featureLevel) {
        this.coordinationGroup = coordinationGroup;
        this.groups = groups;
        this.store = store;
        this.mirrored = mirrored;
        this.clock = clock;
        this.featureLevel = featureLevel;
        this.table = groups.count() == 0 ? null : SlotTable.striped(groups.count());
    }

    Restored restored() {
        return restored;
    }

    /** Runs the restore. */
    void run() {
        try {
            var manifest = new MirrorManifest(store.manifest());
            advanceSequences();
            var queues = mirrored.settings();
            queues.forEach(this::restore);
            // Compared afterwards, so that a loss during the restore is found too.
            restored = with(restored, true, "", manifest.missing(store, queues));
        } catch (MirrorStore.Unreachable | ClusterException | FeatureMissingException | IllegalStateException e) {
            restored = with(restored, false, String.valueOf(e.getMessage()), List.of());
        }
    }

    private static Restored with(Restored now, boolean done, String failure, List<String> missing) {
        return new Restored(done, now.queues(), now.messages(), now.refused(), now.expired(), failure, missing);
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
        var advance = Request.unkeyed(new AdvanceSequence(base));
        coordinationGroup.submit(advance);
        for (int number = 0; number < groups.count(); number++) {
            groups.group(number).submit(advance);
        }
    }

    /** A queue may hold more than its limits allow, because lowering them deletes nothing. */
    private void restore(QueueName queue, QueueSettings settings) {
        try {
            define(queue, withoutSizeLimits(settings));
            MirrorStream.of(queue, settings).forEach(this::restore);
        } finally {
            define(queue, settings);
        }
        var now = restored;
        restored = new Restored(false, now.queues() + 1, now.messages(), now.refused(), now.expired(), "", List.of());
    }

    private static QueueSettings withoutSizeLimits(QueueSettings settings) {
        return new QueueSettings(
                settings.shards(),
                settings.visibilityMillis(),
                settings.failuresMax(),
                settings.attemptsMax(),
                settings.backoffMillis(),
                settings.backoffMillisMax(),
                settings.ttlMillis(),
                settings.expiry(),
                settings.deduplicationMillis(),
                QueueLimits.MESSAGES_MAX,
                QueueLimits.BYTES_MAX,
                settings.inFlightMax(),
                settings.onFailure(),
                settings.deadMillis(),
                settings.deduplicationMode(),
                settings.subscription(),
                settings.session(),
                settings.groupConcurrency(),
                settings.rate(),
                settings.groupRate(),
                0);
    }

    private void define(QueueName queue, QueueSettings settings) {
        var define = new Define(queue, settings, QueueCatalogCommand.ANY_VERSION);
        var defined = coordinationGroup.submit(Request.unkeyed(define)).result();
        if (!(defined instanceof Defined made)) {
            throw new IllegalStateException("the queue " + queue + " could not be created: " + defined);
        }
        for (var stream : MirrorStream.of(queue, settings)) {
            var command = new Configure(stream.shard(), made.birth(), made.version(), settings, featureLevel.agreed());
            submit(stream, Request.unkeyed(command));
        }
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
        return isKey ? text : hashed(text);
    }

    private static String hashed(String text) {
        return "restore/" + UUID.nameUUIDFromBytes(MirrorKeys.bytes(text));
    }

    private void send(MirrorStream stream, List<MirrorRow> rows) {
        long now = clock.millis();
        var live = rows.stream().filter(row -> !row.isExpired(now)).toList();
        List<SendOutcome> outcomes = live.isEmpty()
                ? List.of()
                : send(
                        stream,
                        rows,
                        live.stream().map(row -> row.newMessage(now)).toList());
        int taken = (int) outcomes.stream().takeWhile(SendOutcome.SENT::equals).count();
        var all = restored;
        restored = new Restored(
                false,
                all.queues(),
                all.messages() + taken,
                all.refused() + outcomes.size() - taken,
                all.expired() + rows.size() - live.size(),
                "",
                List.of());
        if (taken < outcomes.size()) {
            if (taken > 0) {
                store.putProgress(stream, live.get(taken - 1).number());
            }
            throw new IllegalStateException("the queue " + stream.shard().queue()
                    + " refused a message, because a client has paused it or changed its limits; the mirror is intact."
                    + " Stop the clients, and resume the queue");
        }
    }

    /** An earlier restore may have left a refusal under the key, which must not decide this attempt. */
    private List<SendOutcome> send(MirrorStream stream, List<MirrorRow> rows, List<NewMessage> messages) {
        var command = new Send(stream.shard(), messages);
        var key = keyOf(stream.shard(), rows.getFirst().number());
        while (true) {
            var reply = submit(
                    stream,
                    new Request(new IdempotencyKey("", key), rows.getLast().number(), null, command));
            var outcomes = outcomes(reply);
            if (!reply.replayed() || outcomes.stream().allMatch(SendOutcome.SENT::equals)) {
                return outcomes;
            }
            key = hashed(key);
        }
    }

    private static List<SendOutcome> outcomes(DataGroupReply dataGroupReply) {
        return switch (dataGroupReply.result()) {
            case Sent sent -> sent.messages().stream().map(one -> one.fate()).toList();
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
