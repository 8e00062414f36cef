package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.linearizability.EntrySpecification;
import io.holdfast.linearizability.History;
import io.holdfast.linearizability.LinearizabilityChecker;
import io.holdfast.linearizability.Verdict;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * Records the reads and writes of clients with local copies while nodes and clients are paused and killed. Each fault
 * begins only when every client has served reads from its copies.
 */
final class CopyHistory implements AutoCloseable {

    private static final List<String> KEYS = List.of("a", "b");
    private static final Duration READ_PACE = Duration.ofMillis(25);

    /** Leaves several hits between two writes. Otherwise, clients would stop requesting copies. */
    private static final Duration WRITE_PACE = Duration.ofMillis(700);

    private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(2);
    private static final int WRITES_PER_STEP = 2;
    private static final int ATTEMPTS_MAX = 40;
    private static final int HITS_PER_STEP = 5;

    /** More than a client needs to resume copying an entry that no longer changes. */
    private static final int READS_PER_STEP_MAX = 100;

    /** The number of the runner in the history. Those of the clients follow. */
    private static final int RUNNER = 0;

    private static final AtomicInteger RUNS = new AtomicInteger();

    private final ConformanceCluster cluster;
    private final String cache = "copies" + RUNS.incrementAndGet();
    private final History<EntrySpecification.Input, EntrySpecification.Output> history = new History<>();
    private final AtomicLong lastValue = new AtomicLong();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Future<?>> loops = new ArrayList<>();
    private final List<Participant> participants = new ArrayList<>();
    private volatile boolean isWriting;

    private CopyHistory(ConformanceCluster cluster) {
        this.cluster = cluster;
    }

    /** Runs every fault in each round, and returns whether the history is linearizable. */
    static Verdict check(ConformanceCluster cluster, List<Adapter> adapters, int rounds) throws Exception {
        try (var run = new CopyHistory(cluster)) {
            cluster.require("PUT", "caches/" + run.cache, Map.of("clientCopies", true, "ttl", "0s"));
            cluster.makePausable(ConformanceCluster.NODES.getFirst()); // before clients spend time on reading
            for (var adapter : adapters) {
                run.start(adapter);
            }
            for (int round = 0; round < rounds; round++) {
                run.runRound(ConformanceCluster.NODES.get(round % ConformanceCluster.NODES.size()), round % 2 == 0);
            }
            return run.conclude();
        }
    }

    /** @param killsHome whether to kill the home of the entries, or a node that has granted a lease */
    private void runRound(String pausedNode, boolean killsHome) throws Exception {
        cluster.makePausable(pausedNode);
        awaitCopies();
        writeAndRead();

        awaitCopies();
        replace(running());
        writeAndRead();

        awaitCopiesFrom(pausedNode);
        cluster.whilePaused(pausedNode, this::writeAndRead);

        awaitCopies();
        isWriting = true;
        cluster.crash(killsHome ? home() : leasingNodes().stream().findAny().orElseGet(this::home));
        writeAndRead();

        awaitCopies();
        pauseClients();
        writeAndRead();
    }

    private void start(Adapter adapter) throws IOException, InterruptedException {
        var participant = new Participant(adapter, participants.size() + 1);
        participants.add(participant);
        loops.add(threads.submit(participant::keepReading));
        loops.add(threads.submit(participant::keepWriting));
    }

    /** Kills the clients, changes the entries of which they had copies, and starts their successors. */
    private void replace(List<Participant> victims) throws IOException, InterruptedException {
        victims.forEach(Participant::kill);
        writeAll();
        for (var victim : victims) {
            start(victim.adapter);
        }
    }

    /** Each client finds reads waiting when it resumes, which compete with the news that its lease has ended. */
    private void pauseClients() throws Exception {
        running().forEach(it -> it.client.signal("STOP"));
        writeAll();
        var reads = new ArrayList<Future<?>>();
        for (var participant : running()) {
            KEYS.forEach(key -> reads.add(threads.submit(() -> participant.read(key))));
            participant.client.signal("CONT");
        }
        for (var read : reads) {
            read.get();
        }
    }

    private void writeAll() {
        for (var key : KEYS) {
            long value = lastValue.incrementAndGet();
            var write = history.invoke(RUNNER, new EntrySpecification.Write(key, value));
            cluster.require("PUT", "caches/" + cache + "/entries/" + key, Map.of("number", value));
            write.completed(new EntrySpecification.Written());
        }
    }

    private void writeAndRead() {
        isWriting = true;
        running().forEach(Participant::beginStep);
        await("each client to write", it -> it.stepWrites.get() >= WRITES_PER_STEP);
        running().forEach(Participant::beginStep);
        await("each client to read", it -> it.stepReads.get() > KEYS.size());
        isWriting = false;
    }

