package io.holdfast.bench;

import static io.holdfast.bench.ReportText.format;
import static io.holdfast.bench.ReportText.medianAndRange;
import static io.holdfast.bench.ReportText.product;
import static io.holdfast.bench.ReportText.table;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The tables of the benchmark page and the README, in Markdown. A table is empty if none of its rows was measured.
 *
 * @param instances the numbers of client instances, in the order of their columns
 */
record ReportTables(Results results, List<Integer> instances) {

    String headlines() {
        var head = new ArrayList<>(List.of("Workload", "Compared with"));
        instances.forEach(count -> head.add(count == 1 ? "One application" : count + " applications"));
        var rows = new ArrayList<List<String>>();
        for (var headline : Headline.measured(results, instances)) {
            var row = new ArrayList<>(List.of(headline.workload(), product(headline.peer())));
            for (int count : instances) {
                row.add(headline.ratio(results, count)
                        .map(it -> format("%.1f", it))
                        .orElse(""));
            }
            rows.add(row);
        }
        return table(head, rows);
    }

    String rates() {
        var head = new ArrayList<>(List.of("workload, peer", "threads"));
        for (int count : instances) {
            head.addAll(List.of(ReportText.count(count, "instance") + ": per second", "ratio", "ratio of p99"));
        }
        var rows = new ArrayList<List<String>>();
        for (var part : ClientPart.values()) {
            // the rate of an open loop is given, and not a result
            var runs = part == ClientPart.DELIVERY || part == ClientPart.EVERYDAY ? List.<Run>of() : runsOf(part);
            for (String peer : new Ratios(runs).peers()) {
                new Ratios(runs).clientCounts().forEach(threads -> rows.add(rateRow(part, peer, threads)));
            }
        }
        return table(head, rows);
    }

    private List<String> rateRow(ClientPart part, String peer, int threads) {
        var row = new ArrayList<>(List.of(part.label() + ", " + product(peer), Integer.toString(threads)));
        for (int count : instances) {
            var ratios = new Ratios(results.of(part.comparisonName(count)));
            row.add(rate(ratios, threads));
            row.add(rateRatio(ratios, peer, threads));
            row.add(ratios.holdfastTo(peer, threads, Ratios.Figure.P99)
                    .map(it -> format("%.2f", it.median()))
                    .orElse(""));
        }
        return row;
    }

    /** The time from send to consumer, in the round with the median rate. */
    String deliveries() {
        var rows = new ArrayList<List<String>>();
        for (var part : List.of(ClientPart.MESSAGES, ClientPart.PREFETCH, ClientPart.DELIVERY)) {
            for (int count : instances) {
                var ratios = new Ratios(results.of(part.comparisonName(count)));
                for (int threads : ratios.clientCounts()) {
                    rows.add(List.of(
                            part.label(),
                            Integer.toString(count),
                            Integer.toString(threads),
                            delivery(ratios, HoldfastServer.NAME, threads),
                            delivery(ratios, "rabbitmq", threads)));
                }
            }
        }
        return table(List.of("load", "instances", "threads", "Holdfast: median, p99", "RabbitMQ: median, p99"), rows);
    }

    private static String delivery(Ratios ratios, String system, int threads) {
        return ratios.typical(system, threads)
                .map(run -> format(
                        "%.0f, %.0f ms",
                        run.measured().deliveries().p50(),
                        run.measured().deliveries().p99()))
                .orElse("");
    }

    /** The servers' CPU time for a lock cycle that shares no commit. */
    String singleCycles() {
        var ratios = new Ratios(results.of(ClientPart.LOCKS.comparisonName(1)));
        var rows = ratios.systems().stream()
                .flatMap(system -> ratios.typical(system, 1).stream())
                .map(run -> List.of(
                        product(run.system()), format("%.1f ms", run.measured().serverMillis())));
        return table(List.of("system", "servers' CPU time per lock cycle, one thread"), rows.toList());
    }

