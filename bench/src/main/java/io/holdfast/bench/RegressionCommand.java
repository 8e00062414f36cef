package io.holdfast.bench;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares two builds of the server, both through the Java client of this checkout. */
@Command(name = "regression", description = "Locks, a cache and a queue, against another build of the server.")
final class RegressionCommand extends ComparisonCommand {

    private static final int THREADS = 16;

    @Option(names = "--baseline", required = true, paramLabel = "FILE", description = "The jar to compare with.")
    Path baseline = Path.of("");

    @Option(
            names = "--parts",
            split = ",",
            paramLabel = "PART",
            description = "Any of ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}")
    List<ClientPart> parts = List.of(ClientPart.LOCKS, ClientPart.MIX, ClientPart.MESSAGES);

    RegressionCommand() {
        rounds.rounds = 5;
    }

    @Override
    List<Comparison> comparisons() {
        var holdfast = nodes.holdfast().withOneDataGroup();
        var other = new HoldfastServer("baseline", baseline, holdfast.javaOptions());
        var builds = List.of(DrivenSystem.holdfast(holdfast), DrivenSystem.holdfast(other));
        return ClientPart.comparisons(parts, List.of(1), rounds, _ -> List.of(THREADS), _ -> builds).stream()
                .map(Comparison::withoutColdStart)
                .toList();
    }

    @Override
    void checkPrerequisites(List<Comparison> comparisons) {
        Bench.require(
                Files.isRegularFile(baseline), "--baseline must be the jar of a server, but there is no " + baseline);
    }
}
