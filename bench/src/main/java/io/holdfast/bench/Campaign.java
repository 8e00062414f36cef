package io.holdfast.bench;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs all requested measurements sequentially.
 *
 * <p>For each client count the systems run in alternating order, so that compared runs are within a minute of each
 * other and no system always goes first. Clusters stay up between their runs, because a newly started JVM is slow. An
 * idle cluster uses a few percent of a core, which is reported as CPU use by other programs.
 */
final class Campaign implements AutoCloseable {

    static final Duration COLD_START = Duration.ofMinutes(1);

    private static final Duration REST_SAMPLE = Duration.ofSeconds(1);
    private static final int REST_SAMPLES = 3;
    private static final Duration PAUSE_AFTER_DISCARD = Duration.ofSeconds(5);

    private final RoundOptions options;
    private final NodeOptions nodeOptions;
    private final Results results;
    private final BackgroundLimit backgroundLimit;
    private final Map<String, Nodes> nodes = new ConcurrentHashMap<>();
    private final Map<String, Cluster> clusters = new LinkedHashMap<>();
    private final Map<String, Comparison.Load> loads = new LinkedHashMap<>();
    private final Map<String, String> failures = new LinkedHashMap<>();
    private final Map<ColdStart.Cause, Run> coldStarts = new LinkedHashMap<>();
    private volatile boolean closed;

    Campaign(RoundOptions options, NodeOptions nodeOptions, Results results) {
        this.options = options;
        this.nodeOptions = nodeOptions;
        this.results = results;
        backgroundLimit = new BackgroundLimit(options.backgroundMaxPercent, PAUSE_AFTER_DISCARD, Campaign::remark);
    }

    void awaitQuietMachine() throws IOException, InterruptedException {
        backgroundLimit.awaitQuietMachine();
    }

    /**
     * Measures a comparison and adds it to the results. Reuses the clusters of earlier comparisons, and stops those that
     * this one does not need.
     *
     * @throws IOException if the background load stays above its limit
     */
    void run(Comparison comparison) throws IOException, InterruptedException {
        var sides = comparison.sides();
        stopAllBut(sides);
        failures.clear();
        coldStarts.clear();
        for (var side : sides) {
            prepare(comparison, side);
        }
        var exempt = backgroundLimit.applies() ? restingLoads() : Map.<String, Double>of();
        var runs = new ArrayList<Run>();
        for (int round = 1; round <= options.rounds; round++) {
            int turn = round;
            for (int clients : comparison.clients()) {
                runs.addAll(round(comparison, turn % 2 == 1 ? sides : sides.reversed(), round, clients, exempt));
                turn++;
            }
        }
        if (measuresColdStart(comparison) && loads.containsKey(HoldfastServer.NAME)) {
            measureLeaderChange(comparison);
        }
        closeLoads();
        results.add(comparison.name(), runs);
        results.discardedRounds = backgroundLimit.discardedRounds();
        coldStarts.forEach((cause, run) -> results.coldStarts.add(ColdStart.of(cause, run, runs)));
    }

    private List<Run> round(
            Comparison comparison, List<Comparison.Side> order, int round, int clients, Map<String, Double> exempt)
            throws IOException, InterruptedException {
        var name = "round " + round + " of \"" + comparison.name() + "\" with " + ReportText.count(clients, "client");
        return backgroundLimit.round(name, exempt, () -> {
            var runs = new ArrayList<Run>();
            for (var side : order) {
                runs.add(measure(side.name(), round, clients));
                System.out.println(ResultTable.row(runs.getLast()));
            }
            return runs;
        });
    }

    /** For each running system, the share of the machine that the others use without load. No repetition avoids that. */
    private Map<String, Double> restingLoads() throws InterruptedException {
        var shares = new LinkedHashMap<String, Double>();
        for (String system : clusters.keySet()) {
            var others = clusters.entrySet().stream()
                    .filter(entry -> !entry.getKey().equals(system))
                    .flatMap(entry -> entry.getValue().pids().stream())
                    .toList();
            if (!others.isEmpty()) {
                double[] samples = new double[REST_SAMPLES];
                for (int i = 0; i < samples.length; i++) {
                    samples[i] = CpuClock.sample(others, REST_SAMPLE).servers();
                }
                Arrays.sort(samples);
                shares.put(system, Ratios.median(samples));
            }
        }
        return shares;
    }

    /** Measures a fresh cluster of each system without load, all at the same time, and adds them to the results. */
    void measureIdle(List<Contender> systems) throws IOException, InterruptedException {
        stopAll();
        for (var system : systems) {
            start(system);
        }
        remark("measuring the idle nodes");
        results.idleCosts.addAll(IdleCost.of(clusters, options.measure));
        stopAll();
    }

    /** The first minutes are measured only on the first cluster. */
    private boolean measuresColdStart(Comparison comparison) {
        return comparison.coldStart() && results.coldStarts.isEmpty();
    }

