package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/**
 * The resource use of an idle or lightly loaded Holdfast cluster. Unknown values are NaN.
 *
 * @param switchesPerCommit the leader's context switches per acquire or release, with a single client
 * @param idleCores the total CPU use of all nodes without sessions, in cores
 * @param keepAliveCores the total CPU use while sessions are kept alive, in cores
 * @param failure the reason why the measurement failed; empty on success
 */
record Overhead(double switchesPerCommit, double idleCores, double keepAliveCores, String failure) {

    private static final int SESSIONS = 1_000;
    /** CPU time has a resolution of 10 ms, so an idle cluster is measured for several times the usual duration. */
    private static final int IDLE_FACTOR = 3;

    private interface Activity {
        void lasting(Duration time) throws IOException, InterruptedException;
    }

    static Overhead of(Cluster cluster, BenchOptions options) throws InterruptedException {
        try {
            var leader = HoldfastRequests.leader(cluster.endpoints());
            var pid = cluster.pidOf(leader);
            double switches = pid.isPresent() ? switches(cluster, pid.get(), options) : Double.NaN;
            double idle = cores(cluster, options, Thread::sleep);
            var sessions = new SessionPool(leader, SESSIONS, Duration.ofSeconds(options.ttlSeconds()));
            sessions.open(0);
            sessions.burnIn(options.burnIn().dividedBy(10));
            double keepAlive = cores(cluster, options, sessions::keepAlive);
            sessions.end();
            return new Overhead(switches, idle, keepAlive, sessions.lost() == 0 ? "" : "sessions were lost");
        } catch (IOException e) {
            return new Overhead(Double.NaN, Double.NaN, Double.NaN, String.valueOf(e.getMessage()));
        }
    }

    private static double switches(Cluster cluster, long leader, BenchOptions options)
            throws IOException, InterruptedException {
        var client = LockCycle.clients(cluster, 1, Duration.ofSeconds(options.ttlSeconds()));
        var before = ContextSwitches.of(leader);
        var outcome = new ClosedLoop(cluster.pids(), Duration.ZERO, options.measure()).run(client);
        if (!outcome.isValid()) {
            throw new IOException("a single client failed: " + outcome.trouble().firstError());
        }
        return ContextSwitches.of(leader).since(before) / (2 * outcome.operations());
    }

    private static double cores(Cluster cluster, BenchOptions options, Activity activity)
            throws IOException, InterruptedException {
        activity.lasting(options.warmup().multipliedBy(IDLE_FACTOR));
        var cpu = new CpuClock(cluster.pids());
        var before = cpu.read();
        long began = System.nanoTime();
        activity.lasting(options.measure().multipliedBy(IDLE_FACTOR));
        return cpu.read().since(before).servers() * 1e9 / (System.nanoTime() - began);
    }

    boolean isValid() {
        return failure.isEmpty();
    }

    String text() {
        var table = """
                | Holdfast | measured |
                |---|---|
                | context switches of the leader per commit, one client | %s |
                | idle, all nodes, %% of a core | %s |
                | the same with %d sessions kept alive | %s |
                """.formatted(
                        ResultTable.known("%.1f", switchesPerCommit),
                        ResultTable.known("%.1f", idleCores * 100),
                        SESSIONS,
                        ResultTable.known("%.1f", keepAliveCores * 100));
        return isValid() ? table : table + "INVALID: " + failure + "\n";
    }

    Map<String, Object> json() {
        return Map.of(
                "switchesPerCommit",
                switchesPerCommit,
                "idleCores",
                idleCores,
                "keepAliveCores",
                keepAliveCores,
                "complaint",
                failure);
    }
}
