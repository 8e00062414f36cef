package io.holdfast.bench;

import io.holdfast.bench.Comparison.Side;
import java.util.List;

/** The workloads that measure features of Holdfast, over raw sockets and without a peer. */
final class FeatureCosts {

    private static final int TENANTS = 1_000;
    private static final int FEW_TENANTS = 100;
    private static final int CLIENTS = 16;
    private static final int WATCHERS = 1_000;
    private static final String UNREACHED_LIMITS =
            ",\"groupConcurrency\":1000,\"rate\":{\"count\":1000000},\"groupRate\":{\"count\":1000,\"burst\":1000}";

    private FeatureCosts() {}

    static Comparison limits(BenchOptions options) {
        var holdfast = options.holdfast();
        return comparison(
                "limits that are never reached",
                "messages",
                options.clientsOr(CLIENTS),
                new Side(
                        holdfast,
                        "1,000 tenants, with groupConcurrency, rate and groupRate.",
                        flow(UNREACHED_LIMITS, TENANTS, options)),
                new Side(
                        "no-limits",
                        holdfast,
                        "the same messages in a queue without limits.",
                        flow("", TENANTS, options)));
    }

    private static Comparison.Preparation flow(String settings, int tenants, BenchOptions options) {
        var profile = new HoldfastQueueClient.Profile(settings, tenants, MessageBody.BYTES);
        return cluster -> Comparison.flow(profile, cluster, options.batch());
    }

    static Comparison tenants(BenchOptions options) {
        var holdfast = options.holdfast();
        return comparison(
                "receives among many tenants",
                "receives",
                options.clientsOr(CLIENTS),
                new Side(
                        holdfast,
                        "a backlog of 100,000 messages from 100,000 tenants.",
                        cluster -> new TenantBacklog(cluster, TenantBacklog.MESSAGES)),
                new Side(
                        "100-tenants",
                        holdfast,
                        "the same backlog from 100 tenants.",
                        cluster -> new TenantBacklog(cluster, FEW_TENANTS)));
    }

    static Comparison watchers(BenchOptions options) {
        Comparison.Preparation changes =
                cluster -> Comparison.loop(cluster, count -> List.of(new WatchedChange(cluster.endpoints(), count)));
        return comparison(
                "one change to all watchers",
                "changes",
                options.clientsOr(WATCHERS),
                new Side(options.holdfast(), "from sending a write until the last watcher has its value.", changes));
    }

    /** Plain queues and caches, against another build. */
    static List<Comparison> regression(BenchOptions options) {
        var clients = options.clientsOr(CLIENTS);
        return List.of(
                comparison("plain queue", "messages", clients, bothBuilds(options, flow("", 0, options))),
                comparison("90/10 mix of a cache", "requests", clients, bothBuilds(options, Comparison::cacheMix)));
    }

    private static Side[] bothBuilds(BenchOptions options, Comparison.Preparation load) {
        var baseline = options.baseline();
        return new Side[] {
            new Side(options.holdfast(), "raw clients at all nodes.", load), new Side(baseline, baseline.cycle(), load)
        };
    }

    private static Comparison comparison(String name, String unit, List<Integer> clients, Side... sides) {
        return new Comparison(name, unit, clients, clients.getLast(), List.of(sides));
    }
}
