package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * One kind of load, and the systems that are measured under it.
 *
 * @param unit what is counted, in the plural
 * @param burnInDivisor by how much the burn-in is shorter than {@code --burn-in}
 * @param coldStart whether Holdfast's first minute is measured, before the burn-in
 */
record Comparison(
        String name,
        String unit,
        List<Integer> clients,
        int burnInClients,
        int burnInDivisor,
        boolean coldStart,
        List<Side> sides) {

    private static final int BURN_IN_CLIENTS = 64;

    Comparison(String name, String unit, List<Integer> clients, int burnInClients, List<Side> sides) {
        this(name, unit, clients, burnInClients, 1, false, sides);
    }

    /** Runs clients against a cluster. */
    interface Load {
        ClosedLoop.Outcome run(int clients, Duration warmup, Duration measure) throws IOException, InterruptedException;

        /** Closes what the runs have shared. */
        default void close() {}
    }

    /** Writes the initial data that a load needs. */
    interface Preparation {
        Load on(Cluster cluster) throws IOException, InterruptedException;
    }

    /** @param method what the clients of this system do, and what its acknowledgements guarantee */
    record Side(Contender contender, String method, Preparation preparation) {

        String name() {
            return contender.name();
        }
    }

    /** The workload's comparisons. Those with the same peers are adjacent, so that each peer starts only once. */
    static List<Comparison> of(BenchOptions options) {
        return switch (options.workload()) {
            case "queue" -> List.of(messages(options, options.batch(), options.clients()));
            case "client" ->
                options.parts().stream().map(part -> part.comparison(options)).toList();
            case "all" ->
                List.of(
                        locks(options),
                        mix(options, options.clientsOr(64)),
                        messages(options, 1, options.clientsOr(1, 16, 64)),
                        messages(options, 100, options.clientsOr(16)));
            default -> List.of(locks(options));
        };
    }

    /** This comparison without the systems that are not installed. */
    Comparison installed() {
        var installed = sides.stream().filter(side -> side.contender().missing().isEmpty());
        return new Comparison(name, unit, clients, burnInClients, burnInDivisor, coldStart, installed.toList());
    }

    private static Comparison locks(BenchOptions options) {
        int ttl = options.ttlSeconds();
        var contenders = new ArrayList<Contender>(
                List.of(options.holdfast(), new Etcd(ttl), new ZooKeeper(ttl), new Redis(ttl)));
        contenders.removeIf(contender -> !options.wants(contender.name()));
        if (options.measuresSecured()) {
            contenders.addAll(options.secured());
        }
        if (options.measuresFloor()) {
            contenders.add(new Floor(ttl));
        }
        Preparation cycles =
                cluster -> loop(cluster, count -> LockCycle.clients(cluster, count, Duration.ofSeconds(ttl)));
        var sides = contenders.stream().map(it -> new Side(it, it.cycle(), cycles));
        return new Comparison("locks", "cycles", options.clients(), BURN_IN_CLIENTS, sides.toList());
    }

    private static Comparison messages(BenchOptions options, int batch, List<Integer> clients) {
        var method = "a queue over HTTP; one request acks and receives. Sends and acks are answered when a majority "
                + "has them on disk.";
        var rabbitMq = new RabbitMq();
        var nats = new Nats();
        var sides = wanted(
                options,
                new Side(options.holdfast(), method, flow(HoldfastQueueClient::new, batch)),
                new Side(rabbitMq, rabbitMq.cycle(), flow(RabbitMqClient::new, batch)),
                new Side(nats, nats.cycle(), flow(NatsClient::new, batch)));
        var name = batch == 1 ? "messages one by one" : "messages by " + batch;
        // each client consists of one producer and one consumer
        return new Comparison(name, "messages", clients, BURN_IN_CLIENTS / (batch == 1 ? 2 : 4), sides);
    }

    private static Comparison mix(BenchOptions options, List<Integer> clients) {
        Preparation cache = cluster -> {
            var source = new CacheClients(CacheFixture.filled(cluster), EntryMix.POPULARITY);
            return loop(cluster, count -> source.mixing(count, EntryMix.WRITE_PERCENT));
        };
        Preparation tree = cluster -> {
            ZooKeeperStore.fill(cluster);
            return loop(cluster, count -> ZooKeeperStore.mixing(cluster, count));
        };
        var sides = wanted(
                options,
                new Side(options.holdfast(), "GET and PUT of cache entries, at all nodes.", cache),
                new Side(new ZooKeeper(options.ttlSeconds()), "sync with getData, and setData, at all servers.", tree));
        return new Comparison("90/10 mix of a cache", "requests", clients, BURN_IN_CLIENTS, sides);
    }

    private static List<Side> wanted(BenchOptions options, Side... sides) {
        return Stream.of(sides).filter(side -> options.wants(side.name())).toList();
    }

    private static Load loop(Cluster cluster, IntFunction<List<? extends ClosedLoop.Client>> clients) {
        return (count, warmup, measure) -> new ClosedLoop(cluster.pids(), warmup, measure).run(clients.apply(count));
    }

    private static Preparation flow(QueueClient.Connector connector, int batch) {
        return cluster -> flow(connector, cluster, batch);
    }

    static Load flow(QueueClient.Connector connector, Cluster cluster, int batch) {
        return (clients, warmup, measure) -> {
            var load = new QueueFlow.Load(clients, batch, warmup, measure);
            return new QueueFlow(connector, cluster.endpoints(), cluster.pids(), load).run();
        };
    }
}
