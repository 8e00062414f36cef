package io.holdfast.queue.service;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;

import io.holdfast.cluster.CatalogReconciler;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import io.holdfast.queue.QueueCommand.Drop;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery.ListShards;
import io.holdfast.queue.QueueQueryResult.ShardMark;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Creates and configures the shards of each queue in the catalog, and drops those of deleted queues. */
final class ShardReconciler extends CatalogReconciler {

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;

    ShardReconciler(CoordinationGroup coordinationGroup, ShardRouter shardRouter) {
        super(coordinationGroup, CATALOG, shardRouter::groups);
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
    }

    @Override
    protected int featureLevel() {
        return shardRouter.agreedLevel();
    }

    @Override
    protected List<Runnable> corrections(List<DataGroup> led) {
        var marks = new LinkedHashMap<DataGroup, Map<Shard, ShardMark>>();
        led.forEach(group -> marks.put(group, marksOf(group)));
        var queues = new TreeMap<QueueName, QueueDefinition>();
        coordinationGroup
                .read(CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE))
                .forEach(queue -> queues.put(queue.queue(), queue));
        var corrections = new ArrayList<Runnable>();
        for (var queue : queues.values()) {
            for (var shard : ShardRouter.of(queue)) {
                var ofGroup = marks.get(shardRouter.groupOf(queue, shard));
                if (ofGroup != null && isBehind(queue, ofGroup.get(shard))) {
                    corrections.add(() -> shardRouter.configure(queue, shard));
                }
            }
        }
        marks.forEach((group, ofGroup) -> ofGroup.values().stream()
                .filter(mark ->
                        isGone(group, mark.shard(), queues.get(mark.shard().queue())))
                .forEach(mark ->
                        corrections.add(() -> ShardRouter.propose(group, new Drop(mark.shard(), mark.birth())))));
        return corrections;
    }

    private static Map<Shard, ShardMark> marksOf(DataGroup group) {
        var marks = new TreeMap<Shard, ShardMark>();
        @Nullable Shard next = ListShards.FIRST;
        while (next != null) {
            var page = group.askLocal(new ListShards(next, QueueLimits.SHARD_PAGE_MAX));
            if (page == null) {
                break;
            }
            page.shards().forEach(mark -> marks.put(mark.shard(), mark));
            next = page.next();
        }
        return marks;
    }

    private boolean isBehind(QueueDefinition queue, @Nullable ShardMark mark) {
        return mark == null
                || mark.birth() < queue.birth()
                || mark.version() < queue.version()
                || mark.level() < shardRouter.configuration(queue, mark.shard()).level();
    }

    /** A queue that was recreated under another topic can be in another group. */
    private boolean isGone(DataGroup group, Shard shard, @Nullable QueueDefinition queue) {
        return queue == null
                || shard.number() >= queue.settings().shards()
                || !group.equals(shardRouter.groupOf(queue, shard));
    }
}
