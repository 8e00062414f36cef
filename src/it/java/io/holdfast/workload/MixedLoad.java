package io.holdfast.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.harness.Reply.Unavailable;
import io.holdfast.harness.Reply.Unknown;
import io.holdfast.harness.RetryingClient;
import io.holdfast.harness.ServiceGap;
import io.holdfast.linearizability.QueueAudit;
import io.holdfast.testing.Eventually;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Clients that use locks, a queue and a cache in turn during a fault. Each client has its own lock, entry and
 * messages, so it can verify every acknowledged write.
 */
public final class MixedLoad implements AutoCloseable {

    /** Longer than an election. A request that hangs on an unresponsive node is then retried on another. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration DECISION_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration SESSION_TTL = Duration.ofMinutes(30);
    private static final Duration VISIBILITY = Duration.ofSeconds(10);
    private static final int BATCH = 3;
    private static final int REQUESTS_PER_TURN = 7;
    private static final int OPERATIONS_PER_BACKLOG_TURN = 3;
    private static final int DRAIN_BATCH = 100;

    private final Supplier<List<String>> nodes;
    private final boolean keepsBacklog;
    private final HttpApi http;
    private final String queue;
    private final String cache;
    private final List<Client> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final QueueAudit audit = new QueueAudit();
    private final Collection<Long> writes = new ConcurrentLinkedQueue<>();
    private final Queue<String> findings = new ConcurrentLinkedQueue<>();
    private final AtomicInteger requests = new AtomicInteger();
    private final ConcurrentMap<String, Integer> failures = new ConcurrentHashMap<>();
    private final LoadPhases phases = new LoadPhases(() -> assertThat(findings).isEmpty());
    private final LoadThrottle throttle = new LoadThrottle();
    private volatile boolean stopping;

    /**
     * Starts the clients immediately.
     *
     * @param nodes the nodes to use; each client begins with a different one
     */
    public MixedLoad(List<String> nodes, Function<String, URI> urlOf, String name, int clients) {
        this(() -> nodes, new HttpApi(urlOf, REQUEST_TIMEOUT), name, clients, false);
    }

    /**
     * Starts throttled clients whose messages stay in the queue until {@link #conclude}.
     *
     * @param nodes supplies the nodes that are currently available
     * @param http is closed with this load
     */
    public static MixedLoad withBacklog(Supplier<List<String>> nodes, HttpApi http, String name, int clients) {
        return new MixedLoad(nodes, http, name, clients, true);
    }

    private MixedLoad(Supplier<List<String>> nodes, HttpApi http, String name, int clients, boolean keepsBacklog) {
        this.nodes = nodes;
        this.http = http;
        this.keepsBacklog = keepsBacklog;
        this.queue = "/api/v1/queues/" + name;
        this.cache = "/api/v1/caches/" + name;
        var owner = new Client(name + "-owner", 0);
        owner.put(queue, Map.of("visibility", VISIBILITY.toSeconds() + "s", "backoff", "0s"));
        owner.put(cache, Map.of());
        for (int number = 1; number <= clients; number++) {
            this.clients.add(new Client(name + "-" + number, number));
        }
        for (var client : this.clients) {
            threads.add(Thread.ofVirtual().name(client.name).start(client));
        }
    }

    /** Throttles the clients while the action runs, to leave CPU time for the nodes that it starts or moves. */
    public void spare(Runnable start) {
        throttle.during(start);
    }

    /** How many mutations have been acknowledged. */
    public int writes() {
        return writes.size();
    }

    /** The number of attempts, including failed ones. */
    public int requests() {
        return requests.get();
    }

    /** Counts the attempts that the cluster failed, by cause. Attempts to reach a stopped node are not counted. */
    public Map<String, Integer> failures() {
        return Map.copyOf(failures);
    }

