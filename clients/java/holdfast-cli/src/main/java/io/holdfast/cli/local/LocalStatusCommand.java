package io.holdfast.cli.local;

import io.holdfast.cli.cluster.Diagnosis;
import io.holdfast.cli.cluster.StatusCommand;
import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Target;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;

/** Shows the local cluster. If there is none, or an option is given, it acts like the installed program. */
public final class LocalStatusCommand {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Invocation invocation;

    public LocalStatusCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(name = "status", description = "show each node: role, term, commit index, replication lag")
    public int status() throws IOException, InterruptedException {
        var cluster = invocation.options().firstGiven().isEmpty() ? new LocalCluster(invocation) : null;
        if (cluster == null || cluster.nodes().isEmpty()) {
            return new StatusCommand(invocation).status();
        }
        var status = new LocalStatus(cluster, invocation.output());
        status.printNodes(TIMEOUT);
        var leader = status.leader();
        if (leader != null) {
            var topology = cluster.probe(leader).get(Target.of("cluster").encoded(), NodeProbe.TIMEOUT);
            StatusCommand.printTopology(topology, invocation.output());
        }
        boolean isAvailable = status.printSummary();
        // With HOLDFAST_URL, doctor would examine another cluster.
        if (status.hasResponse() && !cluster.variables().isSet("HOLDFAST_URL")) {
            Diagnosis.printHint(invocation);
        }
        return isAvailable ? 0 : CommandFailure.FAILED;
    }
}