    String everydayLoad() {
        var runs = results.of(ClientPart.EVERYDAY.comparisonName(1)).stream()
                .filter(Run::isValid)
                .toList();
        var rows = new ArrayList<List<String>>();
        grouped(runs, Run::system)
                .forEach((system, own) -> rows.add(List.of(
                        product(system),
                        medianAndRange("%.1f", own.stream().mapToDouble(Ratios.Figure.CPU::of)),
                        medianAndRange("%.1f", own.stream().mapToDouble(Ratios.Figure.P50::of)))));
        return table(
                List.of(ClientPart.EVERYDAY.label(), "servers' CPU time per cycle, ms", "median latency, ms"), rows);
    }

    String outages() {
        var rows = new ArrayList<List<String>>();
        grouped(results.outages, it -> List.of(it.fault(), Integer.toString(it.clients())))
                .forEach((key, outages) -> rows.add(List.of(
                        key.getFirst(),
                        key.getLast(),
                        medianAndRange("%,.0f", outages.stream().mapToDouble(Failover.Outage::millis)))));
        return table(List.of("the leader is", "threads", "milliseconds without a lock cycle"), rows);
    }

    String coldStarts() {
        var rows = results.coldStarts.stream()
                .map(it -> List.of(
                        it.cause().text,
                        Integer.toString(it.run().clients()),
                        ResultTable.known("%.0f %%", it.share() * 100)));
        return table(List.of("lock cycles in the first minute after", "threads", "of the warm rate"), rows.toList());
    }

    String workers() {
        var head = new ArrayList<>(List.of("worker; RabbitMQ's client", "concurrency"));
        for (int prefetch : WorkerLoad.PREFETCHES) {
            head.addAll(List.of((prefetch == 0 ? "no prefetch" : "prefetch of " + prefetch) + ": per second", "ratio"));
        }
        var rows = new ArrayList<List<String>>();
        for (var pair : WorkerLoad.Pair.values()) {
            var byPrefetch = WorkerLoad.PREFETCHES.stream()
                    .map(prefetch -> new Ratios(results.of(pair.comparisonName(prefetch))))
                    .toList();
            for (int concurrency : byPrefetch.getFirst().clientCounts()) {
                var row = new ArrayList<>(List.of(pair.label, Integer.toString(concurrency)));
                byPrefetch.forEach(
                        it -> row.addAll(List.of(rate(it, concurrency), rateRatio(it, "rabbitmq", concurrency))));
                rows.add(row);
            }
        }
        return table(head, rows);
    }

    String idleCosts() {
        var rows = new ArrayList<List<String>>();
        grouped(results.idleCosts, IdleCost::system)
                .forEach((system, costs) -> rows.add(List.of(
                        product(system),
                        medianAndRange("%,.0f", costs.stream().mapToDouble(IdleCost::residentMebibytes)),
                        medianAndRange("%.1f", costs.stream().mapToDouble(it -> it.cores() * 100)))));
        return table(List.of("one idle node", "resident memory, MiB", "CPU time, % of a core"), rows);
    }

    /** The share of the machine that other programs took, including the idle clusters of the other systems. */
    String backgroundLoads() {
        var rows = new ArrayList<List<String>>();
        grouped(results.warmRuns().filter(Run::isValid).toList(), Run::system)
                .forEach((system, runs) -> rows.add(List.of(
                        product(system),
                        medianAndRange(
                                "%.0f",
                                runs.stream().mapToDouble(run -> run.measured().othersShare() * 100)))));
        return table(List.of("during the runs of", "background load with the idle clusters, % of the machine"), rows);
    }

    private List<Run> runsOf(ClientPart part) {
        return instances.stream()
                .flatMap(count -> results.of(part.comparisonName(count)).stream())
                .toList();
    }

    private static String rate(Ratios ratios, int threads) {
        return ratios.typical(HoldfastServer.NAME, threads)
                .map(run -> format("%,.0f", run.measured().perSecond()))
                .orElse("");
    }

    private static String rateRatio(Ratios ratios, String peer, int threads) {
        return ratios.holdfastTo(peer, threads, Ratios.Figure.ADJUSTED_RATE)
                .map(Ratios.Ratio::text)
                .orElse("");
    }

    private static <K, T> Map<K, List<T>> grouped(List<T> items, Function<T, K> key) {
        return items.stream().collect(groupingBy(key, LinkedHashMap::new, toList()));
    }
}
