package io.holdfast.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Fills and drains a queue with one of the Python and TypeScript programs in {@code bench/workers}. */
final class WorkerLoad implements Comparison.Load {

    /** Further unacknowledged messages, beyond the concurrency. RabbitMQ's prefetch count is the sum of both. */
    static final List<Integer> PREFETCHES = List.of(0, 200);

    private static final String PYTHON = Programs.PYTHON + " bench/workers/worker.py";
    private static final String NODE = "node bench/workers/worker.mjs";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    private static final int CONCURRENCY = 16;
    private static final int MESSAGES_MIN = 1_000;
    private static final int MESSAGES_MAX = 200_000;

    /** The programs do not measure the first fifth of their messages. */
    private static final double MEASURED_SHARE = 0.8;

    /** A worker of Holdfast, and the client of RabbitMQ that it is compared with. */
    enum Pair {
        TYPESCRIPT("TypeScript", NODE, "typescript", "amqplib"),
        PYTHON_THREADS("Python with threads", PYTHON, "python", "pika"),
        PYTHON_ASYNCIO("Python with asyncio", PYTHON, "python-asyncio", "pika");

        final String label;
        private final String program;
        private final String worker;
        private final String peerClient;

        Pair(String title, String program, String worker, String peerClient) {
            this.label = title + "; " + peerClient;
            this.program = program;
            this.worker = worker;
            this.peerClient = peerClient;
        }

        String comparisonName(int prefetch) {
            return label + "; prefetch " + prefetch;
        }

        private Comparison comparison(
                List<Contender> systems, List<Integer> clients, int prefetch, OptionalInt messages) {
            return new Comparison(
                    comparisonName(prefetch),
                    "messages",
                    clients,
                    clients.getFirst(),
                    BurnIn.REPEATED_LOAD_SLICE,
                    false,
                    systems.stream()
                            .map(system -> side(system, prefetch, messages))
                            .toList());
        }

        private Comparison.Side side(Contender system, int prefetch, OptionalInt messages) {
            var command = program + " " + (system instanceof RabbitMq ? peerClient : worker);
            return new Comparison.Side(system, cluster -> new WorkerLoad(command, cluster, prefetch, messages));
        }
    }

    private final String command;
    private final Cluster cluster;
    private final int prefetch;
    private final OptionalInt messages;
    private double latestRate;

    /** @param messages the length of the queue; empty for as many as the latest rate drains in the time of a run */
    private WorkerLoad(String command, Cluster cluster, int prefetch, OptionalInt messages) {
        this.command = command;
        this.cluster = cluster;
        this.prefetch = prefetch;
        this.messages = messages;
    }

    static List<Comparison> comparisons(
            Contender holdfast, List<String> peers, RoundOptions rounds, OptionalInt messages) {
        var peer = new RabbitMq();
        var systems = peers.contains(peer.name()) ? List.of(holdfast, peer) : List.of(holdfast);
        var clients = rounds.clientsOr(List.of(CONCURRENCY));
        return Stream.of(Pair.values())
                .flatMap(pair ->
                        PREFETCHES.stream().map(prefetch -> pair.comparison(systems, clients, prefetch, messages)))
                .toList();
    }

    /** The first fifth of the messages takes the place of the warm-up. The CPU time includes filling the queue. */
    @Override
    public Measurement run(int concurrency, Duration warmup, Duration measure)
            throws IOException, InterruptedException {
        long timed = Math.round(latestRate * measure.toMillis() / 1e3 / MEASURED_SHARE);
        int count = messages.orElse(Math.clamp(timed, MESSAGES_MIN, MESSAGES_MAX));
        var nodes = cluster.endpoints().stream().map(Endpoint::authority).collect(Collectors.joining(","));
        var cpu = new CpuClock(cluster.pids());
        var before = cpu.read();
        long began = System.nanoTime();
        latestRate =
                Double.parseDouble(execute("%s %s %s %s %s".formatted(command, nodes, concurrency, prefetch, count)));
        double elapsed = (System.nanoTime() - began) / 1e9;
        var used = cpu.read().since(before);
        double seconds = count / latestRate;
        // The background load is known only for the whole process, so the drain is given the same share.
        double machine = used.servers() + used.client() + used.others() * seconds / elapsed;
        return new Measurement(
                count,
                seconds,
                Latencies.UNKNOWN,
                Latencies.UNKNOWN,
                new CpuClock.Reading(used.servers(), used.client(), machine));
    }

    /** Returns the output, which must fit into a pipe. */
    private static String execute(String command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command.split(" ")).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("PYTHONPATH", "clients/python/src");
        var process = builder.start();
        try {
            if (!process.waitFor(TIMEOUT) || process.exitValue() != 0) {
                throw new IOException("failed or timed out: " + command);
            }
            return new String(process.getInputStream().readAllBytes(), UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }
}
