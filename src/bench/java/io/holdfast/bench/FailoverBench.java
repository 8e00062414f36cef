package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Measures the longest time in which no Java client completes a lock cycle, while the coordination leader is paused or
 * killed. Stalls of the machine are included, and any failed call ends the measurement.
 */
final class FailoverBench {

    private static final int READY_SECONDS = 120;

    private interface Fault {
        void inject() throws IOException, InterruptedException;
    }

    /** The longest time without a cycle after one fault. */
    record Outage(String fault, int clients, long millis) {}

    private final List<Outage> outages = new ArrayList<>();
    private final BenchOptions options;
    private final PrintStream out;

    FailoverBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    List<Outage> run() throws IOException, InterruptedException {
        try (var nodes = new Nodes(options.directory(), "holdfast-failover", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var endpoints = options.holdfast().start(nodes).endpoints();
            for (int clients : options.clients()) {
                try (var fleet = new Fleet()) {
                    for (int i = 0; i < clients; i++) {
                        var settings = new Driver.Settings(endpoints, Optional.empty(), i);
                        fleet.add(DrivenSystem.holdfast(options).connect(settings));
                    }
                    for (int round = 0; round < options.rounds(); round++) {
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

        int leader = endpoints.indexOf(HoldfastRequests.leader(endpoints));
        measure("killed", fleet, clients, () -> {
            if (!HoldfastRequests.leader(endpoints).equals(endpoints.get(leader))) {
                throw new IOException("the leader changed without a fault: repeat the run on an idle machine");
            }
            ProcessHandle.of(nodes.pids().get(leader)).orElseThrow().destroyForcibly();
        });
        nodes.crashAndStart(leader, "n" + (leader + 1));
        nodes.await("the killed node", READY_SECONDS, () -> Holdfast.isReady(endpoints.get(leader)));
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
        out.printf(Locale.ROOT, "leader %s, %d clients: no cycle for %d ms%n", name, clients, gaps.longestMillis());
    }

    private void injectUnderLoad(Fault fault, Gaps gaps) throws IOException, InterruptedException {
        try {
            Thread.sleep(options.warmup());
            gaps.reset();
            fault.inject();
            Thread.sleep(options.measure());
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
