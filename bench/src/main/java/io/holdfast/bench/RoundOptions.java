package io.holdfast.bench;

import static io.holdfast.bench.Bench.require;
import static io.holdfast.bench.Bench.requireRange;

import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The options for the length and the repetitions of a comparison. A command may set other defaults. */
final class RoundOptions {

    @Option(
            names = "--clients",
            split = ",",
            paramLabel = "N",
            description = "The numbers of concurrent threads. The default depends on the load.")
    List<Integer> clients = List.of();

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            description = "The unmeasured time before each run. Default: ${DEFAULT-VALUE}")
    Duration warmup = Duration.ofSeconds(1);

    @Option(names = "--measure", paramLabel = "TIME", description = "The length of a run. Default: ${DEFAULT-VALUE}")
    Duration measure = Duration.ofSeconds(4);

    @Option(
            names = "--burn-in",
            paramLabel = "TIME",
            description =
                    "The longest warm-up before each kind of load, until the rate is level. Default: ${DEFAULT-VALUE}")
    Duration burnIn = Duration.ofMinutes(2);

    @Option(names = "--rounds", paramLabel = "N", description = "How often each system runs. Default: ${DEFAULT-VALUE}")
    int rounds = 3;

    @Option(
            names = "--clusters",
            paramLabel = "N",
            description = "On how many fresh clusters of each system all rounds run. Default: ${DEFAULT-VALUE}")
    int clusters = 1;

    @Option(
            names = "--background-max",
            paramLabel = "PERCENT",
            description = "Repeat a round if other programs use more of the machine. Default: ${DEFAULT-VALUE}")
    int backgroundMaxPercent = BackgroundLimit.NO_LIMIT;

    void check() {
        clients.forEach(count -> requireRange("--clients", count, 1, 10_000));
        require(measure.toSeconds() >= 1, "--measure must be at least 1s");
        requireRange("--rounds", rounds, 1, 100);
        requireRange("--clusters", clusters, 1, 10);
        requireRange("--background-max", backgroundMaxPercent, 1, 100);
    }

    /** The thread counts from the command line, or the given defaults. */
    List<Integer> clientsOr(List<Integer> defaults) {
        return clients.isEmpty() ? defaults : clients.stream().distinct().toList();
    }

    void checkInstances(List<Integer> instances) {
        require(!instances.isEmpty(), "--instances must name at least one number");
        int highest = clientsOr(ClientPart.LOCKS.threads()).stream().reduce(0, Math::max);
        instances.forEach(count -> requireRange("--instances", count, 1, highest));
    }
}
