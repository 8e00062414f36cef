package io.holdfast.bench;

import static io.holdfast.bench.Bench.require;

import java.util.List;
import picocli.CommandLine.Option;

/** A cluster of Holdfast that is already running, and the options that name it. */
final class RunningCluster implements Contender {

    @Option(names = "--url", split = ",", paramLabel = "URL", description = "Measure this running cluster.")
    List<Endpoint> nodes = List.of();

    @Option(names = "--pids", split = ",", paramLabel = "PID", description = "Its processes, for their CPU time.")
    List<Long> pids = List.of();

    void check(RoundOptions rounds, NodeOptions fresh) {
        boolean describesNodes = fresh.jar != null || !fresh.javaOptions.equals(new NodeOptions().javaOptions);
        require(!isGiven() || !describesNodes, "--jar and --java-options are for a fresh cluster: omit --url");
        require(isGiven() || pids.isEmpty(), "--pids requires --url");
        require(!isGiven() || rounds.clusters == 1, "--clusters starts fresh clusters: omit --url");
    }

    boolean isGiven() {
        return !nodes.isEmpty();
    }

    Contender orElse(HoldfastServer fresh) {
        return isGiven() ? this : fresh;
    }

    @Override
    public String name() {
        return HoldfastServer.NAME;
    }

    @Override
    public Cluster start(Nodes unused) {
        return new Cluster("as running at " + nodes.getFirst().authority(), pids, nodes);
    }
}
