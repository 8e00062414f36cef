package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Measures everything that the benchmark page and the README show, and writes it as a {@link Report}. */
@Command(
        name = "report",
        description = "The tables of the benchmark page and the README, against zookeeper, redis, rabbitmq and etcd.")
final class ReportCommand extends ComparisonCommand {

    private static final String WORKERS = "workers";
    private static final String FAILOVER = "failover";
    private static final String IDLE = "idle";
    private static final List<String> OWN_PARTS = List.of(WORKERS, FAILOVER, IDLE);
    private static final List<String> ALL_PARTS = Stream.concat(
                    Stream.of(ClientPart.values()).map(ClientPart::toString), OWN_PARTS.stream())
            .toList();

    @Spec
    CommandSpec spec = CommandSpec.create();

    @Mixin
    PeerOptions peers = new PeerOptions("zookeeper", "redis", "rabbitmq", "etcd");

    @Option(
            names = "--parts",
            split = ",",
            paramLabel = "PART",
            description = "The parts of the command client, and workers, failover and idle. Default: all.")
    List<String> parts = ALL_PARTS;

    @Option(
            names = "--instances",
            split = ",",
            paramLabel = "N",
            description = "The numbers of client instances that the threads are spread over. Default: ${DEFAULT-VALUE}")
    List<Integer> instances = List.of(16, 1);

    ReportCommand() {
        rounds.measure = Duration.ofSeconds(5);
        rounds.burnIn = Duration.ofMinutes(10);
        rounds.rounds = 5;
        rounds.clusters = 2;
        rounds.backgroundMaxPercent = 5;
    }

    @Override
    List<Comparison> comparisons() {
        Bench.require(
                !parts.isEmpty() && ALL_PARTS.containsAll(parts), "--parts must be of " + String.join(", ", ALL_PARTS));
        var selected = peers.selected(true);
        var clientParts = parts.stream()
                .filter(name -> !OWN_PARTS.contains(name))
                .map(ClientPart::named)
                .toList();
        var comparisons = new ArrayList<Comparison>();
        if (!clientParts.isEmpty()) {
            comparisons.addAll(ClientPart.comparisons(
                    clientParts,
                    instances,
                    rounds,
                    ClientPart::reportedThreads,
                    part -> part.systems(nodes.holdfast(), selected)));
        }
        if (parts.contains(WORKERS)) {
            comparisons.addAll(WorkerLoad.comparisons(nodes.holdfast(), selected, rounds, OptionalInt.empty()));
        }
        return comparisons;
    }

    @Override
    void checkPrerequisites(List<Comparison> comparisons) {
        var missing = missing(Stream.concat(systemsOf(comparisons).stream(), idleSystems().stream())
                .toList());
        Bench.require(
                missing.isEmpty(),
                "the report needs every system that --peers does not exclude: " + String.join("; ", missing.values()));
    }

    List<Contender> idleSystems() {
        var selected = peers.selected(true);
        return Stream.<Contender>of(nodes.holdfast(), new ZooKeeper(), new Etcd())
                .filter(system -> system instanceof HoldfastServer || selected.contains(system.name()))
                .filter(_ -> parts.contains(IDLE))
                .toList();
    }

    @Override
    void prepare() throws IOException, InterruptedException {
        super.prepare();
        if (parts.contains(WORKERS)) {
            Programs.install();
        }
    }

    @Override
    void measureRest(Campaign campaign) throws IOException, InterruptedException {
        if (parts.contains(IDLE)) {
            campaign.measureIdle(idleSystems());
        }
        if (parts.contains(FAILOVER)) {
            var failover = new Failover(nodes, rounds.measure, rounds.measure);
            results.outages.addAll(failover.run(rounds.clientsOr(Failover.CLIENTS), rounds.rounds));
        }
    }

    @Override
    List<Path> writeBeside(Path resultFile, MachineDescription machine) throws IOException {
        return report(machine).write(resultFile);
    }

    Report report(MachineDescription machine) {
        var command = spec.root().commandLine().getParseResult().originalArgs().stream()
                .map(word -> word.contains(" ") ? "'" + word + "'" : word)
                .collect(Collectors.joining(" "));
        return new Report(
                command, rounds, instances.stream().distinct().sorted().toList(), machine, results);
    }
}
