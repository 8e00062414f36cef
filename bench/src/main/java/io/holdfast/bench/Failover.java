package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures the longest time in which no Java client completes a lock cycle, while the coordination leader is paused or
 * killed. Stalls of the machine are included, and any failed call ends the measurement.
 */
final class Failover {

    static final List<Integer> CLIENTS = List.of(16);

    private interface Fault {
        void inject() throws IOException, InterruptedException;
    }

    /** The longest time without a cycle after one fault. */
    record Outage(String fault, int clients, long millis) {}

    private final List<Outage> outages = new ArrayList<>();
    private final NodeOptions options;
    private final Duration before;
    private final Duration after;

    /** The load runs for the given times before and after each fault. */
    Failover(NodeOptions options, Duration before, Duration after) {
        this.options = options;
        this.before = before;
        this.after = after;
    }

    List<Outage> run(List<Integer> clientCounts, int rounds) throws IOException, InterruptedException {
        try (var nodes = new Nodes(options, "holdfast-failover")) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var endpoints = options.holdfast().start(nodes).endpoints();
            for (int clients : clientCounts) {
                try (var fleet = Fleet.connect(HoldfastDriver::new, endpoints, clients)) {
                    for (int round = 0; round < rounds; round++) {
                        round(nodes, endpoints, fleet, clients);
                    }
                }
            }
        }
        return outages;
    }

    private void round(Nodes nodes, List<Endpoint> endpoints, Driver fleet, int clients)
            throws IOException, InterruptedException {
        var cluster = new Cluster("", nodes.pids(), endpoints);
        measure("paused", fleet, clients, () -> LeaderChange.force(cluster, nodes));

        int leader = endpoints.indexOf(HoldfastServer.leader(endpoints));
        measure("killed", fleet, clients, () -> {
            if (!HoldfastServer.leader(endpoints).equals(endpoints.get(leader))) {
                throw new IOException("the leader changed without a fault: repeat the run on an idle machine");
            }
            ProcessHandle.of(nodes.pids().get(leader)).orElseThrow().destroyForcibly();
        });
        nodes.crashAndStart(leader, "n" + (leader + 1));
        HoldfastServer.awaitReady(nodes, endpoints.get(leader));
    }

    private void measure(String name, Driver fleet, int clients, Fault fault) throws IOException, InterruptedException {
        var gaps = new Gaps();
        Workers.run(clients + 1, worker -> {
            if (worker == clients) {
                injectUnderLoad(fault, gaps);
                return;
            }
            var mutex = fleet.mutex("bench-failover-" + worker, worker);
            while (!gaps.hasEnded) {
                mutex.acquire();
                mutex.release();
                gaps.cycleCompleted();
            }
        });
        outages.add(new Outage(name, clients, gaps.longestMillis()));
        System.out.printf(
                Locale.ROOT, "leader %s, %d clients: no cycle for %d ms%n", name, clients, gaps.longestMillis());
    }

    private void injectUnderLoad(Fault fault, Gaps gaps) throws IOException, InterruptedException {
        try {
            Thread.sleep(before);
            gaps.reset();
            fault.inject();
            Thread.sleep(after);
        } finally {
            gaps.hasEnded = true;
        }
    }

    /** The intervals between the cycles of all clients. */
    private static final class Gaps {

        private volatile boolean hasEnded;
        private long lastNanos = System.nanoTime();
        private long longestNanos;

        synchronized void cycleCompleted() {
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
        }

        synchronized void reset() {
            longestNanos = 0;
        }

        synchronized long longestMillis() {
            return Duration.ofNanos(longestNanos).toMillis();
        }
    }
}
