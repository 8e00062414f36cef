package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueDefinition;
import io.holdfast.web.NodeQueries;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** Collects the consumers of a queue: their receives from all nodes, and their messages in flight from the shards. */
@Component
public final class ConsumerSurvey {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** The waiting receives of a queue, without those on the missing nodes. */
    public record WaiterCount(long count, List<String> missingNodes) {}

    /**
     * All consumers that use one name.
     *
     * @param idleMillis the time since their last receive; null if no node remembers one
     */
    public record NamedConsumer(
            String name,
            int waiting,
            long inFlight,
            @Nullable Long idleMillis,
            List<String> nodes,
            List<String> addresses) {}

    /** The consumers of a queue, ordered by name. */
    public record ConsumerReport(
            List<NamedConsumer> consumers, List<String> missingNodes, List<Integer> unavailableShards) {}

    private static final class Totals {

        private final SortedSet<String> nodes = new TreeSet<>();
        private final SortedSet<String> addresses = new TreeSet<>();
        private int waiting;
        private long inFlight;
        private long idleMillis = Long.MAX_VALUE;

        void add(String node, RecentConsumers.Sighting sighting) {
            nodes.add(node);
            addresses.add(sighting.address());
            waiting += sighting.waiting();
            idleMillis = Math.min(idleMillis, sighting.idleMillis());
        }

        NamedConsumer named(String name) {
            var idle = nodes.isEmpty() ? null : Long.valueOf(idleMillis);
            return new NamedConsumer(name, waiting, inFlight, idle, List.copyOf(nodes), List.copyOf(addresses));
        }
    }

    private record Sightings(List<RecentConsumers.Sighting> consumers) {}

    private final ShardRouter shardRouter;
    private final NodeQueries.NodeQuery<Integer> waiterQuery;
    private final NodeQueries.NodeQuery<Sightings> consumerQuery;

    ConsumerSurvey(ShardRouter shardRouter, ReceiveWaiters waiters, RecentConsumers consumers, NodeQueries queries) {
        this.shardRouter = shardRouter;
        waiterQuery = queries.register(
                NodeChannels.Channel.RECEIVE_WAITERS,
                Integer.class,
                queue -> waiters.waiting().getOrDefault(new QueueName(queue), 0));
        consumerQuery = queries.register(
                NodeChannels.Channel.CONSUMERS,
                Sightings.class,
                birth -> new Sightings(consumers.of(Long.parseLong(birth))));
    }

    public WaiterCount waiters(QueueDefinition queue) {
        var answers = waiterQuery.askReachable(queue.queue().value(), TIMEOUT);
        return new WaiterCount(
                answers.byNode().values().stream().mapToLong(Integer::longValue).sum(), answers.missing());
    }

    public ConsumerReport consumers(QueueDefinition queue) {
        var byName = new TreeMap<String, Totals>();
        var answers = consumerQuery.askReachable(Long.toString(queue.birth()), TIMEOUT);
        answers.byNode().forEach((node, sightings) -> {
            for (var sighting : sightings.consumers()) {
                byName.computeIfAbsent(sighting.consumer(), _ -> new Totals()).add(node, sighting);
            }
        });
        var unavailable = new ArrayList<Integer>();
        var shards = shardRouter.each(ShardRouter.of(queue), shard -> holders(queue, shard));
        for (int shard = 0; shard < shards.size(); shard++) {
            if (shards.get(shard).isEmpty()) {
                unavailable.add(shard);
            }
            for (var holder : shards.get(shard).orElse(List.of())) {
                byName.computeIfAbsent(holder.consumer(), _ -> new Totals()).inFlight += holder.inFlight();
            }
        }
        var consumers = byName.entrySet().stream().map(entry -> entry.getValue().named(entry.getKey()));
        return new ConsumerReport(consumers.toList(), answers.missing(), unavailable);
    }

    private Optional<List<QueueQueryResult.HolderCount>> holders(QueueDefinition queue, Shard shard) {
        try {
            return Optional.of(
                    shardRouter.ask(queue, new QueueQuery.Holders(shard)).holders());
        } catch (ClusterException _) {
            return Optional.empty();
        }
    }
}
