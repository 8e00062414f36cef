package io.holdfast.bench;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** Formats names, numbers and tables in the style of the documentation. */
final class ReportText {

    private static final Map<String, String> PRODUCTS = Map.of(
            "holdfast", "Holdfast",
            "zookeeper", "ZooKeeper",
            "rabbitmq", "RabbitMQ",
            "redis", "Redis");

    private ReportText() {}

    static String product(String system) {
        return PRODUCTS.getOrDefault(system, system);
    }

    static String count(int number, String noun) {
        return number == 1 ? "one " + noun : number + " " + noun + "s";
    }

    static String format(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    /** Formats the median of the values with their range, such as "2 (1–4)". */
    static String medianAndRange(String number, DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return withRange(number, Ratios.median(sorted), sorted[0], sorted[sorted.length - 1]);
    }

    static String withRange(String number, double median, double lowest, double highest) {
        return format(number + " (" + number + "–" + number + ")", median, lowest, highest);
    }

    /** Returns a table in Markdown, or nothing if there are no rows. */
    static String table(List<String> head, List<List<String>> rows) {
        return rows.isEmpty()
                ? ""
                : head(head) + rows.stream().map(ReportText::row).collect(Collectors.joining());
    }

    static String head(List<String> cells) {
        return row(cells) + "|---".repeat(cells.size()) + "|\n";
    }

    static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
