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

/** Measures the time of an operation and the heap with 1, 10 and 100 times the usual number of items. */
final class GrowthBench {

    private static final List<Integer> FACTORS = List.of(1, 10, 100);
    private static final int BURN_IN_CLIENTS = 24;
    private static final Duration DELETION_TIME = Duration.ofSeconds(2);
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    private final BenchOptions options;
    private final PrintStream out;

    GrowthBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Returns whether every measurement is valid. */
    boolean run() throws IOException, InterruptedException {
        var file = new ResultFile(Instant.now(), options, MachineDescription.look(options.directory()), Map.of());
        var populations = Population.all().stream()
                .filter(it -> List.of("growth", it.name()).contains(options.workload()))
                .toList();
        try (var nodes = new Nodes(options.directory(), "holdfast-growth", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var cluster = options.holdfast().start(nodes);
            burnIn(cluster, populations);
            out.print(GrowthRow.HEAD);
            var rows = new ArrayList<GrowthRow>();
            for (var population : populations) {
                try {
                    rows.add(measure(cluster, population));
                    out.print(rows.getLast().text());
                } catch (IOException e) {
                    out.println("| " + population.name() + " | INVALID: " + e.getMessage() + " |");
                }
            }
            var json = rows.stream().map(GrowthRow::json).toList();
            out.println("Results: " + file.write(Map.of("version", cluster.version(), "growth", json)));
            return rows.size() == populations.size();
        }
    }

    private void burnIn(Cluster cluster, List<Population> populations) throws IOException, InterruptedException {
        out.println("  ... burning in holdfast " + cluster.version());
        var clients = new ArrayList<ClosedLoop.Client>();
        for (var population : populations) {
            population.grow(cluster, FACTORS.getFirst());
            for (int number = 1; number <= BURN_IN_CLIENTS / populations.size(); number++) {
                clients.add(population.client(cluster, number));
            }
        }
        BurnIn.run(
                options.burnIn(),
                time -> new ClosedLoop(cluster.pids(), Duration.ZERO, time)
                        .run(clients)
                        .cpuSecondsPer1000());
    }

    private GrowthRow measure(Cluster cluster, Population population) throws IOException, InterruptedException {
        var follower = follower(cluster);
        var levels = new ArrayList<GrowthRow.Level>();
        for (int factor : FACTORS) {
            population.grow(cluster, factor);
            var outcome = new ClosedLoop(cluster.pids(), options.warmup(), options.measure())
                    .run(List.of(population.client(cluster, 0)));
            if (!outcome.isValid()) {
                throw new IOException(
                        "with " + population.size() + ": " + outcome.trouble().firstError());
            }
            levels.add(new GrowthRow.Level(
                    population.size(),
                    outcome.all().percentileNanos(50) / 1e6,
                    outcome.cpuSecondsPer1000(),
                    liveHeap(follower)));
        }
        population.delete(cluster);
        Thread.sleep(DELETION_TIME);
        return new GrowthRow(population.name(), population.operation(), levels, liveHeap(follower));
    }

    /** The process whose heap is measured: a full collection at a leader could cause an election. */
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
     * The total of a class histogram, without the objects of the log and the fillers that a collector leaves in the
     * place of dead ones.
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
