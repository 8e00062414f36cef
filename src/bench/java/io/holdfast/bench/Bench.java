package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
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

    private final BenchOptions options;
    private final PrintStream out;

    private Bench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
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
                case "workers" -> verdict(new WorkerBench(options, System.out).run());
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
        wanted.stream()
                .flatMap(it -> it.sides().stream())
                .map(Comparison.Side::contender)
                .forEach(system -> system.missing().ifPresent(why -> skipped.put(system.name(), why)));
        skipped.forEach((name, why) -> out.println("skipped " + name + ": " + why));
        var comparisons = wanted.stream()
                .map(it -> it.without(skipped.keySet()))
                .filter(it -> !it.sides().isEmpty())
                .toList();
        if (comparisons.isEmpty()) {
            throw new IllegalArgumentException("nothing left to measure");
        }
        if (skipped.containsKey("holdfast")) {
            throw new IllegalArgumentException("Holdfast cannot be started; --no-holdfast measures the peers alone");
        }
        var file = new ResultFile(Instant.now(), options, MachineDescription.look(options.directory()), skipped);
        introduce(file.machine());
        try (var campaign = new Campaign(
                options, run -> out.println(ResultTable.row(run)), remark -> out.println("  ... " + remark))) {
            closeAtExit(campaign);
            return measure(campaign, comparisons, file);
        }
    }

    private int measure(Campaign campaign, List<Comparison> comparisons, ResultFile file)
            throws IOException, InterruptedException {
        var results = new LinkedHashMap<Comparison, List<Run>>();
        Optional<Overhead> overhead = Optional.empty();
        var coldStarts = new ArrayList<ColdStart>();
        for (var comparison : comparisons) {
            results.put(comparison, compare(campaign, comparison));
            if (comparison.coldStart()) {
                campaign.coldStarts()
                        .forEach((cause, run) -> coldStarts.add(ColdStart.of(cause, run, results.get(comparison))));
                coldStarts.forEach(it -> out.println(it.text()));
            }
            // after the lock workload the JIT is warm, and the cluster has no queues or caches yet
            var holdfast = campaign.running("holdfast");
            if (options.measuresAll() && results.size() == 1 && holdfast.isPresent()) {
                out.println("  ... measuring context switches and the idle cluster");
                overhead = Optional.of(Overhead.of(holdfast.get(), options));
            }
        }
        out.println("Versions: " + campaign.versions());
        out.println("Results: " + file.write(results, campaign.versions(), overhead, coldStarts));
        overhead.ifPresent(it -> out.print("\n" + it.text()));
        if (options.hasParts() && options.measuresHoldfast()) {
            out.print("\n" + ResultTable.overview(results));
        }
        var runs = Stream.concat(
                        results.values().stream().flatMap(List::stream),
                        coldStarts.stream().map(ColdStart::run))
                .toList();
        long invalid = runs.stream().filter(run -> !run.isValid()).count();
        if (invalid > 0) {
            out.println(invalid + " of " + runs.size() + " runs are INVALID: do not use their results.");
        }
        return verdict(invalid == 0 && overhead.map(Overhead::isValid).orElse(true));
    }

    private List<Run> compare(Campaign campaign, Comparison comparison) throws InterruptedException {
        out.println("\n== " + comparison.name());
        comparison.sides().forEach(side -> out.println(side.name() + ": " + side.method()));
        out.println("\n" + ResultTable.head(comparison.unit()));
        var runs = campaign.run(comparison);
        out.println("\n" + ResultTable.summary(comparison.unit(), runs));
        out.println(ResultTable.ratios(runs));
        return runs;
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
