package io.holdfast.queue.service;

import io.holdfast.cluster.DataGroup;
import io.holdfast.queue.QueueCommand.Drop;
import io.holdfast.queue.QueueQuery.ListShards;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import java.util.Collections;

/**
 * Keeps the message ids and fences of a recreated queue above those of its predecessors. Both derive from the sequence
 * of a data group, and a queue with another topic or another number of shards may use other groups.
 */
final class ShardSuccession {

    private ShardSuccession() {}

    /** The highest sequence of the other groups, at which a new shard must start; 0 if the shard exists already. */
    static long firstSequence(ShardRouter router, QueueDefinition queue, Shard shard) {
        var target = router.groupOf(queue, shard);
        var others =
                router.groups().stream().filter(group -> !group.equals(target)).toList();
        if (others.isEmpty() || exists(target, shard, queue.birth())) {
            return 0;
        }
        // A predecessor that has missed its deletion must not issue numbers after the sequence has been read.
        var drop = new Drop(shard, queue.birth() - 1);
        return Collections.max(
                router.each(others, group -> ShardRouter.propose(group, drop).sequence()));
    }

    private static boolean exists(DataGroup group, Shard shard, long birth) {
        return group.ask(new ListShards(shard, 1)).shards().stream()
                .anyMatch(mark -> mark.shard().equals(shard) && mark.birth() >= birth);
    }
}