    /** How often writes on this home node have waited for a node's lease to expire, since it started. */
    public int leaseWaits(String node) {
        return http.get(node, cache + "/stats") instanceof Answered stats
                ? stats.body().path("invalidations").path("leaseWaits").asInt()
                : 0;
    }

    public ServiceGap longestGap(long fromNanos, long toNanos) {
        return ServiceGap.longest(fromNanos, toNanos, writes);
    }

    /** Waits for this many new writes, through any nodes. */
    public void awaitWrites(int more, Duration limit) {
        phases.await(more, List.of(), limit);
    }

    /** Also requires successful requests through every node. There must be at least as many clients as nodes. */
    public void awaitWritesThroughAllNodes(int more, Duration limit) {
        phases.await(more, nodes.get(), limit);
    }

    /** Waits for new writes through every available node. */
    public void awaitService() {
        awaitWritesThroughAllNodes(clients.size(), DECISION_TIMEOUT);
    }

    /** Waits for all clients to stop; fails if acknowledged data is missing or unexpected data is present. */
    public void conclude() {
        stop();
        var last = new Client(queue + "-last", 0);
        Eventually.until(
                STOP_TIMEOUT,
                "all messages to be settled",
                () -> {
                    int received;
                    do {
                        received = last.receive(DRAIN_BATCH);
                    } while (received == DRAIN_BATCH && findings.isEmpty());
                    return audit.outstanding();
                },
                left -> left == 0);
        for (var client : clients) {
            nodes.get().forEach(client::lookAt);
        }
        findings.addAll(audit.findings());
        assertThat(findings).isEmpty();
    }

