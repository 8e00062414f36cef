package io.holdfast.queue.shard;

import static io.holdfast.core.FeatureBound.ISOLATION;
import static io.holdfast.core.FeatureBound.RECLAMATION;
import static io.holdfast.core.FeatureBound.REVISED_RULES;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Limit;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Machine;
import io.holdfast.core.QueryableMachine;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.ResourceCounter;
import io.holdfast.core.Result;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.Stamp;
import io.holdfast.core.StoredLevel;
import io.holdfast.core.UsageReport;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.MessagingCommand;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Cancel;
import io.holdfast.queue.QueueCommand.CancelRedrive;
import io.holdfast.queue.QueueCommand.Configure;
import io.holdfast.queue.QueueCommand.Drop;
import io.holdfast.queue.QueueCommand.Pause;
import io.holdfast.queue.QueueCommand.Purge;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Redrive;
import io.holdfast.queue.QueueCommand.Reschedule;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueCommand.SettleAndReceive;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.Body;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.QueueResult.SettledAndReceived;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleQuery;
import io.holdfast.queue.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine of the queue shards in one data group. Each shard is a {@link ShardState} and
 * independent of the others, except that {@link TopicFanOut} adds a message to several in one step.
 *
 * <p>A message is ready, in flight, delayed or dead. Its state is stored in its header, which is written at each
 * change. In memory it takes some 90 bytes, whatever the payload, and a message group some 200 more ({@code
 * QueueMemoryTest} measures both). {@link ReceiveCommands} defines the order of delivery, {@link SettleCommands} which
 * receipts are valid, and {@link MessageLifecycle} the state transitions.
 *
 * <p>Only the rate and pause of a group outlive its last message. Its fencing tokens grow nevertheless, even if the queue
 * is recreated in this data group, because leases are numbered by the log sequence of the data group.
 *
 * <p>Invariants (the model tests use the same numbers):
 *
 * <ul>
 * <li>INV-1 every accepted message was acked, expired, cancelled or purged, or is still in the shard: the counters add
 * up;
 * <li>INV-2 a message has at most one lease that can settle it, and lease numbers grow from step to step;
 * <li>INV-3 an acked message is never delivered again;
 * <li>INV-4 while messages of an ordered group are in flight, which is one batch in order, no other message of the
 * group is delivered; nor is one that comes after a delayed message, unless the queue's setting is to skip;
 * <li>INV-5 messages of a group are delivered in the order of their numbers, except those that returned, were redriven
 * or were skipped, or have a priority;
 * <li>INV-6 memory and storage agree: a machine that was restored from a snapshot behaves like the original;
 * <li>INV-7 the work of a step is bounded: no command and no clock tick touches more than some thousands of messages,
 * however many there are, except that a publication makes up to 100 copies for each subscription;
 * <li>INV-8 no delivery exceeds the concurrency of an unordered group, or a rate;
 * <li>INV-9 no message of a schedule with {@code overlap: skip} is delivered while another one is in flight.
 * </ul>
 */
public final class QueueMachine implements Machine<MessagingCommand>, QueryableMachine<MessagingCommand> {

    private final KeyValueStore keyValueStore;
    private final BacklogPaging.Size paging;
    private final TreeMap<Shard, ShardState> shards = new TreeMap<>();
    private final ShardTimers shardTimers = new ShardTimers();
    private final TopicIndex topics = new TopicIndex();
    private final ScheduleTable schedules = new ScheduleTable();

    public QueueMachine(KeyValueStore keyValueStore) {
        this(keyValueStore, BacklogPaging.Size.USUAL);
    }

    /** @param paging how much of a long backlog stays in memory */
    QueueMachine(KeyValueStore keyValueStore, BacklogPaging.Size paging) {
        this.keyValueStore = keyValueStore;
        this.paging = paging;
    }

    @Override
    public CommandOutcome<QueueResult> apply(Stamp at, MessagingCommand command) {
        return apply(at, command, FeatureBound.FIRST);
    }

