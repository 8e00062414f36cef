package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The main class of the benchmark: decides what can be measured, measures it, then prints and writes the results. */
final class Bench {

    private static final int VALID = 0;
    private static final int INVALID = 1;
    private static final int USAGE_ERROR = 2;
    private static final int INTERRUPTED = 130;

    private static final String UNFINISHED = "The run has not ended, so rounds and clusters are missing.";
    private static final Duration PAUSE_AFTER_DISCARD = Duration.ofSeconds(5);

    private final BenchOptions options;
    private final PrintStream out;
    private final BackgroundLimit backgroundLimit;
    private final Results results = new Results();
    private Optional<Overhead> overhead = Optional.empty();

    private Bench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
        backgroundLimit = new BackgroundLimit(options.backgroundMaxPercent(), PAUSE_AFTER_DISCARD, this::remark);
    }

    static void main(String[] arguments) throws IOException {
        if (List.of(arguments).contains("--help")) {
            System.out.print(BenchUsage.TEXT);
            return;
        }
        int status;
        try {
            var options = BenchOptions.parse(arguments);
            status = switch (options.workload()) {
                case "backlog" -> verdict(new BacklogBench(options, System.out).run());
                case "growth", "waiters" -> verdict(new GrowthBench(options, System.out).run());
                case "search" -> verdict(new SearchBench(options, System.out).run());
                case "diagnosis" -> verdict(new DiagnosisBench(options, System.out).run());
                case "holds" -> verdict(new HoldsBench(options, System.out).run());
                case "cache" -> verdict(new CacheBench(options, System.out).run());
                case "backup" -> verdict(new BackupBench(options, System.out).run());
                case "schedules" -> verdict(new ScheduleBench(options, System.out).run());
                case "failover" -> {
                    new FailoverBench(options, System.out).run();
                    yield VALID;
                }
                default -> new Bench(options, System.out).run();
            };
        } catch (IllegalArgumentException e) {
            System.err.println("bench: " + e.getMessage() + " (see --help)");
            status = USAGE_ERROR;
        } catch (InterruptedException e) {
            System.err.println("bench: interrupted");
            status = INTERRUPTED;
        }
        System.exit(status);
    }

    private static int verdict(boolean valid) {
        return valid ? VALID : INVALID;
    }

    private int run() throws IOException, InterruptedException {
        var skipped = new LinkedHashMap<String, String>();
        var wanted = Comparison.of(options);
        var sides = wanted.stream().flatMap(it -> it.sides().stream());
        Stream.concat(sides.map(Comparison.Side::contender), IdleCost.systems(options).stream())
                .forEach(system -> system.missing().ifPresent(why -> skipped.put(system.name(), why)));
        if (options.writesReport() && !skipped.isEmpty()) {
            throw new IllegalArgumentException("the report needs every system that --peers does not exclude: "
                    + String.join("; ", skipped.values()));
        }
        skipped.forEach((name, why) -> out.println("skipped " + name + ": " + why));
        var comparisons = wanted.stream()
                .map(it -> it.without(skipped.keySet()))
                .filter(it -> !it.sides().isEmpty())
                .toList();
        if (comparisons.isEmpty() && !options.writesReport()) {
            throw new IllegalArgumentException("nothing left to measure");
        }
        if (skipped.containsKey("holdfast")) {
            throw new IllegalArgumentException("Holdfast cannot be started; --no-holdfast measures the peers alone");
        }
        var file = new ResultFile(Instant.now(), options, MachineDescription.look(options.directory()), skipped);
        introduce(file.machine());
        boolean isComplete = false;
        try (var campaign = new Campaign(
                options, backgroundLimit, results, run -> out.println(ResultTable.row(run)), this::remark)) {
            closeAtExit(campaign);
            results.warnings.add(UNFINISHED);
            measure(campaign, comparisons, file);
            results.warnings.remove(UNFINISHED);
            isComplete = true;
        } catch (IOException e) { // the comparisons that have ended may have taken hours, so they are still written
            System.err.println("bench: " + e.getMessage());
            results.warnings.add("The run is incomplete: " + e.getMessage());
        }
        return verdict(publish(file) && isComplete);
    }

    private void measure(Campaign campaign, List<Comparison> comparisons, ResultFile file)
            throws IOException, InterruptedException {
        if (options.includes(ReportPart.WORKERS)) {
            WorkerLoad.installTools();
        }
        backgroundLimit.awaitQuietMachine();
        for (int cluster = 1; cluster <= options.clusters(); cluster++) {
            for (var comparison : comparisons) {
                compare(campaign, comparison, cluster);
                write(file); // so that an interrupted run leaves what it has measured
                // after the lock workload the JIT is warm, and the cluster has no queues or caches yet
                var holdfast = campaign.running("holdfast");
                if (options.measuresAll() && results.runs.size() == 1 && holdfast.isPresent()) {
                    remark("measuring context switches and the idle cluster");
                    overhead = Optional.of(Overhead.of(holdfast.get(), options));
                }
            }
            campaign.stopAll();
            if (options.includes(ReportPart.IDLE)) {
                campaign.measureIdle(IdleCost.systems(options));
            }
            if (options.includes(ReportPart.FAILOVER)) {
                results.outages.addAll(new FailoverBench(options.forFailover(), out).run());
            }
        }
    }

    /** Prints the summary of this cluster and the earlier ones. */
    private void compare(Campaign campaign, Comparison comparison, int cluster)
            throws IOException, InterruptedException {
        out.println("\n== " + comparison.name()
                + (options.clusters() == 1 ? "" : " (cluster " + cluster + " of " + options.clusters() + ")"));
        comparison.sides().forEach(side -> out.println(side.name() + ": " + side.method()));
        out.println("\n" + ResultTable.head(comparison.unit()));
        campaign.run(comparison);
        var runs = results.runs.get(comparison);
        out.println("\n" + ResultTable.summary(comparison.unit(), runs));
        out.println(ResultTable.ratios(runs));
        if (comparison.coldStart() && cluster == 1) {
            results.coldStarts.forEach(it -> out.println(it.text()));
        }
    }

    /** Prints and writes the results, and returns whether all are valid. */
    private boolean publish(ResultFile file) throws IOException {
        out.println("Versions: " + results.versions);
        overhead.ifPresent(it -> out.print("\n" + it.text()));
        if (options.hasParts() && options.measuresHoldfast()) {
            out.print("\n" + ResultTable.overview(results.runs));
        }
        long invalid = results.allRuns().filter(run -> !run.isValid()).count();
        if (invalid > 0) {
            var warning = invalid + " of " + results.allRuns().count() + " runs are INVALID: do not use their results.";
            out.println(warning);
            results.warnings.add(warning);
        }
        write(file).forEach(path -> out.println("Results: " + path));
        return invalid == 0 && overhead.map(Overhead::isValid).orElse(true);
    }

    /** Writes the results so far, and returns their files. */
    private List<Path> write(ResultFile file) throws IOException {
        var files = new ArrayList<>(List.of(file.write(results.runs, results.versions, overhead, results.coldStarts)));
        if (options.writesReport()) {
            var report = new Report(options, file.machine(), results, backgroundLimit.discardedRounds());
            files.addAll(report.write(files.getFirst()));
        }
        return files;
    }

    private void remark(String text) {
        out.println("  ... " + text);
    }

    /** Stops all servers at exit, including after Ctrl-C. */
    private static void closeAtExit(Campaign campaign) {
        Thread measuring = Thread.currentThread();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            measuring.interrupt();
            campaign.close();
        }));
    }

    private void introduce(MachineDescription machineDescription) {
        out.println(String.format(
                Locale.ROOT,
                "%d cores, %s, %s; data on %s, a sync takes %.2f ms",
                machineDescription.cores(),
                machineDescription.system(),
                machineDescription.java(),
                machineDescription.fileSystem(),
                machineDescription.syncMillis()));
        if (machineDescription.keepsFilesInMemory()) {
            out.println("WARNING: the data is kept in memory, so syncing costs nothing. Set --dir to a real disk.");
        }
    }
}