    /** A client that has delayed a write is refused a lease for a long time, so a new process replaces it. */
    private void awaitCopies() throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            running().forEach(Participant::beginStep);
            await("each client to hit copies", it -> it.hasHits() || it.stepReads.get() > READS_PER_STEP_MAX);
            var refused = running().stream().filter(it -> !it.hasHits()).toList();
            if (refused.isEmpty()) {
                return;
            }
            assertThat(attempt).as("attempts to get copies for %s", refused).isLessThan(ATTEMPTS_MAX);
            replace(refused);
        }
    }

    /** Clients choose their nodes at random, so one is replaced until that node has granted a lease. */
    private void awaitCopiesFrom(String node) throws IOException, InterruptedException {
        awaitCopies();
        for (int attempt = 1; !leasingNodes().contains(node); attempt++) {
            assertThat(attempt).as("attempts to get a lease from %s", node).isLessThan(ATTEMPTS_MAX);
            replace(List.of(running().getFirst()));
            awaitCopies();
        }
    }

    private void await(String wanted, Predicate<Participant> condition) {
        Eventually.until(
                PROGRESS_TIMEOUT,
                wanted,
                () -> {
                    for (var loop : loops) {
                        if (loop.state() == Future.State.FAILED) {
                            throw new AssertionError(loop.exceptionNow());
                        }
                    }
                    return running().stream().filter(condition.negate()).toList();
                },
                List::isEmpty);
    }

    private List<Participant> running() {
        return participants.stream().filter(it -> !it.isKilled).toList();
    }

    private String home() {
        return cluster.leader(linePath(), "/home");
    }

    private List<String> leasingNodes() {
        return cluster.require("GET", linePath(), Map.of())
                .path("nodes")
                .valueStream()
                .filter(node -> !node.path("clients").isEmpty())
                .map(node -> node.required("node").asString())
                .toList();
    }

    private String linePath() {
        return "caches/" + cache + "/entries/" + KEYS.getFirst() + "/line";
    }

    private Verdict conclude() {
        running().forEach(Participant::kill);
        var operations = history.operations();
        var hits = participants.stream()
                .collect(Collectors.groupingBy(it -> it.adapter.name(), Collectors.summingInt(it -> it.hits.get())));
        System.out.printf(
                "%d operations with %d writes in %d processes; hits of copies: %s%n",
                operations.size(), lastValue.get(), participants.size(), hits);
        return new LinearizabilityChecker<>(new EntrySpecification()).check(operations);
    }

    @Override
    public void close() throws IOException {
        running().forEach(Participant::kill);
        threads.shutdownNow();
        for (var participant : participants) {
            participant.proxies.close();
        }
    }

    /** One process of a client. Its proxies cause no faults, but reveal which reads need no request. */
    private final class Participant {

        final Adapter adapter;
        final int number;
        final FaultyProxies proxies = new FaultyProxies(cluster.proxyTargets(), null);
        final ProxyFault readRequests = proxies.observeEntryReads();
        final AdapterProcess client;
        final AtomicInteger hits = new AtomicInteger();
        final AtomicInteger stepHits = new AtomicInteger();
        final AtomicInteger stepReads = new AtomicInteger();
        final AtomicInteger stepWrites = new AtomicInteger();
        volatile boolean isKilled;

        Participant(Adapter adapter, int number) throws IOException, InterruptedException {
            this.adapter = adapter;
            this.number = number;
            var environment = Map.of(
                    "HOLDFAST_URL",
                    proxies.urls().stream().map(Object::toString).collect(Collectors.joining(",")),
                    "HOLDFAST_KEY",
                    cluster.createKey(cache + "-" + number, "writer"));
            client = new AdapterProcess(adapter, environment, JsonPatterns.object(Map.of("requestTimeout", 9)));
        }

        void beginStep() {
            List.of(stepHits, stepReads, stepWrites).forEach(count -> count.set(0));
        }

        boolean hasHits() {
            return stepHits.get() >= HITS_PER_STEP;
        }

        void kill() {
            isKilled = true;
            client.close();
        }

        Void keepReading() throws Exception {
            for (int turn = 0; !isKilled; turn++) {
                int requests = readRequests.hits();
                if (read(KEYS.get(turn % KEYS.size())) && readRequests.hits() == requests) {
                    hits.incrementAndGet();
                    stepHits.incrementAndGet();
                }
                Thread.sleep(READ_PACE);
            }
            return null;
        }

        /** Returns whether the read has succeeded. */
        boolean read(String key) throws Exception {
            var read = history.invoke(number, new EntrySpecification.Read(key));
            var result = call("get", Map.of("key", key, "copies", true));
            if (result.has("error")) {
                read.withdrawn();
                return false;
            }
            read.completed(
                    new EntrySpecification.Value(result.at("/value/number").asLong(0)));
            stepReads.incrementAndGet();
            return true;
        }

        /** The outcome of a failed write remains unknown. */
        Void keepWriting() throws Exception {
            for (int turn = number; !isKilled; Thread.sleep(WRITE_PACE)) {
                if (isWriting) {
                    var key = KEYS.get(turn++ % KEYS.size());
                    long value = lastValue.incrementAndGet();
                    var write = history.invoke(number, new EntrySpecification.Write(key, value));
                    if (!call("set", Map.of("key", key, "json", Map.of("number", value)))
                            .has("error")) {
                        write.completed(new EntrySpecification.Written());
                        stepWrites.incrementAndGet();
                    }
                }
            }
            return null;
        }

        private JsonNode call(String call, Map<String, ?> arguments) throws Exception {
            try {
                var result = client.attempt(call, cache, arguments);
                assertThat(result.path("error").asString(""))
                        .as("%s", result)
                        .isIn("", "unavailable", "outcome-unknown");
                return result;
            } catch (IOException | AssertionError e) {
                if (isKilled) {
                    return JsonPatterns.object(Map.of("error", "killed"));
                }
                throw e;
            }
        }

        @Override
        public String toString() {
            return adapter.name();
        }
    }
}
