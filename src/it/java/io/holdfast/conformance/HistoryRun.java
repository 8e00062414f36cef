package io.holdfast.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import tools.jackson.databind.JsonNode;

/** Runs one {@link WorkerHistory}, with a queue, proxies and clients of its own, in a shared adapter process. */
final class HistoryRun {

    private static final AtomicInteger RUNS = new AtomicInteger();
    private static final int BATCH = 100;
    private static final int LOST_DELIVERIES = 20;
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(2);
    private static final JsonNode DRAINED =
            JsonPatterns.object(Map.of("ready", 0, "inFlight", 0, "delayed", 0, "unavailable", List.of()));

    private final ConformanceCluster cluster;
    private final AdapterProcess adapter;
    private final WorkerHistory history;
    private final FaultyProxies proxies;
    private final String name = "history%04d".formatted(RUNS.incrementAndGet());
    private final String queue = "queues/" + name;
    private final List<String> ids = new ArrayList<>();
    private final List<JsonNode> stops = new ArrayList<>();
    private final Map<String, Object> violations = new TreeMap<>();

    private HistoryRun(
            ConformanceCluster cluster, AdapterProcess adapter, WorkerHistory history, FaultyProxies proxies) {
        this.cluster = cluster;
        this.adapter = adapter;
        this.history = history;
        this.proxies = proxies;
    }

    static void run(ConformanceCluster cluster, AdapterProcess adapter, WorkerHistory history)
            throws IOException, InterruptedException {
        var verdict = new HistoryVerdict(history);
        boolean isFinal = false;
        while (!isFinal) {
            try (var proxies =
                    new FaultyProxies(Collections.nCopies(2, cluster.urls().getFirst()), null)) {
                var run = new HistoryRun(cluster, adapter, history, proxies);
                isFinal = verdict.add(run.name, run.play(), proxies.longestLatency());
            }
        }
    }

    /** Returns the violations that a stall could also have caused. */
    private Map<String, Object> play() throws IOException, InterruptedException {
        inject("replay", Map.of("match", "/readyz"));
        inject("disconnect", Map.of());
        if (!Integer.valueOf(1).equals(history.settings().get("shards"))) {
            overlapRetries();
        }
        cluster.require("PUT", queue, history.settings());
        history.jobs().stream()
                .map(WorkerHistory.Job::toMessage)
                .gather(Gatherers.windowFixed(BATCH))
                .forEach(batch -> cluster.require("POST", queue + "/messages/batch", Map.of("messages", batch))
                        .required("messages")
                        .forEach(message -> ids.add(message.required("id").asString())));
        startWorker();
        for (var event : history.events()) {
            Thread.sleep(event.delay());
            perform(event);
        }
        limitInFlight(20_000);
        var stats = awaitDrain();
        stopWorker();
        check(stats);
        cluster.require("DELETE", queue, Map.of());
        return violations;
    }

    /** During an event, most workers wait for an acknowledgement, so few of their receives would be retried. */
    private void overlapRetries() {
        for (int lost = 1; lost <= LOST_DELIVERIES; lost++) {
            inject("drop-response", Map.of("match", "/receive", "find", "\"receipt\"", "skip", lost, "times", 1));
        }
        // Without a limit, the copies would slow down a busy node, and so cause ever more retries.
        inject("overlap", Map.of("match", "/receive", "times", 3 * LOST_DELIVERIES));
    }

    private void perform(WorkerHistory.Event event) throws IOException, InterruptedException {
        var length = event.length();
        switch (event.kind()) {
            case LOST_RESPONSES -> disturb("drop-response", Map.of(), length);
            case LATE_RESPONSES -> disturb("hold-response", Map.of(), length);
            case FROZEN_NODE -> disturb("freeze", Map.of(), length);
            case FROZEN_CLUSTER -> disturb("hold-request", Map.of(), length);
            case SLOW_RESPONSES -> disturb("delay-response", Map.of("millis", history.slowResponseMillis()), length);
            case UNANSWERED_EXTENSIONS -> {
                var fault = inject("hold-request", Map.of("body", "\"visibility\""));
                Thread.sleep(length);
                fault.spareLaterRequests();
            }
            case LOWERED_LIMIT -> { // remains during the later events
                limitInFlight(Math.max(2, history.concurrency() / 8));
                Thread.sleep(length);
            }
            case PAUSE -> {
                cluster.require("POST", queue + "/pause", Map.of("receive", true));
                Thread.sleep(length);
                cluster.require("POST", queue + "/resume", Map.of());
            }
            case RESTART -> {
                stopWorker();
                Thread.sleep(length);
                startWorker();
            }
        }
    }

