package io.holdfast.bench;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Measures how much a backup slows down clients of locks, queues and caches, and how long a restore takes. The
 * measured backups are read and discarded, because writing them locally would slow down the nodes' disk.
 */
final class BackupBench {

    private static final int MESSAGE_BYTES = 100_000;
    private static final int MESSAGES = 10_000;
    private static final int LOADERS = 4;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int TEXT_BYTES = 200;
    private static final Duration TURN = Duration.ofSeconds(3);

    /**
     * After the download is paused, the node keeps sending until the socket buffers are full. This time is excluded
     * from both phases.
     */
    private static final Duration SOCKETS_FILL = Duration.ofSeconds(1);

    private static final String QUEUE = "/api/v1/queues/stored";

    /** A running cluster may still have the locks of an earlier run. */
    private static final long RUN = ProcessHandle.current().pid();

    private final BenchOptions options;
    private final PrintStream out;
    private final String letters;
    private final AtomicReference<IOException> failure = new AtomicReference<>();
    private volatile boolean stopping;

    BackupBench(BenchOptions options, PrintStream out) {
        this.options = options;
        this.out = out;
        this.letters = new Random(1)
                .ints(2L * MESSAGE_BYTES, 'A', 'z')
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** One client's response count, and its longest interval without a response. */
    private static final class Progress {

        private final AtomicLong requests = new AtomicLong();
        private volatile long lastNanos = System.nanoTime();
        private volatile long longestNanos;

        private void answered() {
            long now = System.nanoTime();
            longestNanos = Math.max(longestNanos, now - lastNanos);
            lastNanos = now;
            requests.incrementAndGet();
        }
    }

    /** Returns whether all saved data was restored. */
    boolean run() throws IOException, InterruptedException {
        var archive = Files.createDirectories(options.directory()).resolve("backup-" + RUN + ".tar");
        int messages = Math.min(options.messages(), MESSAGES);
        var running =
                options.holdfast().options().urls().stream().map(Endpoint::of).toList();
        try {
            if (!running.isEmpty()) {
                define(running);
                measure(running);
                return true;
            }
            try (var nodes = new Nodes(options.directory(), "holdfast-saved", options.keepsFiles())) {
                Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
                var endpoints = options.holdfast().startNodes(nodes, List.of());
                store(endpoints, messages);
                measure(endpoints);
                try (var download = new BackupDownload(endpoints.get(1))) {
                    download.save(archive);
                }
            }
            return restore(archive, messages);
        } finally {
            Files.deleteIfExists(archive);
        }
    }

    private void store(List<Endpoint> endpoints, int messages) throws IOException, InterruptedException {
        long began = System.nanoTime();
        define(endpoints);
        put(endpoints, HttpRequest.put(QUEUE, "{\"shards\":3,\"deduplication\":\"0s\"}"));
        var left = new AtomicLong(messages);
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < LOADERS; i++) {
            var endpoint = endpoints.get(i % endpoints.size());
            threads.add(Thread.ofPlatform().daemon().start(() -> store(endpoint, left)));
        }
        for (var thread : threads) {
            thread.join();
        }
        check();
        out.printf(
                Locale.ROOT,
                "%.2f GB in %d messages, stored in %.0f s%n",
                (double) messages * MESSAGE_BYTES / 1e9,
                messages,
                (System.nanoTime() - began) / 1e9);
    }

    /** Creates the resources that the clients use. */
    private static void define(List<Endpoint> endpoints) throws IOException {
        put(endpoints, HttpRequest.put("/api/v1/caches/users", "{}"));
        put(endpoints, HttpRequest.put("/api/v1/queues/jobs", "{\"deduplication\":\"0s\"}"));
    }

