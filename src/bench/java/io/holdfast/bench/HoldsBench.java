package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;

/** Measures the cost of a large number of held locks, and of the keepalives of their sessions. */
final class HoldsBench {

    private static final int SESSIONS = 10_000;
    private static final int LOCKS_PER_SESSION = 10;
    private static final Duration TTL = Duration.ofSeconds(60);

    private final BenchOptions options;
    private final PrintStream out;

    HoldsBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Returns whether no session and no lock was lost. */
    boolean run() throws IOException, InterruptedException {
        try (var nodes = new Nodes(options.directory(), "holdfast-holds", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var cluster = options.holdfast().start(nodes);
            return measure(cluster);
        }
    }

    private boolean measure(Cluster cluster) throws IOException, InterruptedException {
        var sessions = new SessionPool(HoldfastRequests.leader(cluster.endpoints()), SESSIONS, TTL);
        long began = System.nanoTime();
        sessions.open(LOCKS_PER_SESSION);
        out.printf(
                Locale.ROOT,
                "%d sessions hold %d locks after %.0f s%n",
                SESSIONS,
                SESSIONS * LOCKS_PER_SESSION,
                (System.nanoTime() - began) / 1e9);
        var cpu = new CpuClock(cluster.pids());
        var before = cpu.read();
        long since = System.nanoTime();
        sessions.keepAlive(options.measure());
        var used = cpu.read().since(before);
        long lost = sessions.lost();
        double seconds = (System.nanoTime() - since) / 1e9;
        out.printf(
                Locale.ROOT,
                "%.0f s: %.0f keepalives/s, %d sessions lost, %.2f cores for all nodes%n",
                seconds,
                sessions.kept() / seconds,
                lost,
                used.servers() / seconds);
        for (var endpoint : cluster.endpoints()) {
            out.printf(
                    Locale.ROOT,
                    "%s: heap after the last collection %.0f MiB, locks held %s%n",
                    endpoint.authority(),
                    heapBytes(endpoint) / (1 << 20),
                    metric(endpoint, "holdfast_lock_held"));
        }
        return lost == 0;
    }

    /** The live heap after the last garbage collection, or the used heap if no collector reports it. */
    static double heapBytes(Endpoint endpoint) throws IOException {
        double alive = metric(endpoint, "jvm_gc_live_data_size_bytes");
        return alive > 0 ? alive : metric(endpoint, "jvm_memory_used_bytes{area=\"heap\"");
    }

    /** The sum of a metric's samples. */
    private static double metric(Endpoint endpoint, String name) throws IOException {
        try (var connection = HoldfastRequests.connect(endpoint)) {
            return connection
                    .exchange(HttpRequest.get("/actuator/prometheus"))
                    .bodyText()
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }
}