    @Override
    public CommandOutcome<QueueResult> apply(Stamp at, MessagingCommand command, int level) {
        var step = QueueStepContext.of(at);
        var result = switch (command) {
            case QueueCommand toShard -> {
                var applied = apply(step, toShard);
                finish(step, shards.get(toShard.shard()));
                yield applied;
            }
            case PublishCommand publish -> {
                var subscribers = topics.of(publish.topic());
                var published = new TopicFanOut(step, level).publish(publish, subscribers);
                subscribers.forEach(subscriber -> finish(step, subscriber.shard()));
                yield published;
            }
            case ScheduleCommand toSchedules -> {
                var commands = new ScheduleCommands(schedules, shards, step);
                var applied = commands.apply(toSchedules);
                commands.touched.forEach(shard -> finish(step, shards.get(shard)));
                yield applied;
            }
        };
        return new CommandOutcome<>(result, step.events());
    }

    private void finish(QueueStepContext step, @Nullable ShardState shard) {
        if (shard != null) {
            shard.announce(step);
            shardTimers.follow(shard);
        }
    }

    private QueueResult apply(QueueStepContext step, QueueCommand command) {
        if (command instanceof Configure configure) {
            return configure(step, configure);
        }
        if (command instanceof Drop drop) {
            return drop(step, drop);
        }
        var shard = shards.get(command.shard());
        return shard == null ? new Refused(Reason.NO_SHARD) : apply(step, shard, command);
    }

    private static QueueResult apply(QueueStepContext step, ShardState shard, QueueCommand command) {
        var lifecycle = new MessageLifecycle(shard);
        return switch (command) {
            case Send send -> new SendCommands(shard, lifecycle).send(step, send);
            case Receive receive -> ReceiveCommands.receive(shard, lifecycle, step, receive);
            case Settle settle -> new QueueResult.Settled(new SettleCommands(shard, lifecycle).settle(step, settle));
            case SettleAndReceive(var settle, var receive) -> {
                var settled = new SettleCommands(shard, lifecycle).settle(step, settle);
                var received = ReceiveCommands.receive(shard, lifecycle, step, receive);
                yield new SettledAndReceived(settled, received instanceof Delivered(var leases) ? leases : List.of());
            }
            case Cancel cancel -> cancel(step, shard, cancel.message());
            case Reschedule reschedule -> reschedule(step, shard, reschedule);
            case Purge purge -> new ShardMaintenance(shard, lifecycle).purge(step, purge);
            case Pause pause -> new ShardMaintenance(shard, lifecycle).pause(step, pause);
            case Redrive redrive -> new ShardMaintenance(shard, lifecycle).startRedrive(step, redrive);
            case QueueCommand.RedriveMessages listed -> new ShardMaintenance(shard, lifecycle).redrive(step, listed);
            case CancelRedrive cancel -> new ShardMaintenance(shard, lifecycle).cancelRedrive(step, cancel.task());
            case Configure _, Drop _ ->
                throw new IllegalStateException("shard creation and removal are not handled here");
        };
    }

    private QueueResult configure(QueueStepContext step, Configure command) {
        var shard = shards.get(command.shard());
        if (shard != null && command.birth() > shard.birth) {
            remove(step, shard);
            shard = null;
        }
        if (shard == null) {
            shard = new ShardState(keyValueStore, command.shard(), step.at().sequence(), command.birth(), paging);
            shard.version = command.version();
            shard.settings = command.settings();
            shard.groups.limit(shard.settings.groupMessagesMax());
            shards.put(command.shard(), shard);
            topics.add(shard);
            step.emit(new QueueEvent.ShardMade(shard.shard, shard.birth));
        } else if (command.birth() == shard.birth && command.version() > shard.version) {
            topics.remove(shard);
            shard.version = command.version();
            shard.change(command.settings(), step.millis());
            topics.add(shard);
        }
        shard.level = Math.max(shard.level, command.level());
        return new QueueResult.Configured(shard.birth, shard.version);
    }

    private QueueResult drop(QueueStepContext step, Drop command) {
        var shard = shards.get(command.shard());
        if (shard != null && shard.birth <= command.birth()) {
            remove(step, shard);
        }
        return new QueueResult.Dropped();
    }

    private void remove(QueueStepContext step, ShardState shard) {
        shards.remove(shard.shard);
        shardTimers.remove(shard);
        topics.remove(shard);
        schedules.removeAll(shard);
        shard.storage.removeAll();
        step.emit(new QueueEvent.ShardDropped(shard.shard, shard.birth, shard.messages()));
    }

