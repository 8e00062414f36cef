package io.holdfast.queue.service;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.core.Limit;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.NamedGauges;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * Assigns the metric labels of one measurement. The oldest permanent queues have their own, so that a new queue never
 * displaces an existing series. As many others have one while they need attention, so that alerts can name them.
 */
public final class QueueLabels {

    /** Well below the threshold of the alerts, which need the series for some minutes before they fire. */
    private static final long WAIT_MILLIS_MAX = Duration.ofMinutes(5).toMillis();

    private int regularLeft;
    private int reserveLeft;

    QueueLabels(int queuesMax) {
        regularLeft = queuesMax;
        reserveLeft = queuesMax;
    }

    /** Returns all queues in the order in which they get labels and a history: permanent ones first, oldest first. */
    public static List<QueueDefinition> byPrecedence(CoordinationGroup coordinationGroup) {
        return coordinationGroup
                .readLocal(QueueCatalogPrimitive.CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE))
                .stream()
                .sorted(Comparator.comparing(QueueLabels::isTemporary).thenComparingLong(QueueDefinition::birth))
                .toList();
    }

    /** Returns the label of the next queue {@linkplain #byPrecedence by precedence}. */
    String assign(QueueDefinition queue, List<ShardFigures> shards) {
        return assign(queue, shards.stream().anyMatch(QueueLabels::needsAttention));
    }

    String assign(QueueDefinition queue, boolean needsAttention) {
        if (regularLeft > 0 && !isTemporary(queue)) {
            regularLeft--;
        } else if (reserveLeft > 0 && needsAttention) {
            reserveLeft--;
        } else {
            return isTemporary(queue) ? NamedGauges.TEMPORARY : NamedGauges.OTHERS;
        }
        return queue.queue().value();
    }

    private static boolean isTemporary(QueueDefinition queue) {
        return queue.settings().session() != null;
    }

    private static boolean needsAttention(ShardFigures shard) {
        var view = shard.view();
        return view.dead() > 0
                || view.fullGroups() > 0
                || view.counts().skipped() > 0
                || shard.usedPercent() >= Limit.WARNING_PERCENT
                || Math.max(view.oldestReadyMillis(), shard.oldestBlockedMillis()) > WAIT_MILLIS_MAX;
    }
}
