package io.holdfast.queue;

import io.holdfast.core.Command;

/** A command to the queues of a data group: to one shard, or to the subscriptions of a topic. */
public sealed interface MessagingCommand extends Command permits QueueCommand, PublishCommand {}
