package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parts of the workload "client", in the order in which they run. Those with the same peer are adjacent, so that
 * each peer starts only once.
 */
enum ClientPart {
    LOCKS("lock cycles", "lock cycles", "cycles", 1, 16, 64, 256),
    EVERYDAY("20 lock cycles a second", "20 lock cycles a second", "cycles", 1),
    CONTENDED("one contended lock", "one contended lock", "grants", 16),
    MIX("cache with 90 % reads", "cache with 10 % writes", "calls", 64),
    MIX_COPIES("cache with 90 % reads, with client copies", "cache with 10 % writes and client copies", "calls", 64),
    READ_MOSTLY("cache with 99 % reads", "cache with 1 % writes", "calls", 64),
    READ_MOSTLY_COPIES(
            "cache with 99 % reads, with client copies", "cache with 1 % writes and client copies", "calls", 64),
    READS("repeated reads in thousands, with client copies", "repeated `getReadOnly`", "k reads", 2),
    MESSAGES("messages one by one", "single messages", "messages", 1, 16, 64),
    PREFETCH("messages one by one, with prefetch", "single messages with prefetch", "messages", 16, 64),
    DELIVERY(
            "from send to consumer, at half the peer's highest rate",
            "half of the peer's highest rate",
            "messages",
            64),
    BATCHES("messages by 100", "messages by 100", "messages", 16),
    TOPICS("publications to ten subscriptions", "publications to ten subscriptions", "messages", 16, 64);

    private static final int BURN_IN_THREADS = 64;

    private final String title;
    private final String label;
    private final String unit;
    private final List<Integer> threads;

    /**
     * @param title the name in the output and in the result file
     * @param label the name on the benchmark page
     */
    ClientPart(String title, String label, String unit, Integer... threads) {
        this.title = title;
        this.label = label;
        this.unit = unit;
        this.threads = List.of(threads);
    }

    String label() {
        return label;
    }

    String comparisonName(int instances) {
        return instances == 1 ? title : title + ", " + instances + " instances";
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
            var counts = options.clientsOr(defaultThreads(options)).stream()
                    .filter(count -> count >= instances)
                    .toList();
            if (!counts.isEmpty()) {
                comparisons.add(comparison(options, instances, counts, comparisons.isEmpty()));
            }
        }
        return comparisons;
    }

    /** To save time, a report omits the other counts above one if the part has 64 threads. */
    private Integer[] defaultThreads(BenchOptions options) {
        boolean keepsAll = !options.writesReport() || !threads.contains(BURN_IN_THREADS);
        return threads.stream()
                .filter(count -> keepsAll || count == 1 || count == BURN_IN_THREADS)
                .toArray(Integer[]::new);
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
                comparisonName(instances),
                unit,
                counts,
                burnInThreads,
                isFirst ? firstSlice() : BurnIn.REPEATED_LOAD_SLICE,
                coldStart,
                this == DELIVERY ? sides.reversed() : sides);
    }

    private Duration firstSlice() {
        return switch (this) {
            case LOCKS, MIX, MESSAGES -> BurnIn.NEW_PRIMITIVE_SLICE;
            case EVERYDAY, READ_MOSTLY, DELIVERY -> BurnIn.REPEATED_LOAD_SLICE;
            default -> BurnIn.SHORT_SLICE;
        };
    }

    private Stream<DrivenSystem> peers() {
        return switch (this) {
            case LOCKS, EVERYDAY, CONTENDED, MIX, MIX_COPIES -> Stream.of(DrivenSystem.ZOOKEEPER);
            case READ_MOSTLY, READ_MOSTLY_COPIES -> Stream.of(DrivenSystem.ZOOKEEPER, DrivenSystem.REDIS);
            case READS -> Stream.of(DrivenSystem.HAZELCAST);
            case MESSAGES, PREFETCH, DELIVERY, BATCHES, TOPICS -> Stream.of(DrivenSystem.RABBITMQ);
        };
    }

    private Comparison.Load load(ClientLoads loads, PacedMessages paced) throws IOException, InterruptedException {
        return switch (this) {
            case LOCKS -> loads.locks(false);
            case EVERYDAY -> loads.everydayLocks();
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
