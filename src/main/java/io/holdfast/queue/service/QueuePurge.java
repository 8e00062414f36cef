package io.holdfast.queue.service;

import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand.Purge;
import io.holdfast.queue.QueueResult.Purged;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.ProblemException;
import io.holdfast.web.RequestInput;
import io.holdfast.web.Results;
import io.holdfast.web.routing.DataGroupMutation;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Purges a queue by repeating purge commands, up to a time limit. */
@Component
public final class QueuePurge {

    /** Time limit after which no further command starts; another request can continue. */
    private static final Duration TIME_LIMIT = Duration.ofSeconds(5);

    /**
     * The result of a purge.
     *
     * @param upTo where to continue in the shards that are not complete
     */
    public record Sum(long messages, List<MessageId> upTo) {

        private Sum plus(Sum other) {
            return new Sum(
                    messages + other.messages,
                    Stream.concat(upTo.stream(), other.upTo.stream()).toList());
        }
    }

    private final ShardRouter shardRouter;

    QueuePurge(ShardRouter shardRouter) {
        this.shardRouter = shardRouter;
    }

    /** @param upTo where an earlier purge stopped in each unfinished shard; empty to purge all shards */
    public Sum purge(
            QueueDefinition queue,
            @Nullable String group,
            List<MessageState> states,
            long ageMillisMin,
            List<MessageId> upTo,
            DataGroupMutation mutation) {
        var shards = ShardRouter.ofGroup(queue, group);
        var starts = upTo.isEmpty() ? shards.stream().map(shard -> new MessageId(shard.number(), 0)) : upTo.stream();
        var first = starts.map(from -> RequestInput.valid(() ->
                        new Purge(ShardRouter.of(queue, from.shard()), states, ageMillisMin, from.number(), group)))
                .toList();
        if (!first.stream().map(Purge::shard).allMatch(shards::contains)) {
            throw ProblemException.badRequest(
                    "\"upTo\" does not come from a purge of this group; pass the value from its response unchanged");
        }
        mutation.check();
        long end = System.nanoTime() + TIME_LIMIT.toNanos();
        return shardRouter
                .each(
                        first,
                        purge -> inSteps(
                                purge,
                                (next, step) -> submit(queue, next, step, mutation),
                                () -> System.nanoTime() >= end))
                .stream()
                .reduce(new Sum(0, List.of()), Sum::plus);
    }

    private Purged submit(QueueDefinition queue, Purge purge, int step, DataGroupMutation mutation) {
        var dataGroupReply =
                shardRouter.submit(queue, mutation, "g" + purge.shard().number() + '.' + step, purge);
        return Results.expect(dataGroupReply.result(), Purged.class);
    }

    /**
     * Purges one shard, in at least one step.
     *
     * @param submit submits a command under its step number
     * @param isLate whether the time limit is reached
     */
    static Sum inSteps(Purge first, BiFunction<Purge, Integer, Purged> submit, BooleanSupplier isLate) {
        var shard = first.shard();
        var purged = submit.apply(first, 0);
        long messages = purged.messages();
        for (int step = 1; purged.upTo() != 0; step++) {
            if (isLate.getAsBoolean()) {
                return new Sum(messages, List.of(new MessageId(shard.number(), purged.upTo())));
            }
            purged = submit.apply(
                    new Purge(shard, first.states(), first.ageMillisMin(), purged.upTo(), first.group()), step);
            messages += purged.messages();
        }
        return new Sum(messages, List.of());
    }
}