    private static QueueResult cancel(QueueStepContext step, ShardState shard, long message) {
        int row = shard.paging.find(message);
        if (row == MessageSlab.NONE) {
            return new Refused(Reason.NO_MESSAGE);
        }
        if (shard.slab.state(row) == MessageState.IN_FLIGHT) {
            return new Refused(Reason.IN_FLIGHT);
        }
        new MessageLifecycle(shard).forget(row);
        shard.shardCounters.cancelled++;
        step.emit(new QueueEvent.Cancelled(shard.shard, message));
        return new QueueResult.Cancelled();
    }

    private static QueueResult reschedule(QueueStepContext step, ShardState shard, Reschedule command) {
        int row = shard.paging.find(command.message());
        if (row == MessageSlab.NONE) {
            return new Refused(Reason.NO_MESSAGE);
        }
        var state = shard.slab.state(row);
        if (state == MessageState.IN_FLIGHT || state == MessageState.DEAD) {
            return new Refused(state == MessageState.DEAD ? Reason.DEAD : Reason.IN_FLIGHT);
        }
        boolean groupsHavePriorities = shard.follows(ISOLATION) && !shard.settings.hasOrderedGroups();
        if (shard.slab.group(row) != MessageSlab.NONE && command.priority() >= 0 && !groupsHavePriorities) {
            return new Refused(Reason.GROUPED);
        }
        new MessageLifecycle(shard).reschedule(step, row, command.delayMillis(), command.priority());
        return new QueueResult.Rescheduled();
    }

    /**
     * Runs the maintenance of all shards that are due. They share the limit of one step, so that a busy shard does not
     * delay the others.
     */
    @Override
    public List<Event> timePassed(Stamp at) {
        var due = shardTimers.takeDue(at.millis());
        var step = new QueueStepContext(at, new ArrayList<>());
        for (var shard : due) {
            new ShardMaintenance(shard, new MessageLifecycle(shard))
                    .pass(step, Math.max(1, QueueLimits.DEADLINES_MAX / due.size()));
            finish(step, shard);
        }
        return step.events();
    }

    @Override
    public OptionalLong nextDeadline() {
        long first = shardTimers.first();
        return first == MessageSlab.NEVER ? OptionalLong.empty() : OptionalLong.of(first);
    }

    @Override
    public RemoteQueryResult query(RemoteQuery<?> remoteQuery, long nowMillis) {
        if (remoteQuery instanceof ScheduleQuery ofSchedules) {
            return schedules.query(ofSchedules);
        }
        var asked = (QueueQuery<?>) remoteQuery;
        if (asked instanceof QueueQuery.ListShards roll) {
            return roll(roll);
        }
        return ShardQueries.answer(shards.get(asked.shard()), asked, nowMillis);
    }

    private QueueQueryResult.ShardPage roll(QueueQuery.ListShards roll) {
        var marks = new ArrayList<QueueQueryResult.ShardMark>();
        for (var shard : shards.tailMap(roll.shard()).values()) {
            if (marks.size() == roll.limit()) {
                return new QueueQueryResult.ShardPage(marks, shard.shard);
            }
            marks.add(new QueueQueryResult.ShardMark(
                    shard.shard,
                    shard.birth,
                    shard.version,
                    shard.follows(REVISED_RULES),
                    shard.follows(RECLAMATION),
                    shard.settings.topic(),
                    shard.settings.session() != null,
                    StoredLevel.encode(shard.level)));
        }
        return new QueueQueryResult.ShardPage(marks, null);
    }

    /** Answers commands to unknown shards and topics, and receives that would return nothing or be rejected. */
    @Override
    public @Nullable Result answerWithoutLog(MessagingCommand command, long nowMillis) {
        return switch (command) {
            case QueueCommand toShard -> predict(toShard, nowMillis);
            case ScheduleCommand _ -> null;
            case PublishCommand publish ->
                topics.of(publish.topic()).isEmpty() ? new QueueResult.NoSubscription() : null;
        };
    }

