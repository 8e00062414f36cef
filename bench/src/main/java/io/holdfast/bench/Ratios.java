package io.holdfast.bench;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * The results of Holdfast divided by those of a peer. Only runs of the same round are compared, because they were made
 * right after one another.
 */
record Ratios(List<Run> runs) {

    /** The median ratio of all rounds, with the lowest and the highest. */
    record Ratio(double median, double lowest, double highest, int rounds) {

        String text() {
            return ReportText.withRange("%.2f", median, lowest, highest);
        }
    }

    /** The ratios of one load, peer and thread count. A figure is missing if no pair of runs has it. */
    record Row(String load, String peer, int clients, Map<Figure, Ratio> ratios) {}

    /** The compared figures, with their names in the results. */
    enum Figure {
        RATE("rate", Measurement::perSecond),
        /** The rate divided by the share of the machine that the background load has left. */
        ADJUSTED_RATE("adjusted rate", it -> it.perSecond() / (1 - it.othersShare())),
        P50("p50", it -> it.latencies().p50()),
        P99("p99", it -> it.latencies().p99()),
        CPU("servers' CPU time", Measurement::serverMillis),
        TOTAL_CPU("with the client's", it -> it.serverMillis() + it.clientMillis());

        private final String label;
        private final ToDoubleFunction<Measurement> value;

        Figure(String label, ToDoubleFunction<Measurement> value) {
            this.label = label;
            this.value = value;
        }

        String label() {
            return label;
        }

        double of(Run run) {
            return value.applyAsDouble(run.measured());
        }
    }

    /** @param runs by the name of their comparison */
    static List<Row> rows(Map<String, List<Run>> runs) {
        var rows = new ArrayList<Row>();
        runs.forEach((load, own) -> {
            var ratios = new Ratios(own);
            for (String peer : ratios.peers()) {
                ratios.clientCounts().forEach(clients -> rows.add(ratios.row(load, peer, clients)));
            }
        });
        return rows;
    }

    private Row row(String load, String peer, int clients) {
        var ratios = new EnumMap<Figure, Ratio>(Figure.class);
        for (var figure : Figure.values()) {
            holdfastTo(peer, clients, figure).ifPresent(ratio -> ratios.put(figure, ratio));
        }
        return new Row(load, peer, clients, ratios);
    }

    List<String> systems() {
        return runs.stream().map(Run::system).distinct().toList();
    }

    List<String> peers() {
        return systems().stream()
                .filter(name -> !name.equals(HoldfastServer.NAME))
                .toList();
    }

    List<Integer> clientCounts() {
        return runs.stream().map(Run::clients).distinct().sorted().toList();
    }

    List<Run> valid(String system, int clients) {
        return runs.stream()
                .filter(run -> run.system().equals(system) && run.clients() == clients && run.isValid())
                .toList();
    }

    Optional<Ratio> holdfastTo(String peer, int clients, Figure figure) {
        double[] ratios = valid(HoldfastServer.NAME, clients).stream()
                .flatMapToDouble(holdfast -> valid(peer, clients).stream()
                        .filter(run -> run.round() == holdfast.round())
                        .mapToDouble(run -> figure.of(holdfast) / figure.of(run)))
                .filter(Double::isFinite)
                .sorted()
                .toArray();
        return ratios.length == 0
                ? Optional.empty()
                : Optional.of(new Ratio(median(ratios), ratios[0], ratios[ratios.length - 1], ratios.length));
    }

    /** The valid run with the median throughput (the lower one of two), which represents all rounds. */
    Optional<Run> typical(String system, int clients) {
        var sorted = valid(system, clients).stream()
                .sorted(Comparator.comparingDouble(Figure.RATE::of))
                .toList();
        return sorted.isEmpty() ? Optional.empty() : Optional.of(sorted.get((sorted.size() - 1) / 2));
    }

    static double median(double[] sorted) {
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
