package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Progress;
import io.holdfast.harness.Reply;
import io.holdfast.harness.ResidentMemory;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/**
 * One principal uses ever new guarded lock names and cache keys, on nodes with the launcher's heap. Meanwhile no lock
 * or send of another principal may be rejected. Run by {@code ./holdfast prove load}; the sizes are the properties
 * {@code holdfast.capacity.*}.
 */
@Timeout(value = 6, unit = TimeUnit.HOURS)
class CapacityTrial {

    private static final int LOCKS = Integer.getInteger("holdfast.capacity.locks", 1_000_000);
    private static final int KEYS = Integer.getInteger("holdfast.capacity.keys", 10_000_000);
    private static final int NODES = Integer.getInteger("holdfast.capacity.nodes", 3);

    /** If set, the keys must exceed this share of the heap. */
    private static final @Nullable Integer STATE_PERCENT = Integer.getInteger("holdfast.capacity.state-percent");

    private static final int LOCKS_PER_BATCH = 50;
    private static final int KEYS_PER_BATCH = 1_000;
    private static final int LOCK_THREADS = 32;
    private static final int CACHE_THREADS = 2;
    private static final Duration RETRY_LIMIT = Duration.ofMinutes(2);
    private static final ClientAccess ADMIN = ClientAccess.OPEN.with("hf_0123456789abcdef_" + "A".repeat(43));

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @Test
    void newNamesOfOnePrincipalDoNotStopAnother() throws Exception {
        var cluster = ARTIFACTS.of(ProcessCluster.withoutRelays(ClusterPlan.of("capacity", NODES)
                .withJvmOption("-Xmx512m")
                .withJvmOption("-XX:TieredStopAtLevel=4")
                .withJvmOption(ResidentMemory.JVM_OPTION)
                .withJvmOption("-XX:+ExitOnOutOfMemoryError")
                .with("holdfast.verify.interval", "10m")
                .with("holdfast.memory.state-percent", Objects.requireNonNullElse(STATE_PERCENT, 50))
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "s".repeat(32))
                .with("holdfast.security.admin-key", ADMIN.key())
                .watchedBy(ADMIN)));
        cluster.names().forEach(cluster::start);
        cluster.awaitReady();
        var node = cluster.awaitLeader();
        try (var admin = new Client(cluster, node, ADMIN);
                var bulk = new Client(cluster, node, admin.createKey("bulk"));
                var billing = new Client(cluster, node, admin.createKey("billing"));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            bulk.define("caches/users");
            billing.define("queues/invoices");
            System.out.println("resident bytes before: " + ResidentMemory.byOwner(cluster.pid(node)));
            long begun = System.nanoTime();
            var work = new ArrayList<Future<?>>();
            work.addAll(repeat(
                    "lock names", threads, LOCK_THREADS, LOCKS / LOCKS_PER_BATCH, batch -> useLocks(bulk, batch)));
            work.addAll(repeat(
                    "cache keys", threads, CACHE_THREADS, KEYS / KEYS_PER_BATCH, batch -> putEntries(bulk, batch)));
            int rounds;
            try {
                rounds = billUntilDone(billing, work);
            } finally {
                threads.shutdownNow();
            }

            var report = admin.call(_ -> admin.http.get(node, "/api/v1/cluster/capacity"));
            System.out.printf(
                    "%d lock names and %d cache keys in %d s with retries %s; %d rounds of billing with retries %s%n",
                    LOCKS,
                    KEYS,
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun),
                    bulk.retries,
                    rounds,
                    billing.retries);
            System.out.println("resident bytes after: " + ResidentMemory.byOwner(cluster.pid(node)));
            System.out.println(ResidentMemory.trim(cluster.pid(node)));
            report.path("limits").forEach(System.out::println);
            // A leader change is not a rejection.
            assertThat(billing.retries.keySet())
                    .as("retries of the other principal")
                    .isSubsetOf("unavailable");
            assertThat(report.path("missing")).isEmpty();
            if (STATE_PERCENT != null) {
                var stats = admin.call(_ -> admin.http.get(node, "/api/v1/caches/users/stats"));
                assertThat(stats.required("entries").asInt())
                        .as("entries after eviction")
                        .isLessThan(KEYS);
            }
            assertThat(cluster.names()).allMatch(cluster::isRunning);
        }
    }

    private static List<Future<?>> repeat(
            String what, ExecutorService threads, int count, int batches, IntConsumer work) {
        var next = new AtomicInteger();
        return Stream.<Future<?>>generate(() -> threads.submit(() -> {
                    for (int batch = next.getAndIncrement(); batch < batches; batch = next.getAndIncrement()) {
                        work.accept(batch);
                        if ((batch + 1) % Math.ceilDiv(batches, 20) == 0) {
                            Progress.report("%d %% of the %s".formatted(100L * (batch + 1) / batches, what));
                        }
                    }
                }))
                .limit(count)
                .toList();
    }

    private static void useLocks(Client bulk, int batch) {
        var session = bulk.openSession();
        var operations = IntStream.range(0, LOCKS_PER_BATCH)
                .mapToObj(i -> Map.of("lock", "order-" + batch + "-" + i, "acquire", Map.of("session", session)))
                .toList();
        for (var result :
                bulk.post("locks/batch", Map.of("operations", operations)).path("results")) {
            putFenced(bulk, result);
        }
        bulk.delete("sessions/" + session);
    }

    /** The hash tag sends all tokens to one data group. */
    private static void putFenced(Client client, JsonNode grant) {
        var entry = Map.of("key", "{orders}" + grant.findValue("lock").asString(), "value", "paid");
        client.postFenced("caches/users/entries/batch-put", Map.of("items", List.of(entry)), grant);
    }

    private static void putEntries(Client bulk, int batch) {
        var items = IntStream.range(0, KEYS_PER_BATCH)
                .mapToObj(i -> Map.of("key", "user-" + batch + "-" + i, "value", "v".repeat(100)))
                .toList();
        bulk.post("caches/users/entries/batch-put", Map.of("items", items));
    }

    /** Sends under a new lock in each round, and under one whose token becomes the oldest of all. */
    private static int billUntilDone(Client billing, List<Future<?>> work) throws Exception {
        var lasting = billing.openSession();
        var ledger = billing.post("locks/ledger/acquire", Map.of("session", lasting));
        int rounds = 0;
        for (; !work.isEmpty(); rounds++) {
            var session = billing.openSession();
            var invoice = billing.post("locks/invoice-" + rounds + "/acquire", Map.of("session", session));
            billing.postFenced("queues/invoices/messages", Map.of("invoice", rounds), invoice);
            billing.postFenced("queues/invoices/messages", Map.of("ledger", rounds), ledger);
            billing.delete("sessions/" + session);
            billing.post("sessions/" + lasting + "/keepalive", Map.of());
            for (var done : work.stream().filter(Future::isDone).toList()) {
                done.get();
                work.remove(done);
            }
            Thread.sleep(100);
        }
        putFenced(billing, ledger);
        return rounds;
    }

    /** One principal. It retries temporary failures under the same key, and counts them. */
    private static final class Client implements AutoCloseable {

        private static final String API = "/api/v1/";

        private final HttpApi http;
        private final String node;
        private final Map<String, Integer> retries = new ConcurrentSkipListMap<>();

        Client(ProcessCluster cluster, String node, ClientAccess access) {
            this.http = new HttpApi(cluster::url, Duration.ofSeconds(20), access);
            this.node = node;
        }

        ClientAccess createKey(String principal) {
            return ADMIN.with(post("keys", Map.of("principal", principal, "role", "writer"))
                    .path("token")
                    .asString());
        }

        String openSession() {
            return post("sessions", Map.of("ttl", "10m")).path("session").asString();
        }

        void define(String path) {
            call(key -> http.put(node, API + path, Map.of(), key));
        }

        void delete(String path) {
            call(key -> http.delete(node, API + path, key));
        }

        JsonNode post(String path, Map<String, ?> body) {
            return call(key -> http.post(node, API + path, body, key));
        }

        void postFenced(String path, Map<String, ?> body, JsonNode grant) {
            var fence = "lock=" + grant.findValue("lock").asString() + ";token="
                    + grant.findValue("token").asString();
            call(key -> http.postFenced(node, API + path, body, key, fence));
        }

        JsonNode call(Function<String, Reply> request) {
            var key = UUID.randomUUID().toString();
            return ((Reply.Answered) Eventually.until(
                            RETRY_LIMIT, "a request to succeed", () -> request.apply(key), this::isSuccess))
                    .body();
        }

        private boolean isSuccess(Reply reply) {
            if (!(reply instanceof Reply.Answered answered)) {
                boolean isOverload = reply instanceof Reply.Unavailable(var why) && why.startsWith("429");
                retries.merge(isOverload ? "overloaded" : "unavailable", 1, Integer::sum);
                return false;
            }
            int worst = answered.body().findValues("status").stream()
                    .mapToInt(JsonNode::asInt)
                    .reduce(answered.status(), Math::max);
            if (worst >= 300) {
                assertThat(worst).as("%s", answered).isIn(429, 503, 504, 507);
                retries.merge(answered.body().findValue("code").asString(), 1, Integer::sum);
            }
            return worst < 300;
        }

        @Override
        public void close() {
            http.close();
        }
    }
}
