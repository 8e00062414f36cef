package io.holdfast.bench;

import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares Holdfast with its peers, each through its Java client. */
@Command(
        name = "client",
        description = "Locks, caches and queues through the Java clients, against zookeeper, redis and rabbitmq.")
final class ClientCommand extends ComparisonCommand {

    @Mixin
    PeerOptions peers = new PeerOptions("zookeeper", "redis", "rabbitmq");

    @Mixin
    RunningCluster running = new RunningCluster();

    @Option(
            names = "--parts",
            split = ",",
            paramLabel = "PART",
            description = "Any of ${COMPLETION-CANDIDATES}. Default: all.")
    List<ClientPart> parts = List.of(ClientPart.values());

    @Option(
            names = "--instances",
            split = ",",
            paramLabel = "N",
            description = "The numbers of client instances that the threads are spread over. Default: ${DEFAULT-VALUE}")
    List<Integer> instances = List.of(1);

    @Override
    List<Comparison> comparisons() {
        running.check(rounds, nodes);
        var holdfast = running.orElse(nodes.holdfast());
        // peers on this machine may not be comparable with a running cluster
        var selected = peers.selected(!running.isGiven());
        return ClientPart.comparisons(
                parts, instances, rounds, ClientPart::threads, part -> part.systems(holdfast, selected));
    }

    @Override
    void prepare() throws IOException, InterruptedException {
        if (!running.isGiven()) {
            super.prepare();
        }
    }
}
