package io.holdfast.bench;

import static io.holdfast.bench.ReportText.count;
import static io.holdfast.bench.ReportText.format;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The figures of the benchmark page and the README, with their method.
 *
 * @param command the arguments of the benchmark, for a shell
 * @param instances the numbers of client instances, in the order of their columns
 */
record Report(
        String command, RoundOptions options, List<Integer> instances, MachineDescription machine, Results results) {

    /** Writes the text and the chart next to the result file and with its name, and returns their files. */
    List<Path> write(Path resultFile) throws IOException {
        var name = resultFile.toString().replaceFirst("\\.json$", "");
        var chart = new RatioChart(results, instances).svg();
        return List.of(
                Files.writeString(Path.of(name + ".md"), markdown()), Files.writeString(Path.of(name + ".svg"), chart));
    }

    String markdown() {
        var tables = new ReportTables(results, instances);
        var warnings = results.warnings.stream().map(it -> "* " + it + "\n").collect(Collectors.joining());
        return section("# Resolve before publishing", warnings)
                + section("# Benchmark results", method(), tables.backgroundLoads())
                + section("## One application and a fleet", tables.rates(), tables.deliveries())
                + section("## What limits the weaker results", tables.singleCycles())
                + section("## Failover", tables.outages())
                + section("## Warm-up", tables.coldStarts())
                + section("## Python and TypeScript workers", tables.workers())
                + section("## Everyday load", tables.everydayLoad())
                + section("## An idle node", tables.idleCosts())
                + section("# README", tables.headlines());
    }

    private String method() {
        var versions = results.versions.entrySet().stream()
                .map(it -> ReportText.product(it.getKey()) + " " + it.getValue())
                .collect(Collectors.joining(", "));
        var background = options.backgroundMaxPercent == BackgroundLimit.NO_LIMIT
                ? "Background load was not limited."
                : format(
                        "Rounds in which background load exceeded %d %% of the machine were repeated (%d in all).",
                        options.backgroundMaxPercent, results.discardedRounds);
        return format(
                """
                Three nodes and all clients shared %s (%s, %s). Their data was on %s, where a sync took %.2f ms.
                The versions are %s.

                    ./holdfast bench %s

                A ratio is Holdfast's figure divided by the peer's in the same round. The tables give the median and the range
                of %s of %d s on each of %s per system. Ratios of rates are adjusted for the background load.
                %s
                """,
                count(machine.cores(), "core"),
                machine.system(),
                machine.java(),
                machine.fileSystem(),
                machine.syncMillis(),
                versions,
                command,
                count(options.rounds, "round"),
                options.measure.toSeconds(),
                count(options.clusters, "fresh cluster"),
                background);
    }

    /** Returns nothing if all blocks are empty. */
    private static String section(String heading, String... blocks) {
        var body = Stream.of(blocks).filter(block -> !block.isEmpty()).collect(Collectors.joining("\n"));
        return body.isEmpty() ? "" : heading + "\n\n" + body + "\n";
    }
}
