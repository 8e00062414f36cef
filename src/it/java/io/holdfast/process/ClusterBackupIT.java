package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;

/**
 * Takes a backup through one node while clients write through all, and restores it to a single-node cluster, also with
 * a different number of data groups.
 */
@Timeout(300)
@Tag(Lane.STORAGE)
class ClusterBackupIT {

    private static final int CLIENTS = 16;
    private static final int PERMITS = 10_000;
    private static final int WRITES_BEFORE = 10;
    private static final int WRITES_AFTER = 5;
    private static final String DATA_GROUPS = "holdfast.data-groups";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @TempDir
    private Path work;

    /** The acknowledged results per client: the number of writes of each kind, and the highest tokens. */
    private final Map<Integer, AtomicInteger> acknowledged = new ConcurrentSkipListMap<>();

    private final Map<String, Long> tokens = new ConcurrentSkipListMap<>();
    private volatile boolean stopping;

    /** The data group counts of the original cluster, and of the restored ones. */
    static List<Arguments> dataGroups() {
        return List.of(Arguments.of(3, List.of(1, 3)), Arguments.of(1, List.of(3)));
    }

    @ParameterizedTest
    @MethodSource("dataGroups")
    void restoreContainsAllAcknowledgedWritesWithoutDuplicates(int dataGroups, List<Integer> nextDataGroups)
            throws Exception {
        var archive = work.resolve("backup.tar");
        Map<Integer, Integer> before = new TreeMap<>();
        try (var old = ARTIFACTS.of(
                        ProcessCluster.open(ClusterPlan.of("saved", 3).with(DATA_GROUPS, dataGroups)));
                var http = new HttpApi(old::url, REQUEST_TIMEOUT)) {
            answered(() -> http.put("n1", "/api/v1/queues/jobs", Map.of("shards", 3), "queue"));
            answered(() -> http.put("n1", "/api/v1/caches/users", Map.of(), "cache"));
            answered(() -> http.put("n1", "/api/v1/semaphores/seats", Map.of("permits", PERMITS), "semaphore"));
            var clients = start(http);
            awaitWrites(WRITES_BEFORE);
            acknowledged.forEach((client, count) -> before.put(client, count.get()));
            save(old, "n2", archive);
            awaitWrites(WRITES_AFTER);
            stopping = true;
            for (var client : clients) {
                assertThat(client.join(TIMEOUT)).isTrue();
            }
        }

        nextDataGroups.forEach(next -> assertRestored(archive, next, before));
    }

    private void assertRestored(Path archive, int dataGroups, Map<Integer, Integer> before) {
        var plan =
                ClusterPlan.of("restored", 1).with("holdfast.restore", archive).with(DATA_GROUPS, dataGroups);
        try (var restored = ARTIFACTS.of(ProcessCluster.open(plan));
                var http = new HttpApi(restored::url, REQUEST_TIMEOUT)) {
            assertThat(answered(() -> http.get("n1", "/api/v1/semaphores/seats"))
                            .path("permits")
                            .asInt())
                    .isEqualTo(PERMITS);
            assertMessages(received(http), before);
            for (var client : before.keySet()) {
                long value =
                        answered(() -> http.get("n1", entry(client))).path("v").asLong();
                assertThat(value).as("the entry of client %d", client).isBetween((long) before.get(client), (long)
                        sent(client));
                acquire(http, client, "again")
                        .forEach((name, token) -> assertThat(token).as(name).isGreaterThan(tokens.get(name)));
            }
        }
    }

    private List<Thread> start(HttpApi http) {
        var threads = new ArrayList<Thread>();
        for (int client = 0; client < CLIENTS; client++) {
            int number = client;
            acknowledged.put(number, new AtomicInteger());
            threads.add(Thread.ofVirtual().start(() -> {
                while (!stopping) {
                    write(http, number, acknowledged.get(number).get() + 1);
                    acknowledged.get(number).incrementAndGet();
                }
            }));
        }
        return threads;
    }

    private void write(HttpApi http, int client, int turn) {
        var node = "n" + (1 + (client + turn) % 3);
        var key = client + "-" + turn;
        answered(() -> http.post(
                node,
                "/api/v1/queues/jobs/messages/batch",
                Map.of("messages", List.of(Map.of("body", key, "group", "client-" + client))),
                "send-" + key));
        answered(() -> http.put(node, entry(client), Map.of("v", turn), "put-" + key));
        tokens.putAll(acquire(http, client, key));
    }

