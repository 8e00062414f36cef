package io.holdfast.cli.cluster;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import io.holdfast.client.ApiRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes nodes, shows the load, and sets the preferred regions. */
public final class ClusterCommands {

    private static final String RATE = "REQUESTS/S=requestsPerSecond";

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;
    private final Target placement = Target.of("cluster", "placement");

    public ClusterCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(name = "node remove", description = "move the data off a node and remove it")
    public void removeNode(
            @Parameters(paramLabel = "NODE") String node,
            @Option(names = "--force", description = "even if fewer than three voters remain") boolean force,
            @Option(names = "--yes", description = "do not ask for confirmation") boolean yes)
            throws IOException, InterruptedException {
        var target = Target.of("cluster", "nodes", node).with("force", force ? "true" : null);
        invocation.confirm("remove the node " + node + " from the cluster", yes);
        if (!output.printIfJson(cluster.require(target.request("DELETE"), node + " was not removed"))) {
            output.say("Removing " + node + ". Stop its process when " + invocation.self()
                    + " status shows it as REMOVED.");
        }
    }

    @Command(name = "load", description = "show the load of each Raft group, and the busiest keys, queues and locks")
    public void load() throws InterruptedException {
        var response = cluster.get(Target.of("cluster", "load"));
        if (output.printIfJson(response)) {
            return;
        }
        var load = response.json();
        output.say("Averages over the last " + Formats.duration(load.number("windowMillis")) + ":");
        var groups = new Table(
                "GROUP=group",
                "LEADER=leader",
                "WRITES/S=writesPerSecond",
                "READS/S=readsPerSecond",
                "BYTES/S:size=bytesPerSecond",
                "WAIT:millis=waitMillis",
                "SATURATED:limit=saturatedMillis");
        load.list("groups").forEach(groups::add);
        groups.print(output);
        Table.printSection(output, "Most read keys", load.list("readKeys"), RATE, "CACHE=cache", "KEY=key");
        Table.printSection(output, "Most written keys", load.list("writtenKeys"), RATE, "CACHE=cache", "KEY=key");
        Table.printSection(output, "Busiest queues", load.list("queues"), RATE, "QUEUE=queue");
        Table.printSection(output, "Busiest locks", load.list("locks"), RATE, "LOCK=lock");
        if (load.has("missing.0")) {
            output.note("holdfast: the report lacks the requests of nodes that did not respond: "
                    + load.text("missing.*.node"));
        }
    }

    @Command(name = "regions list", description = "list the regions, and which of them are preferred for leaders")
    public void listRegions() throws InterruptedException {
        printRegions(placement.request("GET"));
    }

    @Command(name = "regions prefer", description = "place the leaders in these regions, in order of preference")
    public void preferRegions(@Parameters(paramLabel = "REGION", arity = "1..*") List<String> regions)
            throws InterruptedException {
        printRegions(placement.request("PUT", Map.of("leaderRegions", regions)));
    }

    @Command(name = "regions clear", description = "allow leaders in any region")
    public void clearRegions() throws InterruptedException {
        preferRegions(List.of());
    }

    private void printRegions(ApiRequest request) throws InterruptedException {
        var response = cluster.require(request, "");
        if (!output.printIfJson(response)) {
            var json = response.json();
            output.say("Regions: " + listed(json, "regions", "none; set holdfast.node.region on the nodes") + ".");
            output.say("Preferred leader regions: " + listed(json, "leaderRegions", "none") + ".");
        }
    }

    private static String listed(Document json, String list, String ifEmpty) {
        return json.has(list + ".0") ? json.text(list + ".*").replace(",", ", ") : ifEmpty;
    }
}