    private void stop() {
        stopping = true;
        try {
            for (var thread : threads) {
                if (!thread.join(STOP_TIMEOUT)) {
                    throw new AssertionError(thread.getName() + " did not stop");
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while stopping the clients", e);
        }
    }

    @Override
    public void close() {
        stopping = true;
        http.close();
    }

    /** The client stops after an unexpected response. */
    private final class Client implements Runnable {

        private final String name;
        private final RetryingClient.Failover failover;
        private final String session;
        private int asked;
        private int sent;
        private int value;
        private long token;

        private Client(String name, int number) {
            this.name = name;
            this.failover = new RetryingClient.Failover(nodes, number, phases);
            this.session = RetryingClient.openSession(new LocksApi(http), List.copyOf(nodes.get()), name, SESSION_TTL);
        }

        @Override
        public void run() {
            try {
                while (!stopping && findings.isEmpty()) {
                    lock();
                    store();
                    if (keepsBacklog) {
                        send(1, null);
                        LoadThrottle.restAlways(clients.size(), OPERATIONS_PER_BACKLOG_TURN);
                    } else {
                        send(BATCH, name);
                        receive(2 * BATCH);
                        throttle.rest(clients.size(), REQUESTS_PER_TURN);
                    }
                }
            } catch (RuntimeException | AssertionError e) {
                findings.add(name + " gave up: " + e);
            }
        }

        private void lock() {
            var lock = "/api/v1/locks/" + name;
            var granted = post(lock + "/acquire", Map.of("session", session, "owner", name));
            long before = token;
            token = Long.parseLong(granted.path("token").asString("0"));
            expect(token > before, "the token of " + lock + " was " + before + ", then came " + granted);
            expect(granted.path("holdCount").asInt() == 1, "not released earlier: " + granted);
            post(lock + "/release", Map.of("session", session, "owner", name, "token", Long.toString(token)));
        }

        private void send(int count, @Nullable String group) {
            var batch = new ArrayList<QueueAudit.Message>();
            for (int i = 0; i < count; i++) {
                batch.add(audit.sending(name + "-" + sent, group, sent));
                sent++;
            }
            var drafts = batch.stream()
                    .map(message -> group == null
                            ? Map.of("body", message.toString())
                            : Map.of("body", message.toString(), "group", group))
                    .toList();
            var taken =
                    post(queue + "/messages/batch", Map.of("messages", drafts)).path("messages");
            for (int i = 0; i < count; i++) {
                expect(taken.path(i).path("status").asInt() == 201, "not taken: " + taken);
            }
            batch.forEach(QueueAudit.Message::acknowledged);
        }

        private int receive(int max) {
            long from = System.nanoTime();
            var messages = post(queue + "/receive", Map.of("max", max)).path("messages");
            var times = new QueueAudit.Times(from, System.nanoTime(), VISIBILITY.toNanos());
            var got = new ArrayList<QueueAudit.Delivery>();
            var receipts = new ArrayList<String>();
            for (var message : messages) {
                var delivery = audit.delivered(
                        message.path("body").asString(""),
                        message.path("id").asString(""),
                        name,
                        message.path("attempt").asInt(),
                        times);
                if (delivery != null) {
                    got.add(delivery);
                    receipts.add(message.path("receipt").asString(""));
                }
            }
            if (got.isEmpty()) {
                return 0;
            }
            got.forEach(delivery -> delivery.settling(System.nanoTime()));
            var outcomes = post(queue + "/settle", Map.of("acks", receipts)).path("outcomes");
            for (int i = 0; i < got.size(); i++) {
                var outcome = outcomes.path(i).path("outcome").asString("");
                if (outcome.equals("done") || outcome.equals("already")) {
                    got.get(i).acked(System.nanoTime());
                } else {
                    // The visibility timeout expired, and another consumer has the message.
                    expect(outcome.equals("stale"), "settled: " + outcomes);
                }
            }
            return got.size();
        }

        private void store() {
            value++;
            put(entry(), Map.of("v", value));
            var seen = decided("GET " + entry(), node -> http.get(node, entry()));
            expect(seen.body().path("v").asInt() == value, entry() + " should be " + value + " but is " + seen);
        }

        /** Checks that this node returns the last written state. */
        private void lookAt(String node) {
            Eventually.until(
                    DECISION_TIMEOUT,
                    entry() + " at " + node + " to be " + value,
                    () -> http.get(node, entry()),
                    reply -> reply instanceof Answered seen
                            && seen.body().path("v").asInt() == value);
        }

        private String entry() {
            return cache + "/entries/" + name;
        }

        private JsonNode post(String path, Map<String, ?> body) {
            var key = name + "-" + asked++;
            return write("POST " + path, node -> http.post(node, path, body, key));
        }

        private void put(String path, Map<String, ?> body) {
            var key = name + "-" + asked++;
            write("PUT " + path, node -> http.put(node, path, body, key));
        }

        private JsonNode write(String what, Function<String, Reply> attempt) {
            var phase = phases.current();
            var answered = decided(what, attempt);
            if (answered.status() / 100 == 2) {
                writes.add(System.nanoTime());
                phase.countOperation();
            } else {
                findings.add(name + " got an unexpected response to " + what + ": " + answered);
            }
            return answered.body();
        }

        private Answered decided(String what, Function<String, Reply> attempt) {
            return failover.require(DECISION_TIMEOUT, what, node -> counted(attempt.apply(node)));
        }

        private Reply counted(Reply reply) {
            requests.incrementAndGet();
            switch (reply) {
                case Answered _ -> {}
                case Unavailable(var why) -> {
                    if (!why.startsWith("cannot connect")) {
                        failures.merge(why, 1, Integer::sum);
                    }
                }
                case Unknown(var why) -> failures.merge(why, 1, Integer::sum);
            }
            return reply;
        }

        private void expect(boolean whether, String otherwise) {
            if (!whether) {
                findings.add(otherwise);
            }
        }
    }

    @Override
    public String toString() {
        return "%d requests, %d writes, failures: %s"
                .formatted(
                        requests(),
                        writes(),
                        failures.entrySet().stream()
                                .map(it -> it.getValue() + " x " + it.getKey())
                                .collect(Collectors.joining(", ")));
    }
}