    private @Nullable Result predict(QueueCommand command, long nowMillis) {
        var shard = shards.get(command.shard());
        if (shard == null) {
            boolean makes = command instanceof Configure || command instanceof Drop;
            return makes ? null : new Refused(Reason.NO_SHARD);
        }
        return command instanceof Receive && shard.nextDue() > nowMillis ? ReceiveCommands.unavailable(shard) : null;
    }

    @Override
    public @Nullable RemoteQueryResult attachment(MessagingCommand command, Result result) {
        if (!(command instanceof QueueCommand toShard)) {
            return null;
        }
        return switch (result) {
            case Delivered(var leases) -> payloads(toShard.shard(), leases);
            case SettledAndReceived turned -> payloads(toShard.shard(), turned.leases());
            default -> null;
        };
    }

    /**
     * Returns the payloads of messages that are still in flight under these leases. The others are left out, because a
     * replayed result must not deliver a message twice.
     */
    private QueueQueryResult.Payloads payloads(Shard name, List<MessageLease> leases) {
        var shard = shards.get(name);
        return new QueueQueryResult.Payloads(leases.stream()
                .map(lease -> new Body(
                        shard == null || !shard.isInFlight(lease) ? null : shard.storage.payload(lease.message())))
                .toList());
    }

    public int shardCount() {
        return shards.size();
    }

    /** Number of messages in all shards. */
    public long messageCount() {
        return shards.values().stream().mapToLong(ShardState::messages).sum();
    }

    @Override
    public long heapBytes() {
        return shards.values().stream().mapToLong(ShardState::heapBytes).sum();
    }

    @Override
    public boolean growsBy(MessagingCommand command) {
        if (command instanceof ScheduleCommand.DefineSchedule define) {
            return schedules.growsBy(define);
        }
        if (command instanceof Send send) {
            var shard = shards.get(send.shard());
            return shard == null || !send.messages().stream().allMatch(each -> SendCommands.isKnown(shard, each));
        }
        return !(command instanceof PublishCommand publish) || topics.growsBy(publish);
    }

    @Override
    public void countGrowth(MessagingCommand command, ResourceCounter counter) {
        if (command instanceof PublishCommand publish) {
            topics.recipients(publish)
                    .map(TopicIndex.Subscriber::queue)
                    .distinct()
                    .forEach(queue -> counter.count(ResourceCounter.Kind.QUEUE, queue, ""));
        } else {
            command.countResources(counter);
        }
    }

    @Override
    public void reportUsage(UsageReport report) {
        for (var shard : shards.values()) {
            var queue = LimitConsumer.queue(shard.shard.queue().value());
            report.heap(queue, shard.heapBytes());
            report.add(Limit.QUEUE_MESSAGES, queue, shard.messages(), shard.messagesMax());
            report.add(Limit.QUEUE_BYTES, queue, shard.bytes, shard.bytesMax());
            report.add(Limit.MESSAGES_IN_FLIGHT, queue, shard.inFlight.size(), shard.inFlightMax());
            report.add(Limit.DEDUPLICATION_IDS, queue, shard.deduplication.size(), QueueLimits.DEDUPLICATION_IDS_MAX);
            report.add(Limit.SETTLED_RECEIPTS, queue, shard.settled.size(), QueueLimits.SETTLED_MAX);
            report.add(Limit.QUEUE_SCHEDULES, queue, shard.schedules, ScheduleDefinition.PER_QUEUE_MAX);
            report.add(Limit.GROUP_RATES, queue, shard.groupRates.size(), QueueLimits.RATED_GROUPS_MAX);
            report.add(Limit.PAUSED_GROUPS, queue, shard.groupPauses.size(), QueueLimits.PAUSED_GROUPS_MAX);
        }
    }

    @Override
    public void save(RowSink rows) {
        ShardSnapshot.save(shards.values(), rows);
        schedules.save(rows);
    }

    @Override
    public void load(RowSource rows, int version) {
        for (var shard : ShardSnapshot.load(rows, keyValueStore, paging)) {
            shards.put(shard.shard, shard);
            topics.add(shard);
        }
        schedules.load(rows, shards);
        // Whether a held message is due depends on its schedule.
        shards.values().forEach(shardTimers::follow);
    }
}