    /** Tokens by resource name. The holds belong to a session, which the restored cluster does not have. */
    private static Map<String, Long> acquire(HttpApi http, int client, String key) {
        var owner = client + "-" + key;
        return Map.of(
                "lock " + client,
                token(http, "locks/" + owner + "/acquire", Map.of("owner", owner), "token"),
                "permit " + client,
                token(http, "semaphores/seats/acquire", Map.of("owner", owner), "token"),
                "term " + client,
                token(http, "elections/" + owner + "/campaign", Map.of("candidate", owner), "term"));
    }

    private static long token(HttpApi http, String path, Map<String, String> body, String field) {
        return answered(() -> http.post("n1", "/api/v1/" + path, body, path.replace('/', '-') + body.hashCode()))
                .path(field)
                .asLong();
    }

    private static String entry(int client) {
        return "/api/v1/caches/users/entries/client-" + client;
    }

    /** An upper bound on the client's writes: the last one may have been sent but not acknowledged. */
    private int sent(int client) {
        return acknowledged.get(client).get() + 1;
    }

    private void awaitWrites(int more) {
        Map<Integer, Integer> from = new TreeMap<>();
        acknowledged.forEach((client, count) -> from.put(client, count.get()));
        Eventually.until(
                TIMEOUT,
                more + " writes of each client",
                () -> acknowledged.toString(),
                _ -> from.entrySet().stream()
                        .allMatch(one -> acknowledged.get(one.getKey()).get() >= one.getValue() + more));
    }

    private static void save(ProcessCluster cluster, String node, Path archive)
            throws IOException, InterruptedException {
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(cluster.url(node).resolve("/api/v1/backup"))
                    .build();
            long end = System.nanoTime() + TIMEOUT.toNanos();
            var response = client.send(request, BodyHandlers.ofByteArray());
            // A backup needs a leader in every group.
            while ((response.statusCode() == 503 || response.statusCode() == 504) && System.nanoTime() < end) {
                Thread.sleep(200);
                response = client.send(request, BodyHandlers.ofByteArray());
            }
            assertThat(response.statusCode()).isEqualTo(200);
            Files.write(archive, response.body());
        }
    }

    /** A shard is saved atomically, so the backup has a gapless prefix of each client's messages. */
    private void assertMessages(Map<Integer, List<Integer>> received, Map<Integer, Integer> before) {
        before.forEach((client, count) -> {
            var turns = received.getOrDefault(client, List.of());
            assertThat(turns).as("messages of client %d", client).hasSizeBetween(count, sent(client));
            for (int i = 0; i < turns.size(); i++) {
                assertThat(turns.get(i)).isEqualTo(i + 1);
            }
        });
    }

    private static Map<Integer, List<Integer>> received(HttpApi http) {
        Map<Integer, List<Integer>> turns = new TreeMap<>();
        for (int next = 0; ; next++) {
            int round = next;
            var messages = answered(() ->
                            http.post("n1", "/api/v1/queues/jobs/receive", Map.of("max", 100), "receive-" + round))
                    .path("messages");
            if (messages.isEmpty()) {
                return turns;
            }
            var receipts = new ArrayList<String>();
            for (var message : messages) {
                var parts = message.path("body").asString().split("-");
                turns.computeIfAbsent(Integer.parseInt(parts[0]), _ -> new ArrayList<>())
                        .add(Integer.parseInt(parts[1]));
                receipts.add(message.path("receipt").asString());
            }
            answered(() -> http.post("n1", "/api/v1/queues/jobs/settle", Map.of("acks", receipts), "settle-" + round));
        }
    }

    /** Retries a request without a definite outcome, with the same idempotency key. */
    private static JsonNode answered(Supplier<Reply> request) {
        var reply = Eventually.until(TIMEOUT, "an answer", request, answer -> answer instanceof Answered);
        assertThat(reply)
                .isInstanceOfSatisfying(
                        Answered.class,
                        answer -> assertThat(answer.status() / 100)
                                .as(answer.toString())
                                .isEqualTo(2));
        return ((Answered) reply).body();
    }
}
