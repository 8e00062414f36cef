package io.holdfast.cli.cluster;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;

/** Starts a full comparison of the replicas, and waits for its verdicts. */
public final class VerifyCommand {

    /** A replica that has not begun the check by then lags far behind, or has restarted since. */
    private static final Duration BEGIN_LIMIT = Duration.ofSeconds(30);

    private record Verdict(String group, String node, String result) {}

    private final Invocation invocation;

    public VerifyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(name = "verify", description = "compare the whole state of all replicas, and wait for the verdicts")
    public void verify() throws InterruptedException {
        var cluster = invocation.cluster();
        var start = Target.of("cluster", "verify").request("POST").within(Duration.ofSeconds(90));
        var checks = new HashMap<String, Long>();
        for (var group : cluster.require(start, "no check was started").json().list("groups")) {
            checks.put(group.text("group"), group.number("id"));
        }
        long begun = System.nanoTime();
        List<Verdict> verdicts;
        do {
            Thread.sleep(Duration.ofSeconds(1));
            var status = cluster.require(
                    Target.of("cluster").request("GET"),
                    "the checks are still running, but their verdicts cannot be read");
            verdicts = verdicts(status.json(), checks, System.nanoTime() - begun > BEGIN_LIMIT.toNanos());
        } while (verdicts.stream().anyMatch(verdict -> verdict.result.equals("PENDING")));
        var table = new Table("GROUP", "NODE", "VERDICT");
        verdicts.forEach(verdict -> table.add(verdict.group, verdict.node, verdict.result));
        table.print(invocation.output());
        if (verdicts.isEmpty() || !verdicts.stream().allMatch(verdict -> verdict.result.equals("MATCHING"))) {
            throw CommandFailure.failed(
                    "not every replica matches a majority of its group: see '" + invocation.self() + " doctor'");
        }
        invocation.output().say("All replicas match.");
    }

    private static List<Verdict> verdicts(Document cluster, Map<String, Long> checks, boolean isLate) {
        var alive = cluster.list("nodes").stream()
                .filter(node -> node.text("state").equals("ALIVE"))
                .map(node -> node.text("node"))
                .toList();
        var verdicts = new ArrayList<Verdict>();
        for (var group : cluster.list("groups")) {
            var name = group.text("group");
            for (var replica : group.list("replicas")) {
                var node = replica.text("node");
                var result = resultOf(replica, checks.getOrDefault(name, 0L), isLate || !alive.contains(node));
                verdicts.add(new Verdict(name, node, result));
            }
        }
        return verdicts;
    }

    private static String resultOf(Document replica, long check, boolean isOverdue) {
        if (replica.text("verdict").matches("DIVERGED|CONFLICTING")) {
            return replica.text("verdict");
        }
        if (replica.number("fullCheck.id") >= check) {
            return replica.text("fullCheck.verdict");
        }
        return isOverdue ? "UNVERIFIED" : "PENDING";
    }
}
