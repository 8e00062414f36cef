package io.holdfast.cli.cluster;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Shows the nodes of a cluster. */
public final class StatusCommand {

    private final Invocation invocation;
    private final Output output;

    public StatusCommand(Invocation invocation) {
        this.invocation = invocation;
        output = invocation.output();
    }

    @Command(name = "status", description = "show the nodes, the failures that the cluster survives, and rebalancing")
    public int status() throws InterruptedException {
        var response = invocation.cluster().get(Target.of("cluster"));
        var cluster = response.json();
        if (!output.printIfJson(response)) {
            printNodes(cluster);
            printTopology(cluster, output);
            printSummary(cluster);
        }
        Diagnosis.printHint(invocation);
        return cluster.text("leader").isEmpty() ? CommandFailure.UNREACHABLE : 0;
    }

    private void printNodes(Document cluster) {
        var optional = optionalColumns(cluster.list("nodes"));
        var headings = new ArrayList<>(List.of("NODE", "STATE", "STANDING", "ROLE", "URL"));
        headings.addAll(optional.keySet());
        headings.add("LEADS");
        var table = new Table().add(headings);
        for (var node : cluster.list("nodes")) {
            boolean hasRole = !node.text("state").equals("FAILED")
                    && !node.text("standing").matches("DATA|EDGE");
            var row = new ArrayList<>(node.texts("node", "state", "standing"));
            row.add(hasRole ? node.text("role") : "-");
            row.add(node.text("client"));
            optional.values().forEach(path -> row.add(node.text(path).isEmpty() ? "-" : node.text(path)));
            row.add(cluster.list("groups").stream()
                    .filter(group -> group.text("leader").equals(node.text("node")))
                    .map(group -> group.text("group"))
                    .collect(Collectors.joining(" ")));
            table.add(row);
        }
        table.print(output);
    }

    /** Returns the headings and paths of the columns that appear only if a node has such a setting. */
    private static Map<String, String> optionalColumns(List<Document> nodes) {
        var columns = new LinkedHashMap<String, String>();
        if (nodes.stream().anyMatch(node -> !node.text("region").isEmpty())) {
            columns.put("REGION", "region");
        }
        if (nodes.stream().anyMatch(node -> !node.text("zone").isEmpty())) {
            columns.put("ZONE", "zone");
        }
        if (nodes.stream().anyMatch(node -> node.text("configuredRole").matches("data|edge"))) {
            columns.put("CONFIGURED", "configuredRole");
        }
        return columns;
    }

    private void printSummary(Document cluster) {
        var states = cluster.list("nodes").stream()
                .filter(node -> !node.text("standing").equals("REMOVED"))
                .map(node -> node.text("state"))
                .toList();
        var leader = cluster.text("leader");
        output.say((leader.isEmpty() ? "There is no leader; " : leader + " leads; ")
                + states.stream().filter("ALIVE"::equals).count() + " of " + states.size() + " nodes are alive.");
    }

    /** Prints the failures that the cluster survives, its preferred regions, and the progress of rebalancing. */
    public static void printTopology(Document cluster, Output output) {
        if (cluster.text("survives.nodes").equals("0")) {
            output.say("Cannot survive the loss of a node: " + cluster.text("survives.reason") + ".");
        } else if (!cluster.text("survives.summary").isEmpty()) {
            output.say("Survives the loss of " + cluster.text("survives.summary") + ".");
        }
        if (cluster.has("leaderRegions.0")) {
            output.say("Preferred leader regions: "
                    + cluster.text("leaderRegions.*").replace(",", ", ") + ".");
        }
        long remaining = cluster.number("rebalancing.remaining");
        if (remaining > 0) {
            long total = cluster.number("rebalancing.groups");
            output.say("Rebalancing: " + (total - remaining) + " of " + total + " groups are in place.");
            for (var move : cluster.list("rebalancing.moves")) {
                var changes = List.of("adding", "removing").stream()
                        .filter(change -> move.has(change + ".0"))
                        .map(change -> " " + change + " " + move.text(change + ".*"));
                output.say("  " + move.text("group") + ":" + changes.collect(Collectors.joining(";")));
            }
        }
    }
}
