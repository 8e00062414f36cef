package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.queue.QueueQuery.OfShard;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/** The statistics of a shard, with the figures that are derived from them. */
public final class ShardFigures {

    private static final int FULL_PERCENT = 100;

    private final QueueSettings settings;
    private final int number;
    private final ShardView view;
    private final SingletonSupplier<Long> oldestBlockedMillis;

    private ShardFigures(ShardRouter router, QueueDefinition queue, Shard shard, ShardView view) {
        this.view = view;
        settings = queue.settings();
        number = shard.number();
        oldestBlockedMillis =
                SingletonSupplier.of(() -> view.blockedGroups() == 0 ? 0L : router.oldestBlockedMillis(queue, shard));
    }

    /** Reads linearizably. No method of the result contacts another node. */
    public static ShardFigures read(ShardRouter router, QueueDefinition queue, Shard shard) {
        var figures = new ShardFigures(router, queue, shard, router.ask(queue, new OfShard(shard)));
        var unused = figures.oldestBlockedMillis();
        return figures;
    }

    /** Reads this node's replica; returns null if there is none. */
    public static @Nullable ShardFigures readLocal(ShardRouter router, QueueDefinition queue, Shard shard) {
        try {
            var view = router.groupOf(queue, shard).askLocal(new OfShard(shard));
            return view == null ? null : new ShardFigures(router, queue, shard, view);
        } catch (ClusterException _) {
            return null;
        }
    }

    /**
     * Returns how many publications a temporary subscription has missed, according to this node's replica if it has one.
     * Returns 0 for other queues, and if the shard is unavailable.
     */
    public static long skippedPublications(ShardRouter router, QueueDefinition queue) {
        if (queue.settings().session() == null || !queue.settings().skipsWhenFull()) {
            return 0;
        }
        var query = new OfShard(ShardRouter.of(queue).getFirst());
        try {
            var local = router.groupOf(queue, query.shard()).askLocal(query);
            return (local == null ? router.ask(queue, query) : local).counts().skipped();
        } catch (ClusterException _) {
            return 0;
        }
    }

    public ShardView view() {
        return view;
    }

    /** False for a shard of a deleted queue of the same name, which is about to be dropped. */
    public boolean belongsTo(QueueDefinition queue) {
        return view.birth() >= queue.birth();
    }

    /** The longest wait in a blocked message group. Computed on demand, because it scans all groups. */
    public long oldestBlockedMillis() {
        return oldestBlockedMillis.obtain();
    }

    /** The usage of the closer of the limits on messages and bytes; 100 if and only if the shard is full. */
    public int usedPercent() {
        long messages = view.ready() + view.inFlight() + view.delayed() + view.dead();
        long used = Math.max(
                FULL_PERCENT * messages / settings.share(settings.messagesMax(), number),
                FULL_PERCENT * view.bytes() / settings.share(settings.bytesMax(), number));
        return view.full() ? FULL_PERCENT : (int) Math.min(FULL_PERCENT, used);
    }

    public boolean isFull() {
        return usedPercent() == FULL_PERCENT;
    }
}