    private void measureLeaderChange(Comparison comparison) throws InterruptedException {
        try {
            LeaderChange.force(
                    requireNonNull(clusters.get(HoldfastServer.NAME)), requireNonNull(nodes.get(HoldfastServer.NAME)));
            measureFirstMinute(
                    ColdStart.Cause.LEADER_CHANGE, comparison, requireNonNull(loads.get(HoldfastServer.NAME)));
        } catch (IOException e) {
            coldStarts.put(
                    ColdStart.Cause.LEADER_CHANGE,
                    Run.failed(HoldfastServer.NAME, 0, comparison.burnInClients(), String.valueOf(e.getMessage())));
        }
    }

    private void measureFirstMinute(ColdStart.Cause cause, Comparison comparison, Comparison.Load load)
            throws InterruptedException {
        remark("measuring the first minute after " + cause.text);
        coldStarts.put(
                cause, measure(HoldfastServer.NAME, load, 0, comparison.burnInClients(), Duration.ZERO, COLD_START));
    }

    /** Stops all clusters, so that the next comparison starts fresh ones. */
    void stopAll() {
        stopAllBut(List.of());
    }

    /** Stops all clusters, including any that start later. May be called from another thread. */
    @Override
    public void close() {
        closed = true;
        nodes.values().forEach(Nodes::close);
    }

    /** Stops all servers at exit, including after Ctrl-C. */
    void closeAtExit() {
        var measuring = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            measuring.interrupt();
            close();
        }));
    }

    private static void remark(String text) {
        System.out.println("  ... " + text);
    }

    private Run measure(String name, int round, int clients) throws InterruptedException {
        var load = loads.get(name);
        return load == null
                ? Run.failed(name, round, clients, "did not start: " + failures.get(name))
                : measure(name, load, round, clients, options.warmup, options.measure);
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
        try {
            var running = clusters.get(name);
            boolean isFresh = running == null;
            var cluster = running == null ? start(side.contender()) : running;
            var load = side.preparation().on(cluster);
            if (measuresColdStart(comparison) && name.equals(HoldfastServer.NAME)) {
                measureFirstMinute(ColdStart.Cause.START, comparison, load);
            }
            remark("burning in " + name + " " + cluster.version());
            if (!burnIn(load, comparison, burnInSlice(comparison, side.contender(), isFresh))) {
                var warning =
                        "The rate of " + name + " in \"" + comparison.name() + "\" was not level within --burn-in.";
                remark(warning);
                results.warnings.add(warning);
            }
            loads.put(name, load);
        } catch (IOException e) {
            remark(name + " cannot be measured: " + e.getMessage());
            failures.put(
                    name, String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    /** Without a JVM on the servers, only the client's code has to be compiled. */
    private static Duration burnInSlice(Comparison comparison, Contender system, boolean isFresh) {
        if (system.runsOnJvm()) {
            return isFresh ? BurnIn.SLICE : comparison.burnInSlice();
        }
        return isFresh ? BurnIn.SHORT_SLICE : Collections.min(List.of(BurnIn.SHORT_SLICE, comparison.burnInSlice()));
    }

    private Cluster start(Contender contender) throws IOException, InterruptedException {
        String name = contender.name();
        remark("starting " + name);
        var fresh = new Nodes(nodeOptions, name);
        nodes.put(name, fresh);
        if (closed) {
            fresh.close();
        }
        try {
            Cluster cluster = contender.start(fresh);
            results.versions.put(name, cluster.version());
            clusters.put(name, cluster);
            return cluster;
        } catch (IOException e) {
            fresh.close();
            throw e;
        }
    }

    /** Returns whether the rates are level. A single client exercises other code, so it gets its own burn-in. */
    private boolean burnIn(Comparison.Load load, Comparison comparison, Duration slice)
            throws IOException, InterruptedException {
        boolean isLevel = burnInWith(comparison.burnInClients(), load, slice);
        if (comparison.clients().contains(1) && comparison.burnInClients() > 1) {
            isLevel &= burnInWith(1, load, BurnIn.REPEATED_LOAD_SLICE);
        }
        return isLevel;
    }

    /** Errors during the burn-in are reported, but do not prevent the measurement. */
    private boolean burnInWith(int clients, Comparison.Load load, Duration slice)
            throws IOException, InterruptedException {
        return BurnIn.run(options.burnIn, slice, time -> {
            try {
                return load.run(clients, Duration.ZERO, time).perSecond();
            } catch (IOException e) {
                remark("an error while burning in: " + e.getMessage());
                return Double.NaN;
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
        var names = sides.stream().map(Comparison.Side::name).toList();
        clusters.keySet().retainAll(names);
        nodes.forEach((name, processes) -> {
            if (!names.contains(name)) {
                processes.close();
            }
        });
    }
}
