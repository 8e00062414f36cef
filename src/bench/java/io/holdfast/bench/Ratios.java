package io.holdfast.bench;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;

/**
 * The results of Holdfast divided by those of a peer. Only runs of the same round are compared, because they were made
 * right after one another.
 */
record Ratios(List<Run> runs) {

    /** The median ratio of all rounds, with the lowest and the highest. */
    record Ratio(double median, double lowest, double highest, int rounds) {}

    /** The compared figures, with their names in the results. */
    enum Figure {
        CYCLES("cycles/s"),
        /** The rate divided by the share of the machine that the background load has left. */
        ADJUSTED_CYCLES("adjusted rate"),
        P50("p50"),
        P99("p99"),
        CPU("CPU per cycle"),
        TOTAL_CPU("with client's");

        private final String label;

        Figure(String label) {
            this.label = label;
        }

        String label() {
            return label;
        }

        double of(Run run) {
            return switch (this) {
                case CYCLES -> run.cyclesPerSecond();
                case ADJUSTED_CYCLES -> run.cyclesPerSecond() / (1 - run.othersShare());
                case P50 -> run.latencies().p50();
                case P99 -> run.latencies().p99();
                case CPU -> run.cpuSecondsPer1000();
                case TOTAL_CPU -> run.cpuSecondsPer1000() + run.clientCpuSecondsPer1000();
            };
        }
    }

    /** The name of Holdfast's runs that used the same kind of client as the peer. */
    private String baselineOf(String peer) {
        boolean hasBothKinds = runs.stream().map(Run::contender).anyMatch(Comparison.HOLDFAST_JAVA::equals);
        return hasBothKinds && DrivenSystem.isPeer(peer) ? Comparison.HOLDFAST_JAVA : "holdfast";
    }

    Optional<Ratio> holdfastTo(String peer, int clients, Figure figure) {
        String baseline = baselineOf(peer);
        double[] ratios = runs.stream()
                .filter(run -> run.contender().equals(baseline) && run.clients() == clients && run.isValid())
                .flatMapToDouble(run -> ratio(run, peer, figure))
                .sorted()
                .toArray();
        return ratios.length == 0
                ? Optional.empty()
                : Optional.of(new Ratio(median(ratios), ratios[0], ratios[ratios.length - 1], ratios.length));
    }

    private DoubleStream ratio(Run holdfast, String peer, Figure figure) {
        return runs.stream()
                .filter(run -> run.contender().equals(peer) && run.isValid())
                .filter(run -> run.clients() == holdfast.clients() && run.round() == holdfast.round())
                .mapToDouble(run -> figure.of(holdfast) / figure.of(run))
                .filter(Double::isFinite);
    }

    /** The valid run with the median throughput (the lower one of two), which represents all rounds. */
    Optional<Run> typical(String contender, int clients) {
        List<Run> sorted = runs.stream()
                .filter(run -> run.contender().equals(contender) && run.clients() == clients && run.isValid())
                .sorted(Comparator.comparingDouble(Run::cyclesPerSecond))
                .toList();
        return sorted.isEmpty() ? Optional.empty() : Optional.of(sorted.get((sorted.size() - 1) / 2));
    }

    static double median(double[] sorted) {
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
