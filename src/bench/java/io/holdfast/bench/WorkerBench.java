package io.holdfast.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Drains a queue with the Python and TypeScript workers, and a quorum queue of RabbitMQ with pika and amqplib. */
record WorkerBench(BenchOptions options, PrintStream out) {

    private static final String PYTHON = "target/tools/python/bin/python bench/workers/worker.py";
    private static final String NODE = "node bench/workers/worker.mjs";
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /** Further unacknowledged messages, beyond the concurrency. RabbitMQ's prefetch count is the sum of both. */
    private static final List<Integer> PREFETCHES = List.of(0, 200);

    private record Client(String name, String program, Cluster cluster) {}

    boolean run() throws IOException, InterruptedException {
        execute("clients/conformance/prepare");
        execute("npm install --prefix bench/workers --no-package-lock --no-audit");
        try (var holdfast = nodes("holdfast");
                var rabbit = nodes("rabbitmq")) {
            var clients = new ArrayList<Client>();
            if (isMeasured(options.holdfast())) {
                var cluster = options.holdfast().start(holdfast);
                clients.add(new Client("typescript", NODE, cluster));
                clients.add(new Client("python", PYTHON, cluster));
                clients.add(new Client("python-asyncio", PYTHON, cluster));
                burnIn(clients.getFirst());
            }
            if (isMeasured(new RabbitMq())) {
                var cluster = new RabbitMq().start(rabbit);
                clients.add(new Client("amqplib", NODE, cluster));
                clients.add(new Client("pika", PYTHON, cluster));
            }
            out.println("| client | concurrency | prefetch | messages per second |\n|---|---|---|---|");
            for (int concurrency : options.clients()) {
                for (int prefetch : PREFETCHES) {
                    compare(clients, concurrency, prefetch);
                }
            }
            return !clients.isEmpty();
        }
    }

    private Nodes nodes(String name) throws IOException {
        var nodes = new Nodes(options.directory(), name, options.keepsFiles());
        Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
        return nodes;
    }

    private boolean isMeasured(Contender system) {
        if (!options.wants(system.name())) {
            return false;
        }
        system.missing().ifPresent(why -> out.println("skipped " + system.name() + ": " + why));
        return system.missing().isEmpty();
    }

    private void burnIn(Client client) throws IOException, InterruptedException {
        long end = System.nanoTime() + options.burnIn().toNanos();
        while (System.nanoTime() - end < 0) {
            for (int prefetch : PREFETCHES) {
                double rate = rate(client, options.clients().getFirst(), prefetch);
                out.printf(Locale.ROOT, "  ... burn-in with prefetch %d: %,.0f per second%n", prefetch, rate);
            }
        }
    }

    /** Prints the median and the range of each client's rounds. */
    private void compare(List<Client> clients, int concurrency, int prefetch) throws IOException, InterruptedException {
        var rates = new LinkedHashMap<String, List<Double>>();
        for (int round = 0; round < options.rounds(); round++) {
            for (var client : round % 2 == 0 ? clients : clients.reversed()) {
                rates.computeIfAbsent(client.name(), _ -> new ArrayList<>()).add(rate(client, concurrency, prefetch));
            }
        }
        rates.forEach((name, all) -> {
            Collections.sort(all);
            double median = (all.get(all.size() / 2) + all.get((all.size() - 1) / 2)) / 2;
            out.printf(
                    Locale.ROOT,
                    "| %s | %d | %d | %,.0f (%,.0f-%,.0f) |%n",
                    name,
                    concurrency,
                    prefetch,
                    median,
                    all.getFirst(),
                    all.getLast());
        });
    }

    private double rate(Client client, int concurrency, int prefetch) throws IOException, InterruptedException {
        var nodes =
                client.cluster().endpoints().stream().map(Endpoint::authority).collect(Collectors.joining(","));
        return Double.parseDouble(execute("%s %s %s %s %s %s"
                .formatted(client.program(), client.name(), nodes, concurrency, prefetch, options.messages())));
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
