package io.holdfast.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parts of the workload "client", in the order in which they run. Those with the same peer are adjacent, so that
 * each peer starts only once. A part that mostly runs code of earlier parts has a shorter burn-in.
 */
enum ClientPart {
    LOCKS("lock cycles", "cycles", 1, 1, 16, 64, 256),
    CONTENDED("one contended lock", "grants", 8, 16),
    MIX("cache with 90 % reads", "calls", 3, 64),
    MIX_COPIES("cache with 90 % reads, with client copies", "calls", 8, 64),
    READ_MOSTLY("cache with 99 % reads", "calls", 12, 64),
    READ_MOSTLY_COPIES("cache with 99 % reads, with client copies", "calls", 8, 64),
    READS("repeated reads in thousands, with client copies", "k reads", 12, 2),
    MESSAGES("messages one by one", "messages", 2, 1, 16, 64),
    PREFETCH("messages one by one, with prefetch", "messages", 8, 16, 64),
    DELIVERY("from send to consumer, at half the peer's highest rate", "messages", 8, 64),
    BATCHES("messages by 100", "messages", 8, 16),
    TOPICS("publications to ten subscriptions", "messages", 2, 16, 64);

    private static final int BURN_IN_THREADS = 64;
    private static final int REPEATED_BURN_IN_DIVISOR = 16;

    private final String title;
    private final String unit;
    private final int burnInDivisor;
    private final List<Integer> threads;

    ClientPart(String title, String unit, int burnInDivisor, Integer... threads) {
        this.title = title;
        this.unit = unit;
        this.burnInDivisor = burnInDivisor;
        this.threads = List.of(threads);
    }

    static ClientPart named(String name) {
        return Arrays.stream(values())
                .filter(part -> part.optionName().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no part " + name + ", only "
                        + Arrays.stream(values()).map(ClientPart::optionName).collect(Collectors.joining(", "))));
    }

    private String optionName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** One comparison for each number of instances, with the thread counts that leave no instance idle. */
    List<Comparison> comparisons(BenchOptions options) {
        var comparisons = new ArrayList<Comparison>();
        for (int instances : options.instances()) {
            var counts = options.clientsOr(threads.toArray(Integer[]::new)).stream()
                    .filter(count -> count >= instances)
                    .toList();
            if (!counts.isEmpty()) {
                comparisons.add(comparison(options, instances, counts, comparisons.isEmpty()));
            }
        }
        return comparisons;
    }

    private Comparison comparison(BenchOptions options, int instances, List<Integer> counts, boolean isFirst) {
        var paced = new PacedMessages();
        var sides = Stream.concat(Stream.of(DrivenSystem.holdfast(options)), peers())
                .filter(system -> options.wants(system.name()))
                .map(system -> system.side(Optional.empty(), instances, loads -> load(loads, paced)))
                .toList();
        // the first minute is compared with warm runs, so the burn-in uses one of the measured thread counts
        int burnInThreads = counts.contains(BURN_IN_THREADS) ? BURN_IN_THREADS : counts.getLast();
        boolean coldStart = this == LOCKS
                && isFirst
                && options.urls().isEmpty()
                && options.burnIn().compareTo(Campaign.COLD_START) >= 0;
        return new Comparison(
                instances == 1 ? title : title + ", " + instances + " instances",
                unit,
                counts,
                burnInThreads,
                isFirst ? burnInDivisor : Math.max(burnInDivisor, REPEATED_BURN_IN_DIVISOR),
                coldStart,
                this == DELIVERY ? sides.reversed() : sides);
    }

    private Stream<DrivenSystem> peers() {
        return switch (this) {
            case LOCKS, CONTENDED, MIX, MIX_COPIES -> Stream.of(DrivenSystem.ZOOKEEPER);
            case READ_MOSTLY, READ_MOSTLY_COPIES -> Stream.of(DrivenSystem.ZOOKEEPER, DrivenSystem.REDIS);
            case READS -> Stream.of(DrivenSystem.HAZELCAST);
            case MESSAGES, PREFETCH, DELIVERY, BATCHES, TOPICS -> Stream.of(DrivenSystem.RABBITMQ);
        };
    }

    private Comparison.Load load(ClientLoads loads, PacedMessages paced) throws IOException, InterruptedException {
        return switch (this) {
            case LOCKS -> loads.locks(false);
            case CONTENDED -> loads.locks(true);
            case MIX -> loads.mix(false);
            case MIX_COPIES -> loads.mix(true);
            case READ_MOSTLY -> loads.readMostly(false);
            case READ_MOSTLY_COPIES -> loads.readMostly(true);
            case READS -> loads.repeatedReads();
            case MESSAGES -> loads.messages(1);
            case PREFETCH -> loads.prefetchedMessages(20);
            case DELIVERY -> paced.load(loads);
            case BATCHES -> loads.messages(100);
            case TOPICS -> loads.publications(10);
        };
    }
}