    private void check() throws IOException {
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    private void store(Endpoint endpoint, AtomicLong left) {
        try (var connection = new HttpConnection(endpoint, TIMEOUT_MILLIS)) {
            for (long i = left.getAndDecrement(); i > 0 && failure.get() == null; i = left.getAndDecrement()) {
                int from = (int) (i * 7_919 % MESSAGE_BYTES);
                expect(
                        connection,
                        HttpRequest.post(
                                QUEUE + "/messages", "text/plain", letters.substring(from, from + MESSAGE_BYTES)));
            }
        } catch (IOException e) {
            failure.compareAndSet(null, e);
        }
    }

    /** Sends a definition to the current leader. */
    private static void put(List<Endpoint> endpoints, HttpRequest request) throws IOException {
        try (var connection = new HttpConnection(endpoints.getFirst(), TIMEOUT_MILLIS)) {
            var response = connection.exchange(request);
            if (response.status == 307) {
                connection.moveTo(Endpoint.of(response.location));
            }
            expect(connection, request);
        }
    }

    private static HttpResponse expect(HttpConnection connection, HttpRequest request) throws IOException {
        var response = connection.exchange(request);
        if (response.status / 100 != 2) {
            throw new IOException(request + ": " + response);
        }
        return response;
    }

    private void measure(List<Endpoint> endpoints) throws IOException, InterruptedException {
        var clients = new ArrayList<Progress>();
        var threads = new ArrayList<Thread>();
        int count = options.clients().getFirst();
        for (int i = 0; i < count; i++) {
            var progress = new Progress();
            int number = i;
            clients.add(progress);
            threads.add(Thread.ofPlatform().daemon().start(() -> use(endpoints, number, progress)));
        }
        Thread.sleep(options.warmup().toMillis());
        for (int round = 0; round < options.rounds(); round++) {
            backup(clients, endpoints.get(1));
        }
        stopping = true;
        for (var thread : threads) {
            thread.join();
        }
        check();
    }

    /** The clients' totals over all phases of one kind. */
    private static final class Turns {

        private long requests;
        private long nanos;
        private long longestNanos;

        private double rate() {
            return requests * 1e9 / nanos;
        }

        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%.0f s, %.0f requests/s, longest pause of a client %d ms",
                    nanos / 1e9,
                    rate(),
                    TimeUnit.NANOSECONDS.toMillis(longestNanos));
        }
    }

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    /**
     * Alternates between downloading a backup and pausing the download, because the machine's speed drifts by more
     * than a backup costs. The first phase includes the snapshots.
     */
    private void backup(List<Progress> clients, Endpoint endpoint) throws IOException, InterruptedException {
        var with = new Turns();
        var without = new Turns();
        try (var download = new BackupDownload(endpoint)) {
            while (!download.isComplete()) {
                turn(clients, with, () -> download.drop(TURN));
                Thread.sleep(SOCKETS_FILL);
                turn(clients, without, () -> Thread.sleep(TURN));
            }
        }
        out.println("with a backup:    " + with);
        out.println("while it waited:  " + without);
        out.printf(Locale.ROOT, "%.2f times the requests%n", with.rate() / without.rate());
    }

    private void turn(List<Progress> clients, Turns turns, Work work) throws IOException, InterruptedException {
        long before = requests(clients);
        clients.forEach(client -> client.longestNanos = 0);
        long began = System.nanoTime();
        work.run();
        turns.nanos += System.nanoTime() - began;
        turns.requests += requests(clients) - before;
        clients.forEach(client -> turns.longestNanos = Math.max(turns.longestNanos, client.longestNanos));
        check();
    }

    private static long requests(List<Progress> clients) {
        return clients.stream().mapToLong(client -> client.requests.get()).sum();
    }

    /** The clients are divided equally between locking, sending messages, and writing cache entries. */
    private void use(List<Endpoint> endpoints, int number, Progress progress) {
        var endpoint = endpoints.get(number % endpoints.size());
        var text = letters.substring(number, number + TEXT_BYTES);
        try (var lock = new HoldfastClient(endpoints, "lock-" + RUN + "-" + number, options.ttlSeconds(), false);
                var connection = new HttpConnection(endpoint, TIMEOUT_MILLIS)) {
            var send = HttpRequest.post("/api/v1/queues/jobs/messages", "text/plain", text);
            var write = HttpRequest.put("/api/v1/caches/users/entries/user" + number, "text/plain", text);
            if (number % 3 == 0) {
                lock.open();
            }
            while (!stopping) {
                if (number % 3 == 0) {
                    lock.acquire();
                    progress.answered();
                    lock.release();
                } else {
                    expect(connection, number % 3 == 1 ? send : write);
                }
                progress.answered();
            }
        } catch (IOException e) {
            failure.compareAndSet(null, e);
        }
    }

    private boolean restore(Path archive, int messages) throws IOException, InterruptedException {
        long began = System.nanoTime();
        try (var nodes = new Nodes(options.directory(), "holdfast-restored", options.keepsFiles())) {
            Runtime.getRuntime().addShutdownHook(new Thread(nodes::close));
            var endpoints =
                    options.holdfast().startNodes(nodes, List.of("--holdfast.restore=" + archive.toAbsolutePath()));
            out.printf(
                    Locale.ROOT,
                    "three new nodes are ready with the backup of %.2f GB after %.0f s%n",
                    Files.size(archive) / 1e9,
                    (System.nanoTime() - began) / 1e9);
            try (var connection = new HttpConnection(endpoints.getFirst(), TIMEOUT_MILLIS)) {
                var stats = expect(connection, HttpRequest.get(QUEUE + "/stats"));
                long ready = Long.parseLong(stats.text(HttpResponse.name("ready")));
                out.println(ready + " of " + messages + " messages were restored");
                return ready == messages;
            }
        }
    }
}
