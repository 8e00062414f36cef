package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a {@link Failover} measurement by itself. */
@Command(name = "failover", description = "The time without locks when the leader is paused or killed.")
final class FailoverCommand implements Callable<Integer> {

    @Mixin
    NodeOptions nodes = new NodeOptions();

    @Option(
            names = "--clients",
            split = ",",
            paramLabel = "N",
            description = "The numbers of client instances. Default: ${DEFAULT-VALUE}")
    List<Integer> clients = Failover.CLIENTS;

    @Option(names = "--warmup", paramLabel = "TIME", description = "The load before a fault. Default: ${DEFAULT-VALUE}")
    Duration warmup = Duration.ofSeconds(8);

    @Option(names = "--measure", paramLabel = "TIME", description = "The load after it. Default: ${DEFAULT-VALUE}")
    Duration measure = Duration.ofSeconds(3);

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "How often each fault occurs. Default: ${DEFAULT-VALUE}")
    int rounds = 5;

    @Override
    public Integer call() throws IOException, InterruptedException {
        nodes.check();
        clients.forEach(count -> Bench.requireRange("--clients", count, 1, 10_000));
        Bench.require(measure.toSeconds() >= 1, "--measure must be at least 1s");
        Bench.requireRange("--rounds", rounds, 1, 100);
        nodes.buildJar();
        new Failover(nodes, warmup, measure).run(clients, rounds);
        return ExitCode.OK;
    }
}
