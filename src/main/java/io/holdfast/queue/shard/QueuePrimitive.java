package io.holdfast.queue.shard;

import io.holdfast.core.KeyValueStore;
import io.holdfast.core.Primitive;
import io.holdfast.core.Redistribution;
import io.holdfast.core.RemoteQuery;
import io.holdfast.core.RemoteQueryResult;
import io.holdfast.core.Result;
import io.holdfast.core.Scope;
import io.holdfast.core.TypeTag;
import io.holdfast.queue.MessagingCommand;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleQuery;
import java.util.List;

/** Registers the queue shards with the replica and the wire format. */
public final class QueuePrimitive extends Primitive<MessagingCommand, QueueMachine> {

    public static final QueuePrimitive QUEUES = new QueuePrimitive();

    private QueuePrimitive() {
        super(6, "queue", MessagingCommand.class);
    }

    @Override
    public Scope scope() {
        return Scope.DATA;
    }

    @Override
    public QueueMachine newMachine(KeyValueStore keyValueStore) {
        return new QueueMachine(keyValueStore);
    }

    @Override
    public List<TypeTag<MessagingCommand>> commands() {
        return List.of(
                new TypeTag<>(1, 1, QueueCommand.Configure.class),
                new TypeTag<>(2, 1, QueueCommand.Drop.class),
                new TypeTag<>(3, 1, QueueCommand.Send.class),
                new TypeTag<>(4, 1, QueueCommand.Receive.class),
                new TypeTag<>(5, 1, QueueCommand.Settle.class),
                new TypeTag<>(6, 1, QueueCommand.SettleAndReceive.class),
                new TypeTag<>(7, 1, QueueCommand.Cancel.class),
                new TypeTag<>(8, 1, QueueCommand.Reschedule.class),
                new TypeTag<>(9, 1, QueueCommand.Purge.class),
                new TypeTag<>(10, 1, QueueCommand.Pause.class),
                new TypeTag<>(11, 1, QueueCommand.Redrive.class),
                new TypeTag<>(12, 1, QueueCommand.CancelRedrive.class),
                new TypeTag<>(13, 1, PublishCommand.class),
                new TypeTag<>(14, 1, QueueCommand.RedriveMessages.class),
                new TypeTag<>(25, 1, ScheduleCommand.DefineSchedule.class),
                new TypeTag<>(26, 1, ScheduleCommand.DeleteSchedule.class),
                new TypeTag<>(27, 1, ScheduleCommand.RunSchedule.class),
                new TypeTag<>(28, 1, ScheduleCommand.FireSchedules.class));
    }

    @Override
    public List<TypeTag<Result>> results() {
        return List.of(
                new TypeTag<>(1, 1, QueueResult.Configured.class),
                new TypeTag<>(2, 1, QueueResult.Dropped.class),
                new TypeTag<>(3, 1, QueueResult.Sent.class),
                new TypeTag<>(4, 1, QueueResult.Delivered.class),
                new TypeTag<>(5, 1, QueueResult.Settled.class),
                new TypeTag<>(6, 1, QueueResult.SettledAndReceived.class),
                new TypeTag<>(7, 1, QueueResult.Cancelled.class),
                new TypeTag<>(8, 1, QueueResult.Rescheduled.class),
                new TypeTag<>(9, 1, QueueResult.Purged.class),
                new TypeTag<>(10, 1, QueueResult.Paused.class),
                new TypeTag<>(11, 1, QueueResult.Redriving.class),
                new TypeTag<>(12, 1, QueueResult.RedriveCancelled.class),
                new TypeTag<>(13, 1, QueueResult.Refused.class),
                new TypeTag<>(14, 1, QueueResult.Published.class),
                new TypeTag<>(15, 1, QueueResult.NoSubscription.class),
                new TypeTag<>(16, 1, QueueResult.TooManyCopies.class),
                new TypeTag<>(17, 1, QueueResult.Redriven.class),
                new TypeTag<>(25, 1, QueueResult.ScheduleChanged.class),
                new TypeTag<>(26, 1, QueueResult.SchedulesFired.class),
                new TypeTag<>(27, 1, QueueResult.ScheduleRefused.class));
    }

    @Override
    public List<TypeTag<RemoteQuery<?>>> inquiries() {
        return List.of(
                new TypeTag<>(1, 1, QueueQuery.OfShard.class),
                new TypeTag<>(2, 1, QueueQuery.OfMessage.class),
                new TypeTag<>(3, 1, QueueQuery.Peek.class),
                new TypeTag<>(4, 1, QueueQuery.Groups.class),
                new TypeTag<>(5, 1, QueueQuery.CheckAvailability.class),
                new TypeTag<>(6, 1, QueueQuery.ListShards.class),
                new TypeTag<>(7, 1, QueueQuery.OldestBlocked.class),
                new TypeTag<>(8, 1, QueueQuery.Holders.class),
                new TypeTag<>(25, 1, ScheduleQuery.ListSchedules.class),
                new TypeTag<>(26, 1, ScheduleQuery.DueSchedules.class));
    }

    @Override
    public List<TypeTag<RemoteQueryResult>> answers() {
        return List.of(
                new TypeTag<>(1, 1, QueueQueryResult.ShardView.class),
                new TypeTag<>(2, 1, QueueQueryResult.Messages.class),
                new TypeTag<>(3, 1, QueueQueryResult.GroupViews.class),
                new TypeTag<>(4, 1, QueueQueryResult.Payloads.class),
                new TypeTag<>(5, 1, QueueQueryResult.Availability.class),
                new TypeTag<>(6, 1, QueueQueryResult.ShardPage.class),
                new TypeTag<>(7, 1, QueueQueryResult.BlockedAge.class),
                new TypeTag<>(8, 1, QueueQueryResult.HolderCounts.class),
                new TypeTag<>(25, 1, ScheduleQuery.SchedulePage.class));
    }

    @Override
    public Redistribution redistribution(Redistribution.NewGroups groups) {
        return new ShardRedistribution(groups);
    }
}
