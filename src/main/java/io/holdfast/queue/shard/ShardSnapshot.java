package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.RECLAMATION;
import static io.holdfast.core.FeatureBound.REVISED_RULES;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Since;
import io.holdfast.core.StoredLevel;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueQueryResult.Counts;
import io.holdfast.queue.QueueQueryResult.EndedRedrive;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.shard.GroupPauseTable.GroupPause;
import io.holdfast.queue.shard.GroupRateTable.GroupRate;
import io.holdfast.queue.shard.ShardState.Burial;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes shards to a snapshot and reads them back: one row for each shard, followed by blocks with its group rotation
 * and its recent settlements. Messages and deduplication ids are in the key-value store already and are recovered from
 * there, so the cost of a snapshot does not depend on the backlog.
 */
final class ShardSnapshot {

    static final int BLOCK_GROUPS = 65_536;

    record Shards(int count) {}

    record ShardRow(
            Shard shard,
            long id,
            long birth,
            long version,
            QueueSettings settings,
            Pauses pauses,
            long deaths,
            boolean groupsTurn,
            @Nullable RedriveRow redrive,
            List<BurialRow> dooms,
            Counts counts,
            long bytes,
            long lastNumber,
            int groupBlocks,
            @Since(FeatureBound.REVISED_RULES) boolean revised,
            @Since(FeatureBound.REVISED_RULES) @Nullable EndedRedrive lastRedrive,
            @Since(FeatureBound.RECLAMATION) boolean extended,
            @Since(FeatureBound.RECLAMATION) boolean wasPending,
            @Since(FeatureBound.TOPICS) @Nullable Rates rates,
            @Since(FeatureBound.ISOLATION) int storedLevel,
            @Since(FeatureBound.ISOLATION) List<GroupPause> groupPauses,
            @Since(FeatureBound.ISOLATION) int refusedBytes) {}

    /**
     * The state of a shard's rates; see {@link ShardRate} and {@link GroupRateTable}.
     *
     * @param groups the number of {@link GroupRate} rows that follow the shard's row
     * @param inLine the number of {@link GroupInLine} rows that follow those
     */
    record Rates(long schedule, long opens, int groups, int inLine) {}

    record GroupInLine(String group) {}

    /**
     * @param ends {@link MessageSlab#NEVER} for a pause without an end
     * @param receivingEnds 0 unless the pause of receiving has another end
     */
    record Pauses(
            boolean sending,
            boolean receiving,
            long ends,
            @Since(FeatureBound.RECLAMATION) long receivingEnds) {

        static Pauses of(ShardPause send, ShardPause receive) {
            long ends = send.active() ? send.ends() : receive.ends();
            return new Pauses(
                    send.active(),
                    receive.active(),
                    ends,
                    receive.active() && receive.ends() != ends ? receive.ends() : 0);
        }

        ShardPause send(long laterMillis) {
            return ShardPause.of(sending, MessageHeader.later(ends, laterMillis));
        }

        ShardPause receive(long laterMillis) {
            return ShardPause.of(
                    receiving, MessageHeader.later(receivingEnds == 0 ? ends : receivingEnds, laterMillis));
        }
    }

    /** @param next the number of the dead letter to check next; 0 if there is none */
    record RedriveRow(
            QueueCommand.Redrive command,
            long total,
            long upTo,
            long seen,
            long redriven,
            long nextMillis,
            long next) {}

    record BurialRow(String group, long after, long upTo) {}

    record Block(Payload bytes) {}

    private ShardSnapshot() {}

    static void save(Collection<ShardState> shards, RowSink sink) {
        sink.put(new Shards(shards.size()));
        for (var shard : shards) {
            var groups = packTurns(shard);
            sink.put(rowOf(shard, groups.size()));
            shard.groupRates.rows().forEach(sink::put);
            shard.groupRates.line.forEach(group -> sink.put(new GroupInLine(group)));
            groups.forEach(sink::put);
            sink.put(new Block(shard.settled.pack()));
        }
    }

    private static ShardRow rowOf(ShardState shard, int groupBlocks) {
        var dooms = new ArrayList<BurialRow>();
        shard.burials.forEach((group, doom) -> dooms.add(new BurialRow(group, doom.after(), doom.upTo())));
        return new ShardRow(
                shard.shard,
                shard.id,
                shard.birth,
                shard.version,
                shard.settings,
                Pauses.of(shard.sendPause, shard.receivePause),
                shard.deaths,
                shard.groupsTurn,
                redriveOf(shard),
                dooms,
                shard.shardCounters.counts(),
                shard.bytes,
                shard.index.last(),
                groupBlocks,
                shard.follows(REVISED_RULES),
                shard.lastRedrive,
                shard.follows(RECLAMATION),
                shard.wasPending,
                shard.settings.rate() == null && shard.settings.groupRate() == null
                        ? null
                        : new Rates(
                                shard.rate.schedule,
                                shard.rate.opens,
                                shard.groupRates.size(),
                                shard.groupRates.line.size()),
                StoredLevel.encode(shard.level),
                shard.groupPauses.rows(),
                shard.refusedBytes);
    }

