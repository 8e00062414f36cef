package io.holdfast.cli.local;

import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Output;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints what each local node reports about itself, and whether the cluster is available. */
final class LocalStatus {

    private static final String ROW = "%-5s  %-10s  %5s  %8s  %5s  %8s  %-22s  %s";

    private final LocalCluster cluster;
    private final Output output;
    private int responding;
    private boolean isKeyRefused;
    private @Nullable LocalNode leader;

    LocalStatus(LocalCluster cluster, Output output) {
        this.cluster = cluster;
        this.output = output;
    }

    /** @param timeout how long to wait for each node; one that has just started is slow */
    void printNodes(Duration timeout) throws IOException, InterruptedException {
        printRow("NODE", "ROLE", "TERM", "COMMIT", "LAG", "PID", "URL", "LEADS");
        for (var node : cluster.nodes()) {
            var process = node.process();
            if (process.isPresent()) {
                printNode(node, process.get().pid(), cluster.probe(node).get("/actuator/raft", timeout));
            } else {
                printRow(node.name(), node.exitStatus(), "-", "-", "-", "-", node.url() + node.exitReason(), "");
            }
        }
    }

    /** Shows the role, term and commit index of the coordination group, and the largest lag of all groups. */
    private void printNode(LocalNode node, long pid, Document raft) {
        var groups = raft.list("groups");
        var coordination = groups.stream()
                .filter(group -> group.text("group").equals("coordination"))
                .findFirst()
                .orElse(raft);
        var role = coordination.text("role").toLowerCase(Locale.ROOT);
        if (raft.text("code").matches("unauthenticated|forbidden")) {
            isKeyRefused = true;
            role = "needs key";
        }
        if (!role.isEmpty()) {
            responding++;
        }
        if (role.equals("leader")) {
            leader = node;
        }
        printRow(
                node.name(),
                role.isEmpty() ? "no answer" : role,
                orDash(coordination.text("term")),
                orDash(coordination.text("commitIndex")),
                largestLag(groups),
                pid,
                node.url(),
                orDash(groups.stream()
                        .filter(group -> group.text("role").equals("LEADER"))
                        .map(group -> group.text("group"))
                        .collect(Collectors.joining(" "))));
    }

    private static String largestLag(List<Document> groups) {
        return groups.stream()
                .filter(group -> group.has("lag"))
                .map(group -> group.number("lag"))
                .max(Long::compare)
                .map(String::valueOf)
                .orElse("-");
    }

    private static String orDash(String text) {
        return text.isEmpty() ? "-" : text;
    }

    private void printRow(Object... cells) {
        output.say(ROW.formatted(cells).stripTrailing());
    }

    @Nullable
    LocalNode leader() {
        return leader;
    }

    boolean hasResponse() {
        return responding > 0;
    }

    /** Returns whether the cluster is available. */
    boolean printSummary() {
        int nodes = cluster.nodes().size();
        int majority = nodes / 2 + 1;
        int spare = responding - majority;
        var up = responding + " of " + nodes + " nodes up";
        if (spare < 0) {
            output.say(up + ": no majority, so the cluster answers 503 until " + majority + " are.");
        } else if (isKeyRefused) {
            output.say(up + ", and they refuse the key: give one in HOLDFAST_KEY."
                    + " A restored cluster has the keys of its backup.");
        } else if (leader == null) {
            output.say(up + ", without a leader yet: an election takes a second or two.");
        } else if (nodes == 1) {
            output.say(leader.name() + " is alone and is the leader.");
        } else if (spare == 0) {
            output.say(leader.name() + " leads; " + up + ": after one more failure the cluster has no majority.");
        } else {
            output.say(leader.name() + " leads; " + up + ": the cluster tolerates " + spare + " more failure"
                    + (spare == 1 ? "." : "s."));
        }
        return spare >= 0 && !isKeyRefused && leader != null;
    }
}
