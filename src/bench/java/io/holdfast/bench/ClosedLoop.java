package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A closed-loop load: each client starts its next operation as soon as the last has ended. */
final class ClosedLoop {

    private static final long ERROR_PAUSE_MILLIS = 5;
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    /** The kind of operation that a latency belongs to. */
    enum OperationKind {
        READ,
        WRITE,
        /** End-to-end delivery of a message from producer to consumer. */
        DELIVERY
    }

    /** One client, used by one thread at a time. */
    interface Client extends AutoCloseable {

        /** Called before the first operation, and again after {@link #close} if one has failed. */
        default void open() throws IOException {}

        /** Does housekeeping between two operations; this time is not measured. */
        default void between() throws IOException {}

        /** Performs one operation and checks its responses. */
        OperationKind once() throws IOException;

        /** The number of requests that were retried after a redirect or a transient error. */
        default long retries() {
            return 0;
        }

        /** How many connections this client has opened. */
        default long connections() {
            return 1;
        }

        @Override
        void close();
    }

    /** The combined results of all clients, and the CPU time used, during the measurement. */
    record Outcome(
            Map<OperationKind, LatencyHistogram> latencies,
            long operations,
            double seconds,
            Run.Errors trouble,
            CpuClock.Reading cpu) {

        LatencyHistogram of(OperationKind kind) {
            return latencies.getOrDefault(kind, new LatencyHistogram());
        }

        /** The combined latencies of reads and writes. */
        LatencyHistogram all() {
            var all = new LatencyHistogram();
            all.add(of(OperationKind.READ));
            all.add(of(OperationKind.WRITE));
            return all;
        }

        double perSecond() {
            return operations / seconds;
        }

        double cpuSecondsPer1000() {
            return cpu.servers() * 1_000 / operations;
        }

        /** The share of the machine's cores that other programs used, 0 to 1. */
        double others() {
            return cpu.others() / seconds / CpuClock.CORES;
        }

        boolean isValid() {
            return operations > 0 && trouble.errors() <= operations * Run.ERROR_SHARE_MAX;
        }
    }

    private final List<Long> pids;
    private final Duration warmup;
    private final Duration measure;

    /** @param pids the processes whose CPU time is counted */
    ClosedLoop(List<Long> pids, Duration warmup, Duration measure) {
        this.pids = pids;
        this.warmup = warmup;
        this.measure = measure;
    }

    Outcome run(List<? extends Client> clients) throws IOException, InterruptedException {
        try {
            Workers.run(clients.size(), number -> clients.get(number).open());
            return runOpened(clients);
        } finally {
            Workers.run(clients.size(), number -> clients.get(number).close());
        }
    }

    private Outcome runOpened(List<? extends Client> clients) throws InterruptedException {
        var cpu = new CpuClock(pids);
        long from = System.nanoTime() + warmup.toNanos();
        long until = from + measure.toNanos();
        var reads = new ArrayList<Tally>();
        var writes = new ArrayList<Tally>();
        var running = new ArrayList<Thread>();
        for (var client : clients) {
            var turn = new Turn(client, new Tally(from, until), new Tally(from, until));
            reads.add(turn.reads());
            writes.add(turn.writes());
            // use platform threads: blocking reads cost the load generator 20% more on virtual threads
            running.add(Thread.ofPlatform().daemon().start(turn));
        }
        TimeUnit.NANOSECONDS.sleep(from - System.nanoTime());
        var before = cpu.read();
        TimeUnit.NANOSECONDS.sleep(until - System.nanoTime());
        var used = cpu.read().since(before);
        awaitEnd(running);
        var read = Tally.sum(reads);
        var written = Tally.sum(writes);
        var trouble = Tally.trouble(
                writes,
                clients.stream().mapToLong(Client::retries).sum(),
                clients.stream().mapToLong(Client::connections).sum());
        return new Outcome(
                Map.of(OperationKind.READ, read, OperationKind.WRITE, written),
                read.total() + written.total(),
                measure.toNanos() / 1e9,
                trouble,
                used);
    }

    static void awaitEnd(List<Thread> running) throws InterruptedException {
        for (var thread : running) {
            if (!thread.join(STOP_TIMEOUT)) {
                thread.interrupt();
            }
        }
    }

    /** The thread of one client. Errors of any kind are counted with the writes. */
    private record Turn(Client client, Tally reads, Tally writes) implements Runnable {

        @Override
        public void run() {
            while (!writes.isOver(System.nanoTime())) {
                try {
                    client.between();
                    long began = System.nanoTime();
                    var tally = client.once() == OperationKind.READ ? reads : writes;
                    tally.cycle(began, System.nanoTime());
                } catch (IOException | RuntimeException e) {
                    writes.error(System.nanoTime(), e);
                    if (!startOver()) {
                        return;
                    }
                }
            }
        }

        /** Reopens the client after a failure, which may have left a lock held by its session. */
        private boolean startOver() {
            try {
                TimeUnit.MILLISECONDS.sleep(ERROR_PAUSE_MILLIS);
                client.close();
                client.open();
            } catch (IOException | RuntimeException e) {
                writes.error(System.nanoTime(), e);
            } catch (InterruptedException e) {
                return false;
            }
            return true;
        }
    }
}
