package io.holdfast.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The results as JSON: all values of the table, and a description of the machine. */
record ResultFile(Instant startedAt, BenchOptions options, MachineDescription machine, Map<String, String> skipped) {

    /** A single comparison is written at the top level; the parts of a workload are nested under their names. */
    Path write(
            Map<Comparison, List<Run>> results,
            Map<String, String> versions,
            Optional<Overhead> overhead,
            List<ColdStart> coldStarts)
            throws IOException {
        var content = new LinkedHashMap<String, Object>();
        content.put("skipped", skipped);
        results.forEach((comparison, runs) -> {
            var part = content(comparison, runs, versions);
            content.putAll(options.hasParts() || results.size() > 1 ? Map.of(comparison.name(), part) : part);
        });
        overhead.ifPresent(it -> content.put("overhead", it.json()));
        coldStarts.forEach(
                it -> content.put(it.cause().jsonName, Map.of("run", run(it.run()), "shareOfWarmRate", it.share())));
        return write(content);
    }

    /** Writes the time, the machine and the settings, followed by the results. */
    Path write(Map<String, Object> results) throws IOException {
        var content = new LinkedHashMap<String, Object>();
        content.put("startedAt", startedAt.toString());
        content.put("machine", machine(machine));
        content.put("settings", settings(options));
        content.putAll(results);
        return write(startedAt, options, content);
    }

    /** Writes the results to the file in the options, or by default to a file that is named after the time. */
    static Path write(Instant startedAt, BenchOptions options, Map<String, Object> content) throws IOException {
        String name =
                "result-" + startedAt.truncatedTo(ChronoUnit.SECONDS).toString().replaceAll("[-:]", "") + ".json";
        Path file = options.out().orElse(options.directory().resolve(name));
        if (file.toAbsolutePath().getParent() != null) {
            Files.createDirectories(file.toAbsolutePath().getParent());
        }
        return Files.writeString(file, JsonText.of(content));
    }

    private static Map<String, Object> content(Comparison comparison, List<Run> runs, Map<String, String> versions) {
        var content = new LinkedHashMap<String, Object>();
        content.put("load", comparison.name());
        content.put(
                "systems",
                comparison.sides().stream().map(it -> system(it, versions)).toList());
        content.put("runs", runs.stream().map(ResultFile::run).toList());
        content.put("ratios", ratios(runs));
        return content;
    }

    static Map<String, Object> machine(MachineDescription machineDescription) {
        var content = new LinkedHashMap<String, Object>();
        content.put("cores", machineDescription.cores());
        content.put("system", machineDescription.system());
        content.put("java", machineDescription.java());
        content.put("fileSystem", machineDescription.fileSystem());
        content.put("syncMillis", machineDescription.syncMillis());
        return content;
    }

    static Map<String, Object> settings(BenchOptions options) {
        var content = new LinkedHashMap<String, Object>();
        content.put("warmupMillis", options.warmup().toMillis());
        content.put("measureMillis", options.measure().toMillis());
        content.put("burnInMillis", options.burnIn().toMillis());
        content.put("rounds", options.rounds());
        content.put("clusters", options.clusters());
        content.put("backgroundMaxPercent", options.backgroundMaxPercent());
        content.put("ttlSeconds", options.ttlSeconds());
        content.put("implicitSessions", options.implicit());
        content.put("oneClusterAtATime", options.separately());
        content.put("holdfastJavaOptions", String.join(" ", options.javaOptions()));
        return content;
    }

    private static Map<String, Object> system(Comparison.Side side, Map<String, String> versions) {
        var content = new LinkedHashMap<String, Object>();
        content.put("name", side.name());
        content.put("version", versions.getOrDefault(side.contender().name(), "did not start"));
        content.put("consensus", side.contender().consensus());
        content.put("cycle", side.method());
        return content;
    }

    private static Map<String, Object> run(Run run) {
        var content = new LinkedHashMap<String, Object>();
        content.put("system", run.contender());
        content.put("round", run.round());
        content.put("clients", run.clients());
        content.put("valid", run.isValid());
        content.put("cyclesPerSecond", run.cyclesPerSecond());
        content.put("meanMillis", run.latencies().mean());
        content.put("p50Millis", run.latencies().p50());
        content.put("p95Millis", run.latencies().p95());
        content.put("p99Millis", run.latencies().p99());
        content.put("maxMillis", run.latencies().max());
        content.put("wayP50Millis", run.deliveries().p50());
        content.put("wayP99Millis", run.deliveries().p99());
        content.put("serverCpuSecondsPer1000", run.cpuSecondsPer1000());
        content.put("serverCpuSeconds", run.serverCpuSeconds());
        content.put("clientCpuSeconds", run.clientCpuSeconds());
        content.put("othersShareOfMachine", run.othersShare());
        content.put("seconds", run.seconds());
        content.put("cycles", run.cycles());
        content.put("errors", run.trouble().errors());
        content.put("warmupErrors", run.trouble().warmupErrors());
        content.put("detours", run.trouble().retries());
        content.put("connections", run.trouble().connections());
        content.put("complaint", run.complaint());
        return content;
    }

    private static List<Object> ratios(List<Run> runs) {
        var content = new ArrayList<>();
        var ratios = new Ratios(runs);
        for (String peer : ResultTable.peers(runs)) {
            for (int clients : ResultTable.clientCounts(runs)) {
                for (Ratios.Figure figure : Ratios.Figure.values()) {
                    ratios.holdfastTo(peer, clients, figure)
                            .ifPresent(ratio -> content.add(ratio(peer, clients, figure, ratio)));
                }
            }
        }
        return content;
    }

    private static Map<String, Object> ratio(String peer, int clients, Ratios.Figure figure, Ratios.Ratio ratio) {
        var content = new LinkedHashMap<String, Object>();
        content.put("peer", peer);
        content.put("clients", clients);
        content.put("figure", figure.label());
        content.put("holdfastToPeer", ratio.median());
        content.put("lowest", ratio.lowest());
        content.put("highest", ratio.highest());
        content.put("rounds", ratio.rounds());
        return content;
    }
}
