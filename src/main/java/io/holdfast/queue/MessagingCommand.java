package io.holdfast.queue;

import io.holdfast.core.Command;

/** A command to the queues of a data group: to one shard, to the subscriptions of a topic, or to schedules. */
public sealed interface MessagingCommand extends Command permits QueueCommand, PublishCommand, ScheduleCommand {}