    private void limitInFlight(int messages) {
        var settings = new HashMap<String, Object>(history.settings());
        settings.put("inFlightMax", messages);
        cluster.require("PUT", queue, settings);
    }

    private ProxyFault inject(String kind, Map<String, ?> options) {
        var step = JsonPatterns.object(Map.of("proxy", kind, "match", "queues/"));
        var fault = new ProxyFault(step.setAll(JsonPatterns.object(options)));
        proxies.add(fault);
        return fault;
    }

    private void disturb(String kind, Map<String, ?> options, Duration length) throws InterruptedException {
        var fault = inject(kind, options);
        Thread.sleep(length);
        fault.heal();
    }

    private String worker() {
        return name + "-" + stops.size();
    }

    private void startWorker() throws IOException, InterruptedException {
        var options = Map.of(
                "id", worker(),
                "url", proxies.urls().stream().map(URI::toString).collect(Collectors.joining(",")),
                "timeout", history.requestTimeoutSeconds(),
                "concurrency", history.concurrency(),
                "prefetch", history.prefetch());
        noteError(adapter.attempt("startJobs", name, options));
    }

    private void noteError(JsonNode result) {
        if (result.has("error")) {
            violations.putIfAbsent("error", result);
        }
    }

    /** The worker finishes its running jobs meanwhile, as in a rolling deployment. */
    private void stopWorker() throws IOException {
        stops.add(adapter.start(JsonPatterns.object(Map.of("call", "stopJobs", "name", name, "of", worker()))));
    }

    private JsonNode awaitDrain() throws InterruptedException {
        var deadline = Instant.now().plus(DRAIN_TIMEOUT);
        var changed = Instant.now();
        JsonNode counts = null;
        while (true) {
            var stats = cluster.require("GET", queue + "/stats", Map.of());
            if (JsonPatterns.matches(DRAINED, stats)) {
                return stats;
            }
            if (!stats.required("counts").equals(counts)) {
                counts = stats.required("counts");
                changed = Instant.now();
            } else if (Instant.now().isAfter(changed.plus(HistoryVerdict.STUCK_TIME))) {
                violations.put(HistoryVerdict.STUCK, stats);
                return stats;
            }
            if (Instant.now().isAfter(deadline) || violations.containsKey("error")) {
                violations.put("not drained", stats);
                return stats;
            }
            Thread.sleep(Duration.ofSeconds(2));
        }
    }

    private void check(JsonNode stats) throws IOException, InterruptedException {
        for (var stop : stops) {
            noteError(adapter.take(stop, DRAIN_TIMEOUT));
        }
        var journal =
                JobJournal.of(history, adapter.call("journal", name, Map.of()).required("entries"));
        journal.assertConcurrencyAndOrder();
        var dead = deadLetters();
        if (JsonPatterns.matches(DRAINED, stats)) {
            journal.assertNoneIsLost(dead.keySet());
        }
        violations.putAll(journal.violations(dead));
        // The timeout of a prefetched message is no failure.
        boolean mayTimeOut = !history.isMild() || history.prefetch() > 0;
        var counts = stats.required("counts");
        if (counts.required("failed").asLong() > journal.failures()
                || (counts.required("lapsed").asLong() > 0 && !mayTimeOut)) {
            violations.put("more failures than the handlers' " + journal.failures(), counts);
        }
        if (proxies.concurrentMax() > stops.size() * connectionsMax()) {
            violations.put("connections in use", proxies.concurrentMax());
        }
    }

    /**
     * Allows for polls and probes, for 64 receives and 64 settlements of handlers, and for the overlapping attempts of
     * the batches of extensions, of which two may be partly filled.
     */
    private int connectionsMax() {
        int batches = 2 + (history.concurrency() + history.prefetch()) / BATCH;
        return 16 + Math.min(history.concurrency(), 128) + 15 * batches;
    }

    private Map<Integer, String> deadLetters() {
        var reasons = new HashMap<Integer, String>();
        var cursor = "";
        do {
            var query = cursor.isEmpty() ? "" : "&cursor=" + URLEncoder.encode(cursor, UTF_8);
            var page = cluster.require("GET", queue + "/messages?state=dead" + query, Map.of());
            for (var message : page.required("messages")) {
                reasons.put(
                        ids.indexOf(message.required("id").asString()),
                        message.required("reason").asString());
            }
            cursor = page.path("cursor").stringValueOpt().orElse("");
        } while (!cursor.isEmpty());
        return reasons;
    }
}