    private static @Nullable RedriveRow redriveOf(ShardState shard) {
        var task = shard.redrive;
        if (task == null) {
            return null;
        }
        return new RedriveRow(
                new QueueCommand.Redrive(
                        shard.shard, task.name, task.group, task.reason, task.perSecond, task.sharedBy),
                task.total,
                task.upTo,
                task.seen,
                task.redriven,
                task.nextMillis,
                task.next == MessageSlab.NONE ? 0 : shard.slab.lease(task.next));
    }

    /** Encodes the group rotation, each group as the number of its first message. */
    private static List<Block> packTurns(ShardState shard) {
        var blocks = new ArrayList<Block>();
        int left = shard.groups.turns.size();
        var group = shard.groups.turns.first();
        while (left > 0) {
            var bytes = new byte[Math.min(left, BLOCK_GROUPS) * Long.BYTES];
            for (int at = 0; at < bytes.length && group != null; at += Long.BYTES) {
                BigEndian.putLong(bytes, at, shard.slab.number(group.firstReady()));
                group = group.next;
                left--;
            }
            blocks.add(new Block(new Payload(bytes)));
        }
        return blocks;
    }

    static List<ShardState> load(RowSource source, KeyValueStore keyValueStore, BacklogPaging.Size paging) {
        int count = source.take(Shards.class).count();
        var shards = new ArrayList<ShardState>(count);
        for (int i = 0; i < count; i++) {
            shards.add(loadShard(source, keyValueStore, paging));
        }
        return shards;
    }

    private static ShardState loadShard(RowSource source, KeyValueStore keyValueStore, BacklogPaging.Size paging) {
        var row = source.take(ShardRow.class);
        var shard = new ShardState(keyValueStore, row.shard(), row.id(), row.birth(), paging);
        shard.version = row.version();
        shard.settings = row.settings();
        shard.groups.limit(shard.settings.groupMessagesMax());
        shard.level = StoredLevel.decode(row.revised(), row.extended(), row.storedLevel());
        shard.lastRedrive = row.lastRedrive();
        shard.wasPending = row.wasPending();
        shard.sendPause = row.pauses().send(0);
        shard.receivePause = row.pauses().receive(0);
        if (row.rates() != null) {
            loadRates(shard, row.rates(), source);
        }
        row.groupPauses().forEach(shard.groupPauses::put);
        shard.refusedBytes = row.refusedBytes();
        shard.deaths = row.deaths();
        shard.groupsTurn = row.groupsTurn();
        shard.shardCounters.load(row.counts());
        shard.deduplication.load();
        shard.runs.load();
        new ShardRecovery(shard).read(row.lastNumber());
        for (var doom : row.dooms()) {
            shard.burials.put(doom.group(), new Burial(doom.after(), doom.upTo()));
            shard.groups.named(doom.group()).isBeingDeadLettered = true;
        }
        for (int i = 0; i < row.groupBlocks(); i++) {
            joinTurns(shard, source.take(Block.class).bytes().bytes());
        }
        shard.groups.all().forEach(shard::refresh);
        shard.settled.unpack(source.take(Block.class).bytes());
        loadRedrive(shard, row.redrive());
        shard.settle();
        expect(row, shard);
        return shard;
    }

    private static void loadRates(ShardState shard, Rates rates, RowSource source) {
        shard.rate.schedule = rates.schedule();
        shard.rate.opens = rates.opens();
        for (int i = 0; i < rates.groups(); i++) {
            shard.groupRates.put(source.take(GroupRate.class));
        }
        for (int i = 0; i < rates.inLine(); i++) {
            shard.groupRates.line.add(source.take(GroupInLine.class).group());
        }
    }

    private static void joinTurns(ShardState shard, byte[] turns) {
        for (int at = 0; at < turns.length; at += Long.BYTES) {
            var group = shard.groups.of(shard.index.find(BigEndian.getLong(turns, at)));
            if (group == null) {
                throw new IllegalStateException(
                        "the group rotation of " + shard.shard + " refers to a message without a group");
            }
            shard.refresh(group);
        }
    }

    private static void loadRedrive(ShardState shard, @Nullable RedriveRow row) {
        if (row == null) {
            return;
        }
        var task = new RedriveTask(row.command(), row.total(), row.upTo());
        task.seen = row.seen();
        task.redriven = row.redriven();
        task.nextMillis = row.nextMillis();
        int next = row.next() == 0 ? MessageSlab.NONE : shard.dead.first();
        while (next != MessageSlab.NONE && shard.slab.lease(next) < row.next()) {
            next = shard.slab.behind(next);
        }
        task.next = next;
        shard.redrive = task;
    }

    private static void expect(ShardRow row, ShardState shard) {
        if (shard.bytes != row.bytes() || shard.messages() != shard.shardCounters.left()) {
            throw new IllegalStateException(
                    "storage has %d messages of %d bytes of %s, but %d of %d bytes were expected"
                            .formatted(
                                    shard.messages(),
                                    shard.bytes,
                                    shard.shard,
                                    shard.shardCounters.left(),
                                    row.bytes()));
        }
    }
}
