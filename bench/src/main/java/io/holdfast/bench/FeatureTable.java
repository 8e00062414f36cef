package io.holdfast.bench;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Formats the table of features in Markdown, row by row. */
final class FeatureTable {

    private static final MathContext TWO_DIGITS = new MathContext(2);

    private FeatureTable() {}

    static String head(List<ClientInterface> interfaces) {
        var cells = new ArrayList<>(List.of("feature", "size"));
        interfaces.forEach(client -> cells.add(client.label));
        return ReportText.head(cells);
    }

    /** Only the row of the small input names the feature and the unit. */
    static String row(Feature feature, int size, List<String> results) {
        var amount = ReportText.format("%,d", size);
        var cells = new ArrayList<>(
                size == feature.sizes.getFirst()
                        ? List.of(feature.label + " (" + feature.unit + ")", amount)
                        : List.of("", amount));
        cells.addAll(results);
        return ReportText.row(cells);
    }

    /** Formats the median time of the rounds, and the median of their ratios to the peer's times, if there are any. */
    static String cell(List<Double> millis, List<Double> peerMillis) {
        var time = median(millis.stream().mapToDouble(Double::doubleValue));
        var ratios = IntStream.range(0, peerMillis.size()).mapToDouble(i -> millis.get(i) / peerMillis.get(i));
        return peerMillis.isEmpty() ? time : time + " (" + median(ratios) + "×)";
    }

    private static String median(DoubleStream values) {
        return BigDecimal.valueOf(Ratios.median(values.sorted().toArray()))
                .round(TWO_DIGITS)
                .stripTrailingZeros()
                .toPlainString();
    }
}
