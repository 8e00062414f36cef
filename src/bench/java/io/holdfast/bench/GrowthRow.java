package io.holdfast.bench;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How the cost of one kind of item grows with their number.
 *
 * @param heapAfter the live heap of a node after all items were deleted, in bytes
 */
record GrowthRow(String name, String operation, List<Level> levels, double heapAfter) {

    static final String HEAD = """
            | items | numbers | operation | p50 ms | against the control | bytes an item: added | freed |
            |---|---|---|---|---|---|---|
            """;

    /** The median latency of an operation, and that of the control cluster measured right afterwards. */
    record Turn(double p50Millis, double controlMillis) {}

    /** The operation latency and a node's live heap at one item count. */
    record Level(int items, List<Turn> turns, double heapBytes) {

        double p50Millis() {
            return median(Turn::p50Millis);
        }

        double ratio() {
            return median(turn -> turn.p50Millis() / turn.controlMillis());
        }

        private double median(ToDoubleFunction<Turn> figure) {
            return turns.stream().mapToDouble(figure).sorted().toArray()[turns.size() / 2];
        }

        Map<String, Object> json() {
            return Map.of("items", items, "p50Millis", p50Millis(), "ratio", ratio(), "heapBytes", heapBytes);
        }
    }

    String text() {
        var first = levels.getFirst();
        var last = levels.getLast();
        return ResultTable.markdownRow(
                name,
                Stream.of(
                        each("%.0f", Level::items),
                        operation,
                        each("%.2f", Level::p50Millis),
                        each("%.2f", Level::ratio),
                        ResultTable.known(
                                "%.0f", (last.heapBytes() - first.heapBytes()) / (last.items() - first.items())),
                        ResultTable.known("%.0f", (last.heapBytes() - heapAfter) / last.items())));
    }

    Map<String, Object> json() {
        return Map.of("name", name, "levels", levels.stream().map(Level::json).toList(), "heapBytesAfter", heapAfter);
    }

    private String each(String format, Function<Level, Number> figure) {
        return levels.stream()
                .map(level -> ResultTable.known(format, figure.apply(level).doubleValue()))
                .collect(Collectors.joining(", "));
    }
}
