package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Measures how long the diagnosis of 10,000 queues takes on every node: without findings, and with one for each. */
final class DiagnosisBench {

    private static final int QUEUES = 10_000;
    private static final int FINDINGS_SHOWN = 5;
    private static final int REQUESTS_PER_NODE = 10;
    private static final int MILLIS_MAX = 500;

    /** Long enough that no node reuses its previous examination. */
    private static final long PAUSE_MILLIS = 300;

    private static final byte[] COMPLETE = HttpResponse.pattern("\"missing\":[]");
    private static final byte[] ALL_PAUSED = HttpResponse.pattern("\"queue-paused\":" + (QUEUES - FINDINGS_SHOWN));

    private final BenchOptions options;
    private final PrintStream out;

    DiagnosisBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Returns whether every response was correct and in time. */
    boolean run() throws IOException, InterruptedException {
        try (var nodes = new Nodes(options.directory(), "holdfast-diagnosis", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var endpoints = options.holdfast().start(nodes).endpoints();
            var leader = HoldfastRequests.leader(endpoints);
            HoldfastRequests.forEach(leader, 0, QUEUES, (connection, number) -> {
                HoldfastRequests.ask(connection, HttpRequest.put(path(number), "{}"), 200, 201);
                HoldfastRequests.ask(connection, HttpRequest.post(path(number) + "/messages?group=g", "{}"), 201);
            });
            out.printf(Locale.ROOT, "%,d queues; at most %d ms%n", QUEUES, MILLIS_MAX);
            boolean isValid = measure(endpoints, false);
            HoldfastRequests.forEach(
                    leader,
                    0,
                    QUEUES,
                    (connection, number) ->
                            HoldfastRequests.ask(connection, HttpRequest.post(path(number) + "/pause", "{}"), 200));
            return measure(endpoints, true) && isValid;
        }
    }

    private static String path(int number) {
        return "/api/v1/queues/tenant-" + number;
    }

    private boolean measure(List<Endpoint> endpoints, boolean arePaused) throws IOException, InterruptedException {
        var request = HttpRequest.get("/api/v1/cluster/diagnosis");
        var millis = new double[endpoints.size() * REQUESTS_PER_NODE];
        int count = 0;
        int wrong = 0;
        for (var endpoint : endpoints) {
            try (var connection = HoldfastRequests.connect(endpoint)) {
                for (int i = 0; i < REQUESTS_PER_NODE; i++) {
                    Thread.sleep(PAUSE_MILLIS);
                    long start = System.nanoTime();
                    var response = HoldfastRequests.ask(connection, request, 200);
                    millis[count++] = (System.nanoTime() - start) / 1e6;
                    wrong += response.has(COMPLETE) && response.has(ALL_PAUSED) == arePaused ? 0 : 1;
                }
            }
        }
        Arrays.sort(millis);
        double slowest = millis[count - 1];
        out.printf(
                Locale.ROOT,
                "%-28s median %4.0f ms, slowest %4.0f ms, %d of %d wrong%n",
                arePaused ? "a finding for each queue" : "no finding about a queue",
                millis[count / 2],
                slowest,
                wrong,
                count);
        return wrong == 0 && slowest < MILLIS_MAX;
    }
}
