package io.holdfast.bench;

import io.holdfast.client.Holdfast;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Times each {@link Feature} through each {@link ClientInterface}, and prints the table. */
@Command(
        name = "features",
        description = "Each feature through each interface on one node, against redis and rabbitmq.")
final class FeaturesCommand implements Callable<Integer> {

    private record Column(ClientInterface client, FeatureDriver holdfast, Optional<FeatureDriver> peer) {}

    @Mixin
    NodeOptions nodes = new NodeOptions();

    @Mixin
    PeerOptions peers = new PeerOptions("redis", "rabbitmq");

    @Option(names = "--rows", split = ",", paramLabel = "NAME", description = "Some of: ${COMPLETION-CANDIDATES}")
    List<Feature> features = List.of(Feature.values());

    @Option(names = "--interfaces", split = ",", paramLabel = "NAME", description = "Some of: ${COMPLETION-CANDIDATES}")
    List<ClientInterface> interfaces = List.of(ClientInterface.values());

    @Option(
            names = "--burn-in",
            paramLabel = "TIME",
            description = "How long the rows run through Java at first. Default: ${DEFAULT-VALUE}")
    Duration burnIn = Duration.ofMinutes(3);

    @Option(
            names = "--measure",
            paramLabel = "TIME",
            description = "The length of a round, and half that of the warm-up. Default: ${DEFAULT-VALUE}")
    Duration measure = Duration.ofMillis(100);

    @Option(names = "--rounds", paramLabel = "N", description = "The rounds of each cell. Default: ${DEFAULT-VALUE}")
    int rounds = 3;

    private boolean hasFailed;

    /** Checks the options, and returns the systems that the rows need. */
    List<Contender> systems() {
        nodes.check();
        Bench.requireRange("--rounds", rounds, 1, 100);
        var selected = peers.selected(true);
        var needed = Stream.of(new Redis(), new RabbitMq())
                .filter(peer -> selected.contains(peer.name()))
                .filter(peer -> features.stream().anyMatch(it -> peer.name().equals(it.peer)));
        return Stream.<Contender>concat(Stream.of(nodes.holdfast()), needed).toList();
    }

    @Override
    public Integer call() throws Exception {
        var systems = systems();
        nodes.buildJar();
        Programs.install();
        try (var cleanup = new Cleanup()) {
            var machine = MachineDescription.look(nodes.directory);
            var servers = new FeatureServers(systems, nodes, cleanup);
            System.out.println(machine.text() + ". " + servers.versions() + ".\n");
            createInputs(servers, cleanup);
            burnIn(new JavaFeatures(servers.node(HoldfastServer.NAME)));
            var columns = new ArrayList<Column>();
            for (var client : interfaces) {
                columns.add(new Column(client, client.holdfast(servers, cleanup), client.peer(servers, cleanup)));
            }
            printTable(columns, servers);
        }
        return hasFailed ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private void createInputs(FeatureServers servers, Cleanup cleanup) throws IOException, InterruptedException {
        var holdfast =
                cleanup.add(Holdfast.connect(servers.node(HoldfastServer.NAME).url()));
        for (var feature : features) {
            for (int size : feature.sizes) {
                FeatureInput.create(feature, size, holdfast);
                if (feature == Feature.TOPIC && servers.has(feature.peer)) {
                    FeatureInput.subscribe(size, servers.node("rabbitmq"));
                }
            }
        }
    }

    /** Lets the node compile its code. */
    private void burnIn(FeatureDriver driver) throws Exception {
        for (var feature : features) {
            for (int size : feature.sizes) {
                try (var cleanup = new Cleanup()) {
                    var share = burnIn.dividedBy((long) features.size() * feature.sizes.size());
                    driver.prepare(feature, size, cleanup).orElseThrow().millis(share);
                }
            }
        }
    }

    private void printTable(List<Column> columns, FeatureServers servers) {
        System.out.print(FeatureTable.head(interfaces));
        for (var feature : features) {
            for (int size : feature.sizes) {
                var cells = columns.stream().map(column -> cell(feature, size, column, servers));
                System.out.print(FeatureTable.row(feature, size, cells.toList()));
            }
        }
    }

    private String cell(Feature feature, int size, Column column, FeatureServers servers) {
        try (var cleanup = new Cleanup()) {
            var trial = column.holdfast.prepare(feature, size, cleanup).orElse(null);
            if (trial == null) {
                return "";
            }
            if (feature == Feature.COPIED_WRITE) {
                trial = new CopyHolders(trial, size, column.client, servers, cleanup);
            }
            boolean hasPeer = column.peer.isPresent() && servers.has(feature.peer);
            return compare(trial, hasPeer ? column.peer.get().prepare(feature, size, cleanup) : Optional.empty());
        } catch (Exception e) { // the other cells are still of use
            System.err.println("bench: " + feature.resource(size) + " through " + column.client + " failed: " + e);
            hasFailed = true;
            return "failed";
        }
    }

    private String compare(Trial holdfast, Optional<Trial> peer) throws Exception {
        var millis = new ArrayList<Double>();
        var peerMillis = new ArrayList<Double>();
        holdfast.millis(measure.multipliedBy(2));
        if (peer.isPresent()) {
            peer.get().millis(measure.multipliedBy(2));
        }
        for (int round = 0; round < rounds; round++) {
            millis.add(holdfast.millis(measure));
            if (peer.isPresent()) {
                peerMillis.add(peer.get().millis(measure));
            }
        }
        return FeatureTable.cell(millis, peerMillis);
    }
}
