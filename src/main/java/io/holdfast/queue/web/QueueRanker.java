package io.holdfast.queue.web;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.queue.service.ShardFigures;
import io.holdfast.queue.service.ShardRouter;
import io.holdfast.web.NodeQueries;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Measures one statistic of many queues, with at most one request for each data group that has no local replica. */
@Component
final class QueueRanker {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long REUSE_NANOS = Duration.ofSeconds(1).toNanos();

    /**
     * The values of a statistic.
     *
     * @param byBirth the values other than zero, by the birth of their queue
     * @param remoteGroups the data groups that were read from their leaders
     * @param unavailableGroups the data groups that are not included
     */
    record Measurement(Map<Long, Long> byBirth, Set<String> remoteGroups, Set<String> unavailableGroups) {

        static final Measurement NONE = new Measurement(Map.of(), Set.of(), Set.of());

        long of(QueueDefinition queue) {
            return byBirth.getOrDefault(queue.birth(), 0L);
        }
    }

    private record LocalValues(Map<Long, Long> byBirth, Set<String> missingGroups) {}

    private record Latest(List<QueueDefinition> queues, QueueStatistic statistic, Measurement values, long nanos) {}

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;
    private final NodeQueries.NodeQuery<LocalValues> query;
    private volatile @Nullable Latest latest;

    QueueRanker(CoordinationGroup coordinationGroup, ShardRouter shardRouter, NodeQueries queries) {
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
        query = queries.register(NodeChannels.Channel.QUEUE_RANKING, LocalValues.class, this::answer);
    }

    /**
     * Measures for a page after the first, unless these queues have just been measured. Ages are always measured,
     * because they must not be older than the cursor, which another node may have issued.
     */
    Measurement recent(List<QueueDefinition> queues, QueueStatistic statistic) {
        var last = latest;
        return last != null
                        && System.nanoTime() - last.nanos() < REUSE_NANOS
                        && last.statistic() == statistic
                        && !statistic.isAge()
                        && last.queues().equals(queues)
                ? last.values()
                : measure(queues, statistic);
    }

    Measurement measure(List<QueueDefinition> queues, QueueStatistic statistic) {
        long start = System.nanoTime();
        var local = readLocal(queues, statistic, _ -> true);
        var missing = shardRouter.groups().stream()
                .filter(group -> local.missingGroups().contains(group.name()))
                .toList();
        var replies = shardRouter.each(missing, group -> askLeader(group, statistic));
        var values = new HashMap<>(local.byBirth());
        var remote = new TreeSet<String>();
        var unavailable = new TreeSet<String>();
        for (int i = 0; i < missing.size(); i++) {
            var reply = replies.get(i);
            reply.orElse(Map.of()).forEach((birth, value) -> values.merge(birth, value, statistic::combine));
            (reply.isPresent() ? remote : unavailable).add(missing.get(i).name());
        }
        var measurement = new Measurement(values, remote, unavailable);
        latest = new Latest(queues, statistic, measurement, start);
        return measurement;
    }

    private Optional<Map<Long, Long>> askLeader(DataGroup group, QueueStatistic statistic) {
        return Optional.ofNullable(group.leader())
                .flatMap(leader -> query.ask(leader.node(), statistic.name() + ' ' + group.name(), TIMEOUT)
                        .join())
                .filter(reply -> reply.missingGroups().isEmpty())
                .map(LocalValues::byBirth);
    }

    private LocalValues answer(String request) {
        var words = request.split(" ", 2);
        var queues = coordinationGroup.readLocal(
                QueueCatalogPrimitive.CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE));
        return readLocal(queues, QueueStatistic.valueOf(words[0]), words[1]::equals);
    }

    private LocalValues readLocal(List<QueueDefinition> queues, QueueStatistic statistic, Predicate<String> groups) {
        var values = new HashMap<Long, Long>();
        var missing = new HashSet<String>();
        for (var queue : queues) {
            for (var shard : ShardRouter.of(queue)) {
                var group = shardRouter.groupOf(queue, shard).name();
                if (!groups.test(group) || missing.contains(group)) {
                    continue;
                }
                var figures = ShardFigures.readLocal(shardRouter, queue, shard);
                if (figures == null) {
                    missing.add(group);
                } else if (figures.belongsTo(queue) && statistic.of(figures) > 0) {
                    values.merge(queue.birth(), statistic.of(figures), statistic::combine);
                }
            }
        }
        return new LocalValues(values, missing);
    }
}
