package io.holdfast.bench;

import java.util.List;
import java.util.Optional;

/** A ratio that the README and the chart show. */
record Headline(String label, ClientPart part, int threads, String peer) {

    static final List<Headline> ALL = List.of(
            new Headline("Locks", ClientPart.LOCKS, 64, "zookeeper"),
            new Headline("Locks", ClientPart.LOCKS, 1, "zookeeper"),
            new Headline("One contended lock", ClientPart.CONTENDED, 16, "zookeeper"),
            new Headline("Single messages", ClientPart.MESSAGES, 64, "rabbitmq"),
            new Headline("Single messages", ClientPart.MESSAGES, 1, "rabbitmq"),
            new Headline("Publishing to ten subscriptions", ClientPart.TOPICS, 64, "rabbitmq"),
            new Headline("Cache with 10 % writes", ClientPart.MIX, 64, "zookeeper"),
            new Headline("Cache with 1 % writes", ClientPart.READ_MOSTLY, 64, "redis"),
            new Headline("The same with copies in the application", ClientPart.READ_MOSTLY_COPIES, 64, "redis"));

    String workload() {
        return label + ", " + ReportText.count(threads, "thread");
    }

    /** Holdfast's adjusted rate divided by the peer's; empty if it was not measured with this many instances. */
    Optional<Double> ratio(Results results, int instances) {
        return new Ratios(results.of(part.comparisonName(instances)))
                .holdfastTo(peer, threads, Ratios.Figure.ADJUSTED_RATE)
                .map(Ratios.Ratio::median);
    }

    /** The headlines with at least one ratio. */
    static List<Headline> measured(Results results, List<Integer> instances) {
        return ALL.stream()
                .filter(it -> instances.stream()
                        .anyMatch(count -> it.ratio(results, count).isPresent()))
                .toList();
    }
}
