package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures operation latency and heap use with 1, 10 and 100 times the baseline number of items. A control cluster
 * with the baseline number is measured alternately, because the machine and the JIT affect latency more than the item
 * count does.
 */
final class GrowthBench {

    private static final List<Integer> FACTORS = List.of(1, 10, 100);
    private static final int BURN_IN_CLIENTS = 48;
    private static final int TURNS = 7;
    private static final Duration DELETION_TIME = Duration.ofSeconds(2);
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private final BenchOptions options;
    private final PrintStream out;

    GrowthBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** A population of items, and the cluster that stores it. */
    private record Side(Cluster cluster, Population population) {

        void grow(int factor) throws IOException, InterruptedException {
            population.grow(cluster, factor);
        }

        void delete() throws IOException, InterruptedException {
            population.delete(cluster);
        }

        double p50Millis(Duration warmup, Duration time) throws IOException, InterruptedException {
            var outcome = new ClosedLoop(cluster.pids(), warmup, time).run(List.of(population.client(cluster, 0)));
            if (!outcome.isValid()) {
                throw new IOException(
                        "with " + population.size() + ": " + outcome.trouble().firstError());
            }
            return outcome.all().percentileNanos(50) / 1e6;
        }
    }

    /** Returns whether every measurement is valid. */
    boolean run() throws IOException, InterruptedException {
        var file = new ResultFile(Instant.now(), options, MachineDescription.look(options.directory()), Map.of());
        try (var growingNodes = new Nodes(options.directory(), "holdfast-growth", options.keepsFiles());
                var controlNodes = new Nodes(options.directory(), "holdfast-control", options.keepsFiles())) {
            var growing = start(growingNodes);
            // An external cluster has no control cluster.
            var controls = options.urls().isEmpty() ? start(controlNodes) : List.<Side>of();
            burnIn(Stream.concat(growing.stream(), controls.stream()).toList());
            out.print(GrowthRow.HEAD);
            var rows = new ArrayList<GrowthRow>();
            for (int i = 0; i < growing.size(); i++) {
                try {
                    rows.add(measure(growing.get(i), controls.stream().skip(i).findFirst()));
                    out.print(rows.getLast().text());
                } catch (IOException e) {
                    out.println("| " + growing.get(i).population().name() + " | INVALID: " + e.getMessage() + " |");
                }
            }
            var version = growing.getFirst().cluster().version();
            var json = rows.stream().map(GrowthRow::json).toList();
            out.println("Results: " + file.write(Map.of("version", version, "growth", json)));
            return rows.size() == growing.size();
        }
    }

    private List<Side> start(Nodes nodes) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
        var cluster = options.holdfast().start(nodes);
        return Population.all().stream()
                .filter(it -> List.of("growth", it.name()).contains(options.workload()))
                .map(population -> new Side(cluster, population))
                .toList();
    }

    private void burnIn(List<Side> sides) throws IOException, InterruptedException {
        out.println("  ... burning in holdfast " + sides.getFirst().cluster().version());
        var clients = new ArrayList<ClosedLoop.Client>();
        for (var side : sides) {
            side.grow(FACTORS.getFirst());
            for (int number = 1; number <= BURN_IN_CLIENTS / sides.size(); number++) {
                clients.add(side.population().client(side.cluster(), number));
            }
        }
        var pids = sides.stream()
                .flatMap(side -> side.cluster().pids().stream())
                .distinct()
                .toList();
        BurnIn.run(
                options.burnIn(),
                BurnIn.SLICE,
                time -> new ClosedLoop(pids, Duration.ZERO, time).run(clients).perSecond());
    }

    private GrowthRow measure(Side growing, Optional<Side> control) throws IOException, InterruptedException {
        var follower = follower(growing.cluster());
        var levels = new ArrayList<GrowthRow.Level>();
        for (int factor : FACTORS) {
            growing.grow(factor);
            var turns = turns(growing, control);
            levels.add(new GrowthRow.Level(growing.population().size(), turns, liveHeap(follower)));
        }
        growing.delete();
        if (control.isPresent()) {
            control.get().delete();
        }
        Thread.sleep(DELETION_TIME);
        var population = growing.population();
        return new GrowthRow(population.name(), population.operation(), levels, liveHeap(follower));
    }

    private List<GrowthRow.Turn> turns(Side growing, Optional<Side> control) throws IOException, InterruptedException {
        var time = options.measure().dividedBy(TURNS);
        var turns = new ArrayList<GrowthRow.Turn>();
        for (int turn = 0; turn < TURNS; turn++) {
            var warmup = turn == 0 ? options.warmup() : Duration.ZERO;
            turns.add(new GrowthRow.Turn(
                    growing.p50Millis(warmup, time),
                    control.isPresent() ? control.get().p50Millis(warmup, time) : Double.NaN));
        }
        return turns;
    }

    /** The process whose heap is measured. Avoids the leader, where a full collection could cause an election. */
    private static Optional<Long> follower(Cluster cluster) throws IOException {
        var nodes = cluster.endpoints();
        var leaders = List.of(HoldfastRequests.leader(nodes), HoldfastRequests.dataLeader(nodes));
        return cluster.pidOf(nodes.stream()
                .filter(node -> !leaders.contains(node))
                .findFirst()
                .orElse(nodes.getFirst()));
    }

    /** The bytes of all objects that survive a full collection; NaN if the process is not known. */
    private static double liveHeap(Optional<Long> pid) throws IOException {
        if (pid.isEmpty()) {
            return Double.NaN;
        }
        var jcmd = Path.of(Programs.java()).resolveSibling("jcmd").toString();
        var process = new ProcessBuilder(jcmd, pid.get().toString(), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        try (var output = process.getInputStream()) {
            return liveBytes(new String(output.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /**
     * The total bytes in a class histogram, excluding Ratis objects (the log) and the garbage collector's filler
     * objects.
     */
    static long liveBytes(String histogram) throws IOException {
        var total = TOTAL.matcher(histogram);
        if (!total.find()) {
            throw new IOException("jcmd shows no heap: " + histogram.strip());
        }
        long others = histogram
                .lines()
                .filter(line -> line.contains("org.apache.ratis.") || line.contains("jdk.internal.vm.Filler"))
                .mapToLong(line -> Long.parseLong(line.strip().split(" +")[2]))
                .sum();
        return Long.parseLong(total.group(1)) - others;
    }
}
