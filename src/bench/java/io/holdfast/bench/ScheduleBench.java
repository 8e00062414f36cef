package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** Measures how late one schedule and 10,000 simultaneous ones are enqueued, and what idle ones write to the log. */
final class ScheduleBench {

    private static final int SCHEDULES = 10_000;
    private static final int SINGLE_SAMPLES = 20;
    private static final long PERIOD_MILLIS = 20_000;
    private static final long IDLE_MILLIS = 10_000;
    private static final long POLL_MILLIS = 10;

    private final BenchOptions options;
    private final PrintStream out;
    private final String queue = "/api/v1/queues/bench-schedules-" + UUID.randomUUID();

    ScheduleBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Returns whether all messages were enqueued without an election. */
    boolean run() throws IOException, InterruptedException {
        var urls = options.holdfast().options().urls();
        if (!urls.isEmpty()) {
            return measure(Endpoint.of(urls.getFirst()));
        }
        try (var nodes = new Nodes(options.directory(), "holdfast-schedules", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            return measure(options.holdfast().startNodes(nodes, List.of()).getFirst());
        }
    }

    private boolean measure(Endpoint node) throws IOException, InterruptedException {
        ask(node, HttpRequest.put(queue, "{}"));
        try {
            single(node);
            long withoutSchedules = idleEntries(node);
            int count = Math.min(options.messages(), SCHEDULES);
            var definition = definition(PERIOD_MILLIS);
            HoldfastRequests.forEach(
                    node,
                    0,
                    count,
                    (connection, number) -> HoldfastRequests.ask(
                            connection, HttpRequest.put(queue + "/schedules/s" + number, definition), 200, 201));
            boolean valid = true;
            for (int round = 0; round < options.rounds(); round++) {
                valid &= burst(node, count);
            }
            out.println("log entries in 10 idle seconds: " + idleEntries(node) + " with " + count + " schedules, "
                    + withoutSchedules + " without");
            return valid;
        } finally {
            ask(node, HttpRequest.delete(queue));
        }
    }

    private static String definition(long periodMillis) {
        return "{\"cron\":\"*/" + periodMillis / 1_000
                + " * * * * *\",\"zone\":\"Europe/Berlin\",\"overlap\":\"allow\",\"message\":{\"text\":\"tick\"}}";
    }

    /** Measures until a waiting consumer has the message. */
    private void single(Endpoint node) throws IOException {
        var receive = HttpRequest.post(queue + "/receive", "{\"wait\":\"10s\",\"visibility\":\"1h\"}");
        var lateness = new long[SINGLE_SAMPLES];
        ask(node, HttpRequest.put(queue + "/schedules/single", definition(1_000)));
        // The first two messages load classes.
        ask(node, receive);
        ask(node, receive);
        for (int i = 0; i < lateness.length; i++) {
            var due = Instant.parse(ask(node, receive).text(HttpResponse.name("scheduled-at")));
            lateness[i] = System.currentTimeMillis() - due.toEpochMilli();
        }
        ask(node, HttpRequest.delete(queue + "/schedules/single"));
        Arrays.sort(lateness);
        out.println("one schedule: received " + lateness[SINGLE_SAMPLES / 2] + " ms late (median), at most "
                + lateness[SINGLE_SAMPLES - 1] + " ms");
    }

    private boolean burst(Endpoint node, int count) throws IOException, InterruptedException {
        long due = Math.ceilDiv(System.currentTimeMillis() + 2_000, PERIOD_MILLIS) * PERIOD_MILLIS;
        sleepUntil(due - 1_000);
        long before = ready(node);
        long terms = sumOverGroups(node, "term");
        sleepUntil(due);
        long enqueued = 0;
        while (enqueued < count && System.currentTimeMillis() < due + PERIOD_MILLIS / 2) {
            Thread.sleep(POLL_MILLIS);
            enqueued = ready(node) - before;
        }
        long millis = System.currentTimeMillis() - due;
        long elections = sumOverGroups(node, "term") - terms;
        out.println(enqueued + " of " + count + " schedules enqueued in " + millis + " ms, elections: " + elections);
        return enqueued == count && elections == 0;
    }

    private static long idleEntries(Endpoint node) throws IOException, InterruptedException {
        Thread.sleep(1_000);
        long before = sumOverGroups(node, "commitIndex");
        Thread.sleep(IDLE_MILLIS);
        return sumOverGroups(node, "commitIndex") - before;
    }

    private long ready(Endpoint node) throws IOException {
        return Long.parseLong(ask(node, HttpRequest.get(queue + "/stats")).text(HttpResponse.name("ready")));
    }

    private static long sumOverGroups(Endpoint node, String field) throws IOException {
        return Pattern.compile('"' + field + "\":(\\d+)")
                .matcher(ask(node, HttpRequest.get("/actuator/raft")).bodyText())
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .reduce(Long::sum)
                .orElseThrow();
    }

    private static HttpResponse ask(Endpoint node, HttpRequest request) throws IOException {
        try (var connection = HoldfastRequests.connect(node)) {
            return HoldfastRequests.ask(connection, request, 200, 201);
        }
    }

    private static void sleepUntil(long epochMillis) throws InterruptedException {
        Thread.sleep(Math.max(0, epochMillis - System.currentTimeMillis()));
    }
}
