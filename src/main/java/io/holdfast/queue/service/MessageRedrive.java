package io.holdfast.queue.service;

import io.holdfast.cluster.DataGroupReply;
import io.holdfast.queue.QueueCommand.MessageNumber;
import io.holdfast.queue.QueueCommand.RedriveMessages;
import io.holdfast.queue.QueueResult.RedriveOutcome;
import io.holdfast.queue.QueueResult.Redriven;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.Problem;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Redrives dead letters by their ids, with one command for each shard. */
public final class MessageRedrive {

    /** A message that was not redriven. */
    public record Skipped(MessageId id, Problem problem) {}

    private final ShardRouter shardRouter;

    public MessageRedrive(ShardRouter shardRouter) {
        this.shardRouter = shardRouter;
    }

    /** Returns the messages that were not redriven, in the given order. */
    public List<Skipped> redrive(QueueDefinition queue, String task, List<MessageId> ids, DataGroupMutation mutation) {
        var commands = commands(queue, task, ids);
        var replies = shardRouter.each(
                commands,
                command -> shardRouter.submit(
                        queue, mutation, "v" + command.shard().number(), command));
        if (!replies.isEmpty() && replies.stream().allMatch(DataGroupReply::replayed)) {
            mutation.replayed();
        }
        var outcomes = new LinkedHashMap<MessageId, RedriveOutcome>();
        ids.forEach(id -> outcomes.put(id, RedriveOutcome.UNKNOWN));
        for (int i = 0; i < commands.size(); i++) {
            var command = commands.get(i);
            var results = Results.expect(replies.get(i).result(), Redriven.class)
                    .messages()
                    .iterator();
            for (var message : command.messages()) {
                outcomes.put(new MessageId(command.shard().number(), message.value()), results.next());
            }
        }
        return outcomes.entrySet().stream()
                .filter(each -> each.getValue() != RedriveOutcome.REDRIVEN)
                .map(each -> new Skipped(each.getKey(), QueueProblems.refused(each.getKey(), each.getValue())))
                .toList();
    }

    private static List<RedriveMessages> commands(QueueDefinition queue, String task, List<MessageId> ids) {
        var commands = new ArrayList<RedriveMessages>();
        for (var shard : ShardRouter.of(queue)) {
            var numbers = ids.stream()
                    .filter(id -> id.shard() == shard.number())
                    .map(id -> new MessageNumber(id.number()))
                    .toList();
            if (!numbers.isEmpty()) {
                commands.add(new RedriveMessages(shard, task, numbers));
            }
        }
        return commands;
    }
}
