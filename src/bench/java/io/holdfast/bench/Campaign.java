package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Runs all requested measurements sequentially.
 *
 * <p>For each client count the systems run in alternating order, so that compared runs are within a minute of each
 * other and no system always goes first. Clusters stay up between their runs, because a newly started JVM is slow. An
 * idle cluster uses a few percent of a core, which is reported as CPU use by other programs.
 */
final class Campaign implements AutoCloseable {

    static final Duration COLD_START = Duration.ofMinutes(1);

    /** A single client exercises different code paths, so it gets an extra burn-in, shorter by this factor. */
    private static final int ONE_CLIENT_DIVISOR = 10;

    private final BenchOptions options;
    private final Consumer<Run> progress;
    private final Consumer<String> remarks;
    private final Map<String, Nodes> nodes = new ConcurrentHashMap<>();
    private final Map<String, Cluster> clusters = new LinkedHashMap<>();
    private final Map<String, Comparison.Load> loads = new LinkedHashMap<>();
    private final Map<String, String> failures = new LinkedHashMap<>();
    private final Map<String, String> versions = new LinkedHashMap<>();
    private final Map<ColdStart.Cause, Run> coldStarts = new LinkedHashMap<>();
    private volatile boolean closed;

    Campaign(BenchOptions options, Consumer<Run> progress, Consumer<String> remarks) {
        this.options = options;
        this.progress = progress;
        this.remarks = remarks;
    }

    /** Reuses the clusters of earlier comparisons, and stops those that this one does not need. */
    List<Run> run(Comparison comparison) throws InterruptedException {
        var sides = comparison.sides();
        stopAllBut(sides);
        failures.clear();
        if (!options.separately()) {
            for (var side : sides) {
                prepare(comparison, side);
            }
        }
        var runs = new ArrayList<Run>();
        for (int round = 1; round <= options.rounds(); round++) {
            int turn = round;
            for (int clients : comparison.clients()) {
                for (var side : turn % 2 == 1 ? sides : sides.reversed()) {
                    Run run = measure(comparison, side, round, clients);
                    progress.accept(run);
                    runs.add(run);
                }
                turn++;
            }
        }
        if (comparison.coldStart() && loads.containsKey("holdfast")) {
            measureLeaderChange(comparison);
        }
        closeLoads();
        return runs;
    }

    private void measureLeaderChange(Comparison comparison) throws InterruptedException {
        try {
            LeaderChange.force(clusters.get("holdfast"), nodes.get("holdfast"));
            measureFirstMinute(ColdStart.Cause.LEADER_CHANGE, comparison, loads.get("holdfast"));
        } catch (IOException e) {
            coldStarts.put(
                    ColdStart.Cause.LEADER_CHANGE,
                    Run.failed("holdfast", 0, comparison.burnInClients(), String.valueOf(e.getMessage())));
        }
    }

    private void measureFirstMinute(ColdStart.Cause cause, Comparison comparison, Comparison.Load load)
            throws InterruptedException {
        remarks.accept("measuring the first minute after " + cause.text);
        coldStarts.put(cause, measure("holdfast", load, 0, comparison.burnInClients(), Duration.ZERO, COLD_START));
    }

    /** Holdfast's first minutes, if a comparison has measured them. */
    Map<ColdStart.Cause, Run> coldStarts() {
        return coldStarts;
    }

    Optional<Cluster> running(String name) {
        return Optional.ofNullable(clusters.get(name));
    }

    /** The versions that the systems reported. */
    Map<String, String> versions() {
        return versions;
    }

    /** Stops all clusters, including any that start later. May be called from another thread. */
    @Override
    public void close() {
        closed = true;
        nodes.values().forEach(Nodes::close);
    }

    private Run measure(Comparison comparison, Comparison.Side side, int round, int clients)
            throws InterruptedException {
        String name = side.name();
        if (!loads.containsKey(name) && !failures.containsKey(name)) {
            stopAllBut(List.of(side));
            prepare(comparison, side);
        }
        if (failures.containsKey(name)) {
            return Run.failed(name, round, clients, failures.get(name));
        }
        return measure(name, loads.get(name), round, clients, options.warmup(), options.measure());
    }

    private static Run measure(
            String name, Comparison.Load load, int round, int clients, Duration warmup, Duration time)
            throws InterruptedException {
        try {
            return Run.of(name, round, clients, load.run(clients, warmup, time));
        } catch (IOException e) {
            return Run.failed(name, round, clients, String.valueOf(e.getMessage()));
        }
    }

    private void prepare(Comparison comparison, Comparison.Side side) throws InterruptedException {
        String name = side.name();
        String system = side.contender().name();
        try {
            var cluster = clusters.containsKey(system) ? clusters.get(system) : start(side.contender());
            var load = side.preparation().on(cluster);
            if (comparison.coldStart() && name.equals("holdfast")) {
                measureFirstMinute(ColdStart.Cause.START, comparison, load);
            }
            remarks.accept("burning in " + name + " " + cluster.version());
            burnIn(load, comparison, side.contender().burnIn(options.burnIn().dividedBy(comparison.burnInDivisor())));
            loads.put(name, load);
        } catch (IOException e) {
            remarks.accept(name + " cannot be measured: " + e.getMessage());
            failures.put(name, "did not start: " + e.getMessage());
        }
    }

    private Cluster start(Contender contender) throws IOException, InterruptedException {
        String name = contender.name();
        remarks.accept("starting " + name);
        var fresh = new Nodes(options.directory(), name, options.keepsFiles());
        nodes.put(name, fresh);
        if (closed) {
            fresh.close();
        }
        try {
            Cluster cluster = contender.start(fresh);
            versions.put(name, cluster.version());
            clusters.put(name, cluster);
            return cluster;
        } catch (IOException e) {
            fresh.close();
            throw e;
        }
    }

    private void burnIn(Comparison.Load load, Comparison comparison, Duration atMost)
            throws IOException, InterruptedException {
        burnInWith(comparison.burnInClients(), load, atMost);
        if (comparison.clients().contains(1)) {
            burnInWith(1, load, atMost.dividedBy(ONE_CLIENT_DIVISOR));
        }
    }

    /** Errors during the burn-in are reported, but do not prevent the measurement. */
    private void burnInWith(int clients, Comparison.Load load, Duration atMost)
            throws IOException, InterruptedException {
        BurnIn.run(atMost, time -> {
            try {
                return load.run(clients, Duration.ZERO, time).cpuSecondsPer1000();
            } catch (IOException e) {
                remarks.accept("an error while burning in: " + e.getMessage());
                return Double.POSITIVE_INFINITY;
            }
        });
    }

    private void closeLoads() {
        loads.values().forEach(Comparison.Load::close);
        loads.clear();
    }

    /** Closes the loads first, because a Java client would keep reconnecting to a stopped cluster. */
    private void stopAllBut(List<Comparison.Side> sides) {
        closeLoads();
        var names = sides.stream().map(side -> side.contender().name()).toList();
        clusters.keySet().retainAll(names);
        nodes.forEach((name, processes) -> {
            if (!names.contains(name)) {
                processes.close();
            }
        });
    }
}
