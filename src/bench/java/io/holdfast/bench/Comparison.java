package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * One kind of load, and the systems that are measured under it.
 *
 * @param unit what is counted, in the plural
 * @param burnInSlice the slice of the {@link BurnIn} for a JVM that has run the earlier comparisons
 * @param coldStart whether Holdfast's first minutes after its start and after a leader change are measured
 */
record Comparison(
        String name,
        String unit,
        List<Integer> clients,
        int burnInClients,
        Duration burnInSlice,
        boolean coldStart,
        List<Side> sides) {

    /** The name of Holdfast's Java client in a comparison that also measures Holdfast over raw sockets. */
    static final String HOLDFAST_JAVA = "holdfast-java";

    private static final int BURN_IN_CLIENTS = 64;

    Comparison(String name, String unit, List<Integer> clients, int burnInClients, List<Side> sides) {
        this(name, unit, clients, burnInClients, BurnIn.SLICE, false, sides);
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

    /**
     * A system with one kind of client. Sides whose contenders have the same name share a cluster.
     *
     * @param name the name in the results
     * @param method what the clients of this system do, and what its acknowledgements guarantee
     */
    record Side(String name, Contender contender, String method, Preparation preparation) {

        Side(Contender contender, String method, Preparation preparation) {
            this(contender.name(), contender, method, preparation);
        }

        Side named(String other) {
            return new Side(other, contender, method, preparation);
        }
    }

    /** The workload's comparisons, if any. Those with the same peers are adjacent, so that a peer starts only once. */
    static List<Comparison> of(BenchOptions options) {
        return switch (options.workload()) {
            case "queue" -> List.of(messages(options, options.batch(), options.clients()));
            case "client", "workers", "report" -> parts(options);
            case "all" ->
                List.of(
                        locks(options),
                        mix(options, options.clientsOr(64)),
                        messages(options, 1, options.clientsOr(1, 16, 64)),
                        messages(options, 100, options.clientsOr(16)));
            case "locks" -> List.of(locks(options));
            case "limits" -> List.of(FeatureCosts.limits(options));
            case "tenants" -> List.of(FeatureCosts.tenants(options));
            case "watchers" -> List.of(FeatureCosts.watchers(options));
            case "regression" -> FeatureCosts.regression(options);
            default -> List.of();
        };
    }

    private static List<Comparison> parts(BenchOptions options) {
        var parts = new ArrayList<Comparison>();
        if (options.usesClientLibraries()) {
            options.parts().forEach(part -> parts.addAll(part.comparisons(options)));
        }
        if (options.includes(ReportPart.WORKERS)) {
            parts.addAll(WorkerLoad.comparisons(options));
        }
        return parts;
    }

    /** This comparison without the given systems, and without {@link #HOLDFAST_JAVA} if it then has no peer. */
    Comparison without(Set<String> systems) {
        var left = new ArrayList<>(sides);
        left.removeIf(side -> systems.contains(side.contender().name()));
        if (left.stream().map(Side::name).noneMatch(DrivenSystem::isPeer)) {
            left.removeIf(side -> side.name().equals(HOLDFAST_JAVA));
        }
        return new Comparison(name, unit, clients, burnInClients, burnInSlice, coldStart, List.copyOf(left));
    }

    private static Comparison locks(BenchOptions options) {
        int ttl = options.ttlSeconds();
        var contenders = new ArrayList<Contender>(List.of(options.holdfast(), new Etcd(ttl), new Redis(ttl)));
        contenders.removeIf(contender -> !options.wants(contender.name()));
        if (options.measuresSecured()) {
            contenders.addAll(options.secured());
        }
        if (options.measuresFloor()) {
            contenders.add(new Floor(ttl));
        }
        Preparation cycles =
                cluster -> loop(cluster, count -> LockCycle.clients(cluster, count, Duration.ofSeconds(ttl)));
        var sides = Stream.concat(
                contenders.stream().map(it -> new Side(it, it.cycle(), cycles)),
                javaClients(options, DrivenSystem.ZOOKEEPER, loads -> loads.locks(false)));
        return new Comparison("locks", "cycles", options.clients(), BURN_IN_CLIENTS, sides.toList());
    }

    private static Comparison messages(BenchOptions options, int batch, List<Integer> clients) {
        var method = "a queue over HTTP; one request acks and receives. Sends and acks are answered when a majority "
                + "has them on disk.";
        var nats = new Nats();
        var raw = wanted(
                options,
                new Side(options.holdfast(), method, flow(HoldfastQueueClient::new, batch)),
                new Side(nats, nats.cycle(), flow(NatsClient::new, batch)));
        var sides = Stream.concat(raw, javaClients(options, DrivenSystem.RABBITMQ, loads -> loads.messages(batch)));
        var name = batch == 1 ? "messages one by one" : "messages by " + batch;
        // each client consists of one producer and one consumer
        return new Comparison(name, "messages", clients, BURN_IN_CLIENTS / (batch == 1 ? 2 : 4), sides.toList());
    }

    static Load cacheMix(Cluster cluster) throws IOException, InterruptedException {
        var source = new CacheClients(CacheFixture.filled(cluster), EntryMix.POPULARITY);
        return loop(cluster, count -> source.mixing(count, EntryMix.WRITE_PERCENT));
    }

    private static Comparison mix(BenchOptions options, List<Integer> clients) {
        var raw = wanted(
                options,
                new Side(options.holdfast(), "GET and PUT of cache entries, at all nodes.", Comparison::cacheMix));
        var sides = Stream.concat(raw, javaClients(options, DrivenSystem.ZOOKEEPER, loads -> loads.mix(false)));
        return new Comparison("90/10 mix of a cache", "requests", clients, BURN_IN_CLIENTS, sides.toList());
    }

    /** Holdfast and a peer, both through their Java clients; empty unless the peer is to be measured. */
    private static Stream<Side> javaClients(BenchOptions options, DrivenSystem peer, DrivenSystem.LoadSelector load) {
        var ttl = Optional.of(Duration.ofSeconds(options.ttlSeconds()));
        var holdfast = DrivenSystem.holdfast(options).side(ttl, 1, load).named(HOLDFAST_JAVA);
        return options.wants(peer.name()) ? wanted(options, holdfast, peer.side(ttl, 1, load)) : Stream.empty();
    }

    private static Stream<Side> wanted(BenchOptions options, Side... sides) {
        return Stream.of(sides).filter(side -> options.wants(side.contender().name()));
    }

    static Load loop(Cluster cluster, IntFunction<List<? extends ClosedLoop.Client>> clients) {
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
