package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Measures the cache: the cost of a hit, a mix of reads and writes, the latency of writes, and the hit rate. */
final class CacheBench {

    private static final int BURN_IN_CLIENTS = 64;
    private static final String HITS = "local hits";
    private static final String PING = "GET /ping";
    private static final String JSON = "GET /mirror";
    private static final String MIX = "90/10 mix";

    private final BenchOptions options;
    private final PrintStream out;
    private final Zipf zipf = EntryMix.POPULARITY;
    private final List<CacheRow> rows = new ArrayList<>();

    /** A request that clients send to one node, and its expected status. */
    private record Probe(String name, String path, int status) {}

    /** The requests that local hits are compared with: an empty response, and the smallest JSON response of the API. */
    private static final List<Probe> PROBES =
            List.of(new Probe(PING, "/ping", 204), new Probe(JSON, "/api/v1/mirror", 200));

    CacheBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Returns whether every measurement is valid. */
    boolean run() throws IOException, InterruptedException {
        var startedAt = Instant.now();
        var machineDescription = MachineDescription.look(options.directory());
        try (var nodes = new Nodes(options.directory(), "holdfast-cache", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var cluster = options.holdfast().start(nodes);
            out.printf(
                    "holdfast %s: %d entries of %d bytes, Zipf %s; a sync takes %.2f ms%n",
                    cluster.version(),
                    CacheFixture.KEYS,
                    CacheFixture.VALUE_BYTES,
                    EntryMix.EXPONENT,
                    machineDescription.syncMillis());
            var fixture = CacheFixture.filled(cluster);
            burnInMix(fixture);
            out.println(CacheRow.head());
            everyRound((round, clients) -> mix(fixture, round, clients));
            var writes = writes(cluster);
            burnInHits(fixture);
            out.println(CacheRow.head());
            everyRound((round, clients) -> hits(fixture, round, clients));
            return finish(startedAt, machineDescription, cluster, writes);
        }
    }

    private interface Measurement {
        void take(int round, int clients) throws IOException, InterruptedException;
    }

    private void everyRound(Measurement measurement) throws IOException, InterruptedException {
        for (int round = 1; round <= options.rounds(); round++) {
            for (int clients : options.clients()) {
                measurement.take(round, clients);
            }
        }
    }

    private boolean finish(
            Instant startedAt, MachineDescription machineDescription, Cluster cluster, CacheWrites.Outcome writes)
            throws IOException, InterruptedException {
        ratios();
        var halves = hitRatio(cluster);
        var content = new LinkedHashMap<String, Object>();
        content.put("startedAt", startedAt.toString());
        content.put("version", cluster.version());
        content.put("machine", ResultFile.machine(machineDescription));
        content.put("settings", ResultFile.settings(options));
        content.put("runs", rows.stream().map(CacheRow::json).toList());
        content.put("writes", json(writes));
        content.put("zipf", halves.stream().map(CacheBench::json).toList());
        out.println("Results: " + ResultFile.write(startedAt, options, content));
        boolean valid = rows.stream().allMatch(CacheRow::isValid) && writes.isValid();
        if (!valid) {
            out.println("Some measurements are INVALID: do not use their results.");
        }
        return valid;
    }

    private void burnInMix(CacheFixture fixture) throws IOException, InterruptedException {
        BurnIn.run(options.burnIn(), BurnIn.SLICE, time -> {
            var load = new CacheClients(fixture, zipf).mixing(BURN_IN_CLIENTS, EntryMix.WRITE_PERCENT);
            var outcome = new ClosedLoop(fixture.cluster().pids(), Duration.ZERO, time).run(load);
            out.printf(
                    "  ... burning in the mix, %.3f CPU s per 1000, %.0f requests/s%n",
                    outcome.cpuSecondsPer1000(), outcome.perSecond());
            return outcome.perSecond();
        });
    }

    private void burnInHits(CacheFixture fixture) throws IOException, InterruptedException {
        fixture.warm(List.of(0));
        BurnIn.run(options.burnIn(), BurnIn.SLICE, time -> {
            double rate = 0;
            var turns = turns(1);
            for (var ask : turns) {
                var load = load(fixture, ask, BURN_IN_CLIENTS);
                rate += new ClosedLoop(fixture.cluster().pids(), Duration.ZERO, time.dividedBy(turns.size()))
                                .run(load)
                                .perSecond()
                        / turns.size();
            }
            out.printf("  ... burning in hits and their baselines, %.0f requests/s%n", rate);
            return rate;
        });
    }

    /** The order of the requests in a round; every other round reverses it. */
    private static List<Probe> turns(int round) {
        var turns = new ArrayList<Probe>(PROBES);
        turns.add(1, new Probe(HITS, "", 200));
        return round % 2 == 1 ? turns : turns.reversed();
    }

    private List<ClosedLoop.Client> load(CacheFixture fixture, Probe ask, int clients) {
        var source = new CacheClients(fixture, zipf);
        return ask.name().equals(HITS)
                ? source.reading(clients, 0)
                : source.asking(clients, 0, HttpRequest.get(ask.path()), ask.status());
    }

    /**
     * Measures local hits and the baseline requests alternately on the first node, counting only that node's CPU time.
     */
    private void hits(CacheFixture fixture, int round, int clients) throws IOException, InterruptedException {
        var pids = fixture.cluster().pids();
        var asked = pids.size() == fixture.nodes() ? List.of(pids.getFirst()) : pids;
        for (var turn : turns(round)) {
            boolean isHits = turn.name().equals(HITS);
            if (isHits) {
                fixture.warm(List.of(0));
            }
            var load = load(fixture, turn, clients);
            var before = fixture.gets(0);
            var outcome = new ClosedLoop(asked, options.warmup(), options.measure()).run(load);
            double local = isHits ? fixture.gets(0).since(before).localShare() : Double.NaN;
            note(new CacheRow(turn.name(), round, clients, outcome, local, isHits ? 0.99 : 0));
        }
    }

    private void mix(CacheFixture fixture, int round, int clients) throws IOException, InterruptedException {
        var before = fixture.gets();
        var load = new CacheClients(fixture, zipf).mixing(clients, EntryMix.WRITE_PERCENT);
        var outcome = new ClosedLoop(fixture.cluster().pids(), options.warmup(), options.measure()).run(load);
        double local = fixture.gets().since(before).localShare();
        note(new CacheRow(MIX, round, clients, outcome, local, 0));
    }

    private void note(CacheRow row) {
        rows.add(row);
        out.println(row.text());
    }

    /** Prints ratios between measurements of the same round and number of clients: the median of all rounds. */
    private void ratios() {
        out.println();
        for (int clients : options.clients()) {
            for (var ask : PROBES) {
                out.printf(
                        "%s / %s, %d clients: requests/s %.3f, server CPU per request %.3f%n",
                        HITS,
                        ask.name(),
                        clients,
                        ratio(ask.name(), clients, ClosedLoop.Outcome::perSecond),
                        ratio(ask.name(), clients, ClosedLoop.Outcome::cpuSecondsPer1000));
            }
        }
    }

    private double ratio(String other, int clients, ToDoubleFunction<ClosedLoop.Outcome> figure) {
        double[] ratios = rows.stream()
                .filter(row -> row.name().equals(HITS) && row.clients() == clients && row.isValid())
                .flatMapToDouble(hits -> rows.stream()
                        .filter(row -> row.name().equals(other) && row.isValid())
                        .filter(row -> row.clients() == clients && row.round() == hits.round())
                        .mapToDouble(row -> figure.applyAsDouble(hits.outcome()) / figure.applyAsDouble(row.outcome())))
                .sorted()
                .toArray();
        return ratios.length == 0
                ? Double.NaN
                : Arrays.stream(ratios, (ratios.length - 1) / 2, ratios.length / 2 + 1)
                        .average()
                        .orElseThrow();
    }

    private CacheWrites.Outcome writes(Cluster cluster) throws IOException, InterruptedException {
        var fixture = new CacheFixture(cluster, "bench-writes");
        fixture.create();
        var outcome = new CacheWrites(fixture).run(options.warmup(), options.measure());
        out.println();
        out.printf("%-32s %9s %9s %9s %9s%n", "one client waits for", "mean ms", "p50 ms", "p99 ms", "ratio");
        wait("a lock", outcome.acquires(), outcome);
        wait("a write to an unshared line", outcome.unshared(), outcome);
        wait("a write to one that all nodes have", outcome.shared(), outcome);
        if (!outcome.isValid()) {
            out.println("INVALID: nodes had no copies of the written entries");
        }
        return outcome;
    }

    private void wait(String what, LatencyHistogram seen, CacheWrites.Outcome outcome) {
        out.printf(
                "%-36s %5.2f %9.2f %9.2f %9.2f%n",
                what,
                seen.meanNanos() / 1e6,
                seen.percentileNanos(50) / 1e6,
                seen.percentileNanos(99) / 1e6,
                seen.percentileNanos(50) / (double) outcome.acquires().percentileNanos(50));
    }

    private List<CacheFixture.Gets> hitRatio(Cluster cluster) throws IOException, InterruptedException {
        var fixture = new CacheFixture(cluster, "bench-zipf");
        fixture.create();
        var halves = new CacheHits(fixture).run(zipf);
        out.println();
        for (int half = 0; half < halves.size(); half++) {
            var seen = halves.get(half);
            out.printf(
                    "%d seeded reads %s: %.1f %% hits, %.1f %% from the memory of the node that was asked%n",
                    seen.all(),
                    half == 0 ? "of an empty cache, misses written" : "more",
                    seen.hitRatio() * 100,
                    seen.localShare() * 100);
        }
        return halves;
    }

    private static Map<String, Object> json(CacheWrites.Outcome outcome) {
        var content = new LinkedHashMap<String, Object>();
        content.put("acquire", json(outcome.acquires()));
        content.put("unshared", json(outcome.unshared()));
        content.put("shared", json(outcome.shared()));
        content.put("localShare", outcome.localShare());
        content.put("valid", outcome.isValid());
        return content;
    }

    private static Map<String, Object> json(LatencyHistogram seen) {
        var content = new LinkedHashMap<String, Object>();
        content.put("count", seen.total());
        content.put("meanMillis", seen.meanNanos() / 1e6);
        content.put("p50Millis", seen.percentileNanos(50) / 1e6);
        content.put("p99Millis", seen.percentileNanos(99) / 1e6);
        return content;
    }

    private static Map<String, Object> json(CacheFixture.Gets seen) {
        var content = new LinkedHashMap<String, Object>();
        content.put("reads", seen.all());
        content.put("hitRatio", seen.hitRatio());
        content.put("localShare", seen.localShare());
        return content;
    }
}
