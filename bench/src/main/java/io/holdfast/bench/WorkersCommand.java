package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the Python and TypeScript workers with the clients of RabbitMQ. */
@Command(name = "workers", description = "The Python and TypeScript workers drain a queue, against rabbitmq.")
final class WorkersCommand extends ComparisonCommand {

    @Mixin
    PeerOptions peers = new PeerOptions("rabbitmq");

    @Mixin
    RunningCluster running = new RunningCluster();

    @Option(
            names = "--messages",
            paramLabel = "N",
            description = "The length of the queue. Default: as many as last for --measure.")
    @Nullable
    Integer messages;

    WorkersCommand() {
        rounds.warmup = Duration.ZERO;
        rounds.measure = Duration.ofSeconds(5);
    }

    @Override
    List<Comparison> comparisons() {
        running.check(rounds, nodes);
        Bench.require(rounds.warmup.isZero(), "the first fifth of the messages is the warm-up: omit --warmup");
        var length = messages == null ? OptionalInt.empty() : OptionalInt.of(messages);
        length.ifPresent(count -> Bench.requireRange("--messages", count, 1_000, 10_000_000));
        var holdfast = running.orElse(nodes.holdfast().withOneDataGroup());
        return WorkerLoad.comparisons(holdfast, peers.selected(!running.isGiven()), rounds, length);
    }

    @Override
    void prepare() throws IOException, InterruptedException {
        if (!running.isGiven()) {
            super.prepare();
        }
        Programs.install();
    }
}
