package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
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
    READS("repeated reads in thousands, with client copies", "k reads", 12, 2),
    MESSAGES("messages one by one", "messages", 2, 1, 16, 64),
    BATCHES("messages by 100", "messages", 8, 16);

    private static final int BURN_IN_THREADS = 64;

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

    Comparison comparison(BenchOptions options) {
        var counts = options.clientsOr(threads.toArray(Integer[]::new));
        var holdfast = new DrivenSystem(
                options.holdfast(), "HoldfastDriver", "one client with its defaults; a follower is listed first.");
        var sides = Stream.of(holdfast, peer(options))
                .filter(system -> options.wants(system.name()))
                .map(system -> new Comparison.Side(system, system.cycle(), cluster -> prepare(system, cluster)))
                .toList();
        // the first minute is compared with warm runs, so the burn-in uses one of the measured thread counts
        int burnInThreads = counts.contains(BURN_IN_THREADS) ? BURN_IN_THREADS : counts.getLast();
        boolean coldStart =
                this == LOCKS && options.urls().isEmpty() && options.burnIn().compareTo(Campaign.COLD_START) >= 0;
        return new Comparison(title, unit, counts, burnInThreads, burnInDivisor, coldStart, sides);
    }

    private DrivenSystem peer(BenchOptions options) {
        return switch (this) {
            case LOCKS, CONTENDED, MIX, MIX_COPIES ->
                new DrivenSystem(
                        new ZooKeeper(options.ttlSeconds()),
                        "CuratorDriver",
                        "Curator, with a session for each 16 threads but at least one for each server; "
                                + "InterProcessMutex, and a sync with each read.");
            case READS ->
                new DrivenSystem(
                        new Hazelcast(),
                        "HazelcastDriver",
                        "one client with a near cache of objects, which is eventually consistent.");
            case MESSAGES, BATCHES ->
                new DrivenSystem(
                        new RabbitMq(),
                        "RabbitMqDriver",
                        "amqp-client, with a connection to each node and a channel for each thread; a quorum queue "
                                + "with confirms.");
        };
    }

    private Comparison.Load prepare(DrivenSystem system, Cluster cluster) throws IOException {
        var driver = system.connect(cluster);
        try {
            return new DriverLoad(driver, load(new ClientLoads(driver, cluster)));
        } catch (IOException | RuntimeException e) {
            driver.close();
            throw new IOException(e);
        }
    }

    private Comparison.Load load(ClientLoads loads) throws IOException {
        return switch (this) {
            case LOCKS -> loads.locks(false);
            case CONTENDED -> loads.locks(true);
            case MIX -> loads.mix(false);
            case MIX_COPIES -> loads.mix(true);
            case READS -> loads.repeatedReads();
            case MESSAGES -> loads.messages(1);
            case BATCHES -> loads.messages(100);
        };
    }

    /** A load that owns its driver, and turns the unchecked exceptions of a client into a failed run. */
    private record DriverLoad(Driver driver, Comparison.Load load) implements Comparison.Load {

        @Override
        public ClosedLoop.Outcome run(int threads, Duration warmup, Duration measure)
                throws IOException, InterruptedException {
            try {
                return load.run(threads, warmup, measure);
            } catch (RuntimeException e) {
                throw new IOException(e);
            }
        }

        @Override
        public void close() {
            driver.close();
        }
    }
}
