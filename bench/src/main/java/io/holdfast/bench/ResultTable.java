package io.holdfast.bench;

import static io.holdfast.bench.ReportText.format;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Formats the results for the terminal: one line per run, the median runs, and the ratios. */
final class ResultTable {

    private static final String COLUMNS = "%-10s %7s %10s %8s %8s %8s %8s %10s %10s %7s";

    private ResultTable() {}

    static String head(String unit) {
        return COLUMNS.formatted(
                "system",
                "clients",
                unit + "/s",
                "p50 ms",
                "p95 ms",
                "p99 ms",
                "max ms",
                "CPU ms",
                "client's",
                "others");
    }

    static String row(Run run) {
        if (!run.isValid()) {
            return format("%-10s %7d  INVALID: %s", run.system(), run.clients(), run.failure());
        }
        var measured = run.measured();
        var row = COLUMNS.formatted(
                run.system(),
                run.clients(),
                known("%.0f", measured.perSecond()),
                known("%.2f", measured.latencies().p50()),
                known("%.2f", measured.latencies().p95()),
                known("%.2f", measured.latencies().p99()),
                known("%.1f", measured.latencies().max()),
                known("%.3f", measured.serverMillis()),
                known("%.3f", measured.clientMillis()),
                known("%.0f%%", measured.othersShare() * 100));
        var deliveries = measured.deliveries();
        return Double.isNaN(deliveries.p50())
                ? row
                : row + format("  delivery p50 %.2f, p99 %.2f", deliveries.p50(), deliveries.p99());
    }

    /** One row per system and number of clients: the median run of all rounds, with the range of their rates. */
    static String summary(String unit, List<Run> runs) {
        var ratios = new Ratios(runs);
        var text = new StringBuilder(head(unit)).append('\n');
        for (String system : ratios.systems()) {
            for (int clients : ratios.clientCounts()) {
                text.append(ratios.typical(system, clients)
                                .map(run -> row(run) + range(ratios.valid(system, clients)))
                                .orElse(format("%-10s %7d  no valid run", system, clients)))
                        .append('\n');
            }
        }
        return text.toString();
    }

    /** The ratios of all comparisons as a table in Markdown; empty without peers. */
    static String ratios(Map<String, List<Run>> runs) {
        var head = new ArrayList<>(List.of("Holdfast / peer", "threads"));
        Stream.of(Ratios.Figure.values()).forEach(figure -> head.add(figure.label()));
        var rows = new ArrayList<List<String>>();
        for (var ratios : Ratios.rows(runs)) {
            var row =
                    new ArrayList<>(List.of(ratios.load() + ", " + ratios.peer(), Integer.toString(ratios.clients())));
            for (var figure : Ratios.Figure.values()) {
                var ratio = ratios.ratios().get(figure);
                row.add(ratio == null ? "-" : ratio.text());
            }
            rows.add(row);
        }
        return ReportText.table(head, rows);
    }

    private static String range(List<Run> runs) {
        var rates = runs.stream().mapToDouble(run -> run.measured().perSecond()).summaryStatistics();
        return runs.size() < 2 ? "" : format("  %d rounds: %.0f-%.0f", runs.size(), rates.getMin(), rates.getMax());
    }

    static String known(String format, double value) {
        return Double.isNaN(value) ? "-" : format(format, value);
    }
}
