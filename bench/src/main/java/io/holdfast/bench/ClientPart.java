package io.holdfast.bench;

import static io.holdfast.bench.BurnIn.NEW_PRIMITIVE_SLICE;
import static io.holdfast.bench.BurnIn.REPEATED_LOAD_SLICE;
import static io.holdfast.bench.BurnIn.SHORT_SLICE;
import static io.holdfast.bench.DrivenSystem.RABBITMQ;
import static io.holdfast.bench.DrivenSystem.REDIS;
import static io.holdfast.bench.DrivenSystem.ZOOKEEPER;

import io.holdfast.bench.DrivenSystem.LoadSelector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.TypeConversionException;

/**
 * The loads that run through a Java client, in the order in which they run. A new constant is measured by the commands
 * {@code client} and {@code regression}, and becomes a row of the report.
 */
enum ClientPart {
    LOCKS("lock cycles", "cycles", List.of(1, 16, 64, 256), NEW_PRIMITIVE_SLICE, it -> it.locks(false), ZOOKEEPER),
    EVERYDAY(
            "20 lock cycles a second",
            "cycles",
            List.of(1),
            REPEATED_LOAD_SLICE,
            ClientLoads::everydayLocks,
            ZOOKEEPER),
    CONTENDED("one contended lock", "grants", List.of(16), SHORT_SLICE, it -> it.locks(true), ZOOKEEPER),
    MIX("cache with 10 % writes", "calls", List.of(64), NEW_PRIMITIVE_SLICE, it -> it.cache(10, false), ZOOKEEPER),
    MIX_COPIES(
            "cache with 10 % writes and client copies",
            "calls", List.of(64), SHORT_SLICE, it -> it.cache(10, true), ZOOKEEPER),
    READ_MOSTLY(
            "cache with 1 % writes",
            "calls", List.of(64), REPEATED_LOAD_SLICE, it -> it.cache(1, false), ZOOKEEPER, REDIS),
    READ_MOSTLY_COPIES(
            "cache with 1 % writes and client copies",
            "calls", List.of(64), SHORT_SLICE, it -> it.cache(1, true), ZOOKEEPER, REDIS),
    MESSAGES("single messages", "messages", List.of(1, 16, 64), NEW_PRIMITIVE_SLICE, it -> it.messages(1), RABBITMQ),
    PREFETCH(
            "single messages with prefetch",
            "messages",
            List.of(16, 64),
            SHORT_SLICE,
            it -> it.prefetchedMessages(20),
            RABBITMQ),
    DELIVERY(
            "half of the peer's highest rate",
            "messages",
            List.of(64),
            REPEATED_LOAD_SLICE,
            it -> it.messages(1),
            RABBITMQ),
    BATCHES("messages by 100", "messages", List.of(16), SHORT_SLICE, it -> it.messages(100), RABBITMQ),
    TOPICS(
            "publications to ten subscriptions",
            "messages",
            List.of(16, 64),
            SHORT_SLICE,
            it -> it.publications(10),
            RABBITMQ);

    private static final int BURN_IN_THREADS = 64;

    private final String label;
    private final String unit;
    private final List<Integer> threads;
    private final Duration burnInSlice;
    private final LoadSelector load;
    private final List<DrivenSystem> peers;

    /**
     * @param unit what is counted, in the plural
     * @param threads the default thread counts
     * @param burnInSlice the slice of the {@link BurnIn} for a JVM that has run the earlier parts
     */
    ClientPart(
            String label,
            String unit,
            List<Integer> threads,
            Duration burnInSlice,
            LoadSelector load,
            DrivenSystem... peers) {
        this.label = label;
        this.unit = unit;
        this.threads = threads;
        this.burnInSlice = burnInSlice;
        this.load = load;
        this.peers = List.of(peers);
    }

    static ClientPart named(String name) {
        return Stream.of(values())
                .filter(part -> part.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new TypeConversionException("there is no part " + name + ", only "
                        + Stream.of(values()).map(ClientPart::toString).collect(Collectors.joining(", "))));
    }

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    String label() {
        return label;
    }

    String comparisonName(int instances) {
        return instances == 1 ? label : label + ", " + instances + " instances";
    }

    List<Integer> threads() {
        return threads;
    }

    /** To save time, a report omits the other counts above one if the part has 64 threads. */
    List<Integer> reportedThreads() {
        return threads.stream()
                .filter(count -> count == 1 || count == BURN_IN_THREADS || !threads.contains(BURN_IN_THREADS))
                .toList();
    }

    /** Holdfast, followed by those of this part's peers that are selected. */
    List<DrivenSystem> systems(Contender holdfast, List<String> selected) {
        var chosen =
                peers.stream().filter(peer -> selected.contains(peer.server().name()));
        return Stream.concat(Stream.of(DrivenSystem.holdfast(holdfast)), chosen).toList();
    }

    /** One comparison for each part and number of instances, with the thread counts that leave no instance idle. */
    static List<Comparison> comparisons(
            List<ClientPart> parts,
            List<Integer> instances,
            RoundOptions rounds,
            Function<ClientPart, List<Integer>> defaultThreads,
            Function<ClientPart, List<DrivenSystem>> systems) {
        rounds.checkInstances(instances);
        var comparisons = new ArrayList<Comparison>();
        for (var part : parts.stream().distinct().sorted().toList()) {
            int earlier = comparisons.size();
            for (int count : instances.stream().distinct().toList()) {
                var threads = rounds.clientsOr(defaultThreads.apply(part)).stream()
                        .filter(it -> it >= count)
                        .toList();
                if (!threads.isEmpty()) {
                    boolean isFirst = comparisons.size() == earlier;
                    comparisons.add(part.comparison(systems.apply(part), count, threads, isFirst, rounds.burnIn));
                }
            }
        }
        Bench.require(!comparisons.isEmpty(), "nothing to measure: name a part with at least --instances threads");
        return comparisons;
    }

    private Comparison comparison(
            List<DrivenSystem> systems, int instances, List<Integer> counts, boolean isFirst, Duration burnIn) {
        var selector = this == DELIVERY ? new PacedMessages(load) : load;
        var sides = systems.stream().map(it -> it.side(instances, selector)).toList();
        // the first minute is compared with warm runs, so the burn-in uses one of the measured thread counts
        int burnInThreads = counts.contains(BURN_IN_THREADS) ? BURN_IN_THREADS : counts.getLast();
        boolean coldStart = this == LOCKS
                && isFirst
                && systems.getFirst().server() instanceof HoldfastServer
                && burnIn.compareTo(Campaign.COLD_START) >= 0;
        return new Comparison(
                comparisonName(instances),
                unit,
                counts,
                burnInThreads,
                isFirst ? burnInSlice : REPEATED_LOAD_SLICE,
                coldStart,
                this == DELIVERY ? sides.reversed() : sides);
    }
}
