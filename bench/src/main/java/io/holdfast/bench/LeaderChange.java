package io.holdfast.bench;

import java.io.IOException;

/** Replaces the coordination leader by pausing its process, so that every node keeps its compiled code. */
final class LeaderChange {

    private static final int ELECTION_SECONDS = 30;

    private LeaderChange() {}

    static void force(Cluster cluster, Nodes nodes) throws IOException, InterruptedException {
        var leader = HoldfastServer.leader(cluster.endpoints());
        long pid = cluster.pids().get(cluster.endpoints().indexOf(leader));
        signal("-STOP", pid);
        try {
            nodes.awaitSuccess("a new leader", ELECTION_SECONDS, () -> {
                if (HoldfastServer.leader(Endpoint.withLast(leader, cluster.endpoints()))
                        .equals(leader)) {
                    throw new IOException("the leader has not changed");
                }
            });
        } finally {
            signal("-CONT", pid);
        }
    }

    private static void signal(String signal, long pid) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", signal, Long.toString(pid)).start().waitFor() != 0) {
            throw new IOException("kill " + signal + " " + pid + " failed");
        }
    }
}
