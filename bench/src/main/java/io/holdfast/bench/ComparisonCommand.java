package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A command that measures its {@linkplain #comparisons comparisons}, and then prints and writes the results. */
abstract class ComparisonCommand implements Callable<Integer> {

    private static final String UNFINISHED = "The run has not ended, so rounds and clusters are missing.";

    @Mixin
    RoundOptions rounds = new RoundOptions();

    @Mixin
    NodeOptions nodes = new NodeOptions();

    @Option(names = "--out", paramLabel = "FILE", description = "The results as JSON. Default: a new file in --dir.")
    @Nullable
    Path out;

    final Results results = new Results();

    /**
     * Returns what to measure. Comparisons with the same peers should be adjacent, so that a peer starts only once.
     *
     * @throws IllegalArgumentException if the command's own options are invalid
     */
    abstract List<Comparison> comparisons();

    /**
     * Checks what the command needs on this machine.
     *
     * @throws IllegalArgumentException if something is missing
     */
    void checkPrerequisites(List<Comparison> comparisons) {}

    /** Builds and installs what the loads need, before any server is started. */
    void prepare() throws IOException, InterruptedException {
        nodes.buildJar();
    }

    /** Measures what is not a comparison, once for each of {@code --clusters}. */
    void measureRest(Campaign campaign) throws IOException, InterruptedException {}

    /** Writes further files next to the result file, and returns them. */
    List<Path> writeBeside(Path resultFile, MachineDescription machine) throws IOException {
        return List.of();
    }

    /** Checks all options, and returns the comparisons. */
    final List<Comparison> plan() {
        rounds.check();
        nodes.check();
        return comparisons();
    }

    @Override
    public final Integer call() throws IOException, InterruptedException {
        var wanted = plan();
        checkPrerequisites(wanted);
        prepare();
        var skipped = missing(systemsOf(wanted));
        skipped.forEach((name, why) -> System.out.println("skipped " + name + ": " + why));
        var comparisons =
                wanted.stream().map(it -> it.without(skipped.keySet())).toList();

        var file = new ResultFile(Instant.now(), rounds, nodes, MachineDescription.look(nodes.directory), skipped);
        System.out.println(file.machine().text());
        boolean isComplete = false;
        try (var campaign = new Campaign(rounds, nodes, results)) {
            campaign.closeAtExit();
            results.warnings.add(UNFINISHED);
            measure(campaign, comparisons, file);
            results.warnings.remove(UNFINISHED);
            isComplete = true;
        } catch (IOException e) { // the comparisons that have ended may have taken hours, so they are still written
            System.err.println("bench: " + e.getMessage());
            results.warnings.add("The run is incomplete: " + e.getMessage());
        }
        return publish(file) && isComplete ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    static List<Contender> systemsOf(List<Comparison> comparisons) {
        return comparisons.stream()
                .flatMap(comparison -> comparison.sides().stream())
                .map(Comparison.Side::contender)
                .toList();
    }

    /** The systems that are not installed, each with the remedy. */
    static Map<String, String> missing(List<Contender> systems) {
        var missing = new LinkedHashMap<String, String>();
        systems.forEach(system -> system.missing().ifPresent(why -> missing.put(system.name(), why)));
        return missing;
    }

    private void measure(Campaign campaign, List<Comparison> comparisons, ResultFile file)
            throws IOException, InterruptedException {
        campaign.awaitQuietMachine();
        for (int cluster = 1; cluster <= rounds.clusters; cluster++) {
            for (var comparison : comparisons) {
                System.out.println("\n== " + comparison.name()
                        + (rounds.clusters == 1 ? "" : " (cluster " + cluster + " of " + rounds.clusters + ")"));
                System.out.println(ResultTable.head(comparison.unit()));
                campaign.run(comparison);
                System.out.print("\n" + ResultTable.summary(comparison.unit(), results.of(comparison.name())));
                write(file); // so that an interrupted run leaves what it has measured
            }
            campaign.stopAll();
            measureRest(campaign);
        }
    }

    /** Prints and writes the results, and returns whether all are valid. */
    private boolean publish(ResultFile file) throws IOException {
        results.coldStarts.forEach(it -> System.out.println("\n" + it.text()));
        System.out.println("\n" + ResultTable.ratios(results.runs) + "Versions: " + results.versions);
        long invalid = results.allRuns().filter(run -> !run.isValid()).count();
        if (invalid > 0) {
            var warning = invalid + " of " + results.allRuns().count() + " runs are INVALID: do not use their results.";
            System.out.println(warning);
            results.warnings.add(warning);
        }
        write(file).forEach(path -> System.out.println("Results: " + path));
        return invalid == 0;
    }

    private List<Path> write(ResultFile file) throws IOException {
        var files = new ArrayList<>(List.of(file.write(results, out == null ? file.defaultPath() : out)));
        files.addAll(writeBeside(files.getFirst(), file.machine()));
        return files;
    }
}
