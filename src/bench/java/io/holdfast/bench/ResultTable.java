package io.holdfast.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the results as text: one line per completed run, followed by the median runs and the ratios. */
final class ResultTable {

    private ResultTable() {}

    static String head(String unit) {
        return "%-13s %7s %10s %9s %9s %9s %9s %12s %8s %8s %7s"
                .formatted(
                        "system",
                        "clients",
                        unit + "/s",
                        "p50 ms",
                        "p95 ms",
                        "p99 ms",
                        "max ms",
                        "CPU s/1000",
                        "client's",
                        "errors",
                        "others");
    }

    static String row(Run run) {
        if (!run.failure().isEmpty()) {
            return String.format(
                    Locale.ROOT, "%-13s %7d  INVALID: %s", run.contender(), run.clients(), run.complaint());
        }
        String row = String.format(
                Locale.ROOT,
                "%-13s %7d %10.0f %9s %9s %9s %9s %12s %8s %8d %7s",
                run.contender(),
                run.clients(),
                run.cyclesPerSecond(),
                known("%.2f", run.latencies().p50()),
                known("%.2f", run.latencies().p95()),
                known("%.2f", run.latencies().p99()),
                known("%.1f", run.latencies().max()),
                known("%.3f", run.cpuSecondsPer1000()),
                known("%.3f", run.clientCpuSecondsPer1000()),
                run.trouble().errors(),
                known("%.0f%%", run.othersShare() * 100));
        var way = run.deliveries();
        if (!Double.isNaN(way.p50())) {
            row += String.format(Locale.ROOT, "  way p50 %.2f, p99 %.2f", way.p50(), way.p99());
        }
        if (!run.isValid()) {
            return row + "  INVALID: " + run.complaint();
        }
        return run.complaint().isEmpty() ? row : row + "  " + run.complaint();
    }

    /** One row per system and number of clients: the median run of all rounds, with the range. */
    static String summary(String unit, List<Run> runs) {
        var ratios = new Ratios(runs);
        var text = new StringBuilder(head(unit)).append('\n');
        for (String contender : runs.stream().map(Run::contender).distinct().toList()) {
            for (int clients : clientCounts(runs)) {
                text.append(ratios.typical(contender, clients)
                                .map(run -> row(run) + range(runs, run))
                                .orElse(String.format(Locale.ROOT, "%-13s %7d  no valid run", contender, clients)))
                        .append('\n');
            }
        }
        return text.toString();
    }

    /** Formats the ratios of Holdfast to each peer; empty unless both were measured. */
    static String ratios(List<Run> runs) {
        List<Integer> counts = clientCounts(runs);
        var text = new StringBuilder();
        for (String peer : peers(runs)) {
            for (Ratios.Figure figure : Ratios.Figure.values()) {
                text.append(ratioRow(new Ratios(runs), peer, counts, figure)).append('\n');
            }
        }
        if (text.isEmpty() || runs.stream().noneMatch(run -> run.contender().equals("holdfast"))) {
            return "";
        }
        var head = new StringBuilder("""
                Holdfast / peer, of runs made one after the other with the same kind of client
                (rates: above 1 is better for Holdfast; the others: below 1 is better for Holdfast)
                """);
        head.append(String.format(Locale.ROOT, "%-10s %-14s", "peer", "clients:"));
        counts.forEach(clients -> head.append(String.format(Locale.ROOT, " %18d", clients)));
        return head.append('\n').append(text).toString();
    }

    /** The ratios of throughput and p99 of all comparisons as one table in Markdown; empty without peers. */
    static String overview(Map<Comparison, List<Run>> results) {
        var counts = results.values().stream()
                .flatMap(runs -> clientCounts(runs).stream())
                .distinct()
                .sorted()
                .toList();
        var rows = new StringBuilder();
        results.forEach((comparison, runs) -> {
            for (String peer : peers(runs)) {
                var label = comparison.name() + ", " + comparison.unit() + "/s, against " + peer;
                rows.append(markdownRow(label, counts.stream().map(n -> cell(runs, peer, n, Ratios.Figure.CYCLES))));
                rows.append(markdownRow("its p99", counts.stream().map(n -> cell(runs, peer, n, Ratios.Figure.P99))));
            }
        });
        var head = markdownRow("Holdfast / peer", counts.stream().map(n -> n == 1 ? "1 client" : n + " clients"));
        return rows.isEmpty() ? "" : head + "|---".repeat(counts.size() + 1) + "|\n" + rows;
    }

    /** Formats one ratio: empty if it was not measured, and a dash if no pair of runs is valid. */
    private static String cell(List<Run> runs, String peer, int clients, Ratios.Figure figure) {
        return new Ratios(runs)
                .holdfastTo(peer, clients, figure)
                .map(ResultTable::ratioText)
                .orElse(clientCounts(runs).contains(clients) ? "-" : "");
    }

    static String markdownRow(String label, Stream<String> cells) {
        return cells.collect(Collectors.joining(" | ", "| " + label + " | ", " |\n"));
    }

    static List<String> peers(List<Run> runs) {
        return runs.stream()
                .map(Run::contender)
                .filter(name -> !name.equals("holdfast") && !name.equals(Comparison.HOLDFAST_JAVA))
                .distinct()
                .toList();
    }

    static List<Integer> clientCounts(List<Run> runs) {
        return runs.stream().map(Run::clients).distinct().toList();
    }

    private static String ratioRow(Ratios ratios, String peer, List<Integer> counts, Ratios.Figure figure) {
        var row = new StringBuilder(
                String.format(Locale.ROOT, "%-10s %-14s", figure == Ratios.Figure.CYCLES ? peer : "", figure.label()));
        for (int clients : counts) {
            Optional<Ratios.Ratio> ratio = ratios.holdfastTo(peer, clients, figure);
            row.append(String.format(
                    Locale.ROOT, " %18s", ratio.map(ResultTable::ratioText).orElse("-")));
        }
        return row.toString();
    }

    private static String ratioText(Ratios.Ratio ratio) {
        String median = String.format(Locale.ROOT, "%.2f", ratio.median());
        return ratio.rounds() == 1
                ? median
                : String.format(Locale.ROOT, "%s (%.2f-%.2f)", median, ratio.lowest(), ratio.highest());
    }

    private static String range(List<Run> runs, Run typical) {
        double[] all = runs.stream()
                .filter(run -> run.contender().equals(typical.contender()) && run.clients() == typical.clients())
                .filter(Run::isValid)
                .mapToDouble(Run::cyclesPerSecond)
                .sorted()
                .toArray();
        return all.length < 2
                ? ""
                : String.format(Locale.ROOT, "  %d rounds: %.0f-%.0f", all.length, all[0], all[all.length - 1]);
    }

    static String known(String format, double value) {
        return Double.isNaN(value) ? "-" : String.format(Locale.ROOT, format, value);
    }
}
