package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Measures how long it takes to search and sort 10,000 queues, on every node and without a warm-up. */
final class SearchBench {

    private static final int QUEUES = 10_000;
    private static final int REQUESTS_PER_NODE = 10;
    private static final int MILLIS_MAX = 500;

    /** The only queue with a second message and a blocked group. */
    private static final String WANTED = name(QUEUES - 1);

    /** Each must return {@link #WANTED} first. */
    private static final List<String> QUERIES = List.of(
            "search=" + WANTED, "sort=-name", "sort=-ready", "sort=-oldestBlockedMillis", "search=tenant&sort=-bytes");

    private static final byte[] QUEUE = HttpResponse.name("queue");

    private final BenchOptions options;
    private final PrintStream out;

    SearchBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Returns whether every response was correct and in time. */
    boolean run() throws IOException, InterruptedException {
        try (var nodes = new Nodes(options.directory(), "holdfast-search", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var endpoints = options.holdfast().start(nodes).endpoints();
            populate(HoldfastRequests.leader(endpoints));
            out.printf(Locale.ROOT, "%,d queues, pages with statistics; at most %d ms%n", QUEUES, MILLIS_MAX);
            boolean isValid = true;
            for (var query : QUERIES) {
                isValid &= measure(endpoints, query);
            }
            return isValid;
        }
    }

    private static String name(int number) {
        return String.format(Locale.ROOT, "tenant-%05d", number);
    }

    private static void populate(Endpoint leader) throws IOException, InterruptedException {
        HoldfastRequests.forEach(leader, 0, QUEUES, (connection, number) -> {
            var path = "/api/v1/queues/" + name(number);
            var send = HttpRequest.post(path + "/messages?group=g", "{}");
            HoldfastRequests.ask(connection, HttpRequest.put(path, "{}"), 200, 201);
            HoldfastRequests.ask(connection, send, 201);
            if (name(number).equals(WANTED)) {
                HoldfastRequests.ask(connection, HttpRequest.post(path + "/receive", "{\"visibility\":\"1h\"}"), 200);
                HoldfastRequests.ask(connection, send, 201);
                HoldfastRequests.ask(connection, send, 201);
            }
        });
    }

    private boolean measure(List<Endpoint> endpoints, String query) throws IOException {
        var request = HttpRequest.get("/api/v1/queues?stats=true&" + query);
        var millis = new double[endpoints.size() * REQUESTS_PER_NODE];
        int count = 0;
        int wrong = 0;
        for (var endpoint : endpoints) {
            try (var connection = HoldfastRequests.connect(endpoint)) {
                for (int i = 0; i < REQUESTS_PER_NODE; i++) {
                    long start = System.nanoTime();
                    var response = HoldfastRequests.ask(connection, request, 200);
                    millis[count++] = (System.nanoTime() - start) / 1e6;
                    wrong += response.text(QUEUE).equals(WANTED) ? 0 : 1;
                }
            }
        }
        Arrays.sort(millis);
        double slowest = millis[count - 1];
        out.printf(
                Locale.ROOT,
                "%-28s median %4.0f ms, slowest %4.0f ms, %d of %d wrong%n",
                query,
                millis[count / 2],
                slowest,
                wrong,
                count);
        return wrong == 0 && slowest < MILLIS_MAX;
    }
}
