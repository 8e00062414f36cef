package io.holdfast.process;

import static io.holdfast.harness.RoleCluster.API;
import static io.holdfast.harness.RoleCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.ClientAccess;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.RoleCluster;
import io.holdfast.testing.Eventually;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Tests the HTTP API at a data node and an edge node, with API keys. One data group is only on the data node. */
@Timeout(600)
class NodeRolesIT {

    private static final ClientAccess ADMIN = ClientAccess.OPEN.with("hf_00000000000000aa_" + "A".repeat(43));

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    private static ProcessCluster processes;
    private static RoleCluster cluster;
    private static HttpClient client;

    @BeforeAll
    static void open() {
        client = ADMIN.client().build();
        processes = ARTIFACTS.of(ProcessCluster.open(RoleCluster.plan("roles", 1)
                .watchedBy(ADMIN)
                .with("holdfast.data-groups", 2)
                .with("holdfast.data-replicas", 1)
                .with("holdfast.security.authentication", "required")
                .with("holdfast.security.cluster-secret", "0123456789abcdef".repeat(4))
                .with("holdfast.security.admin-key", ADMIN.key())));
        cluster = new RoleCluster(processes, ADMIN);
        cluster.join("d1", "data");
        cluster.join("e1", "edge");
        processes.awaitReady();
        cluster.awaitBalance(2);
    }

    @AfterAll
    static void close() {
        client.shutdownNow();
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"d1", "e1"})
    void everyCollectionCanBeRead(String node) {
        for (var path : List.of(
                "locks",
                "sessions",
                "semaphores",
                "elections",
                "groups",
                "queues",
                "caches",
                "keys",
                "me",
                "events",
                "wait-graph",
                "deadlocks",
                "cache-nodes",
                "cache-clients",
                "cluster?figures=true")) {
            assertThat(cluster.get(node, "/" + path).isObject()).as(path).isTrue();
        }
        assertThat(cluster.standings(node)).isEqualTo(Map.of("n1", "VOTER", "d1", "DATA", "e1", "EDGE"));
        assertThat(send(request(node, "/actuator/prometheus")).body())
                .containsPattern("holdfast_raft_role.*group=.coordination.*role=.absent.* 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"d1", "e1"})
    void fencedSendRequiresTheCurrentToken(String node) {
        var queue = "/queues/" + node;
        cluster.put(node, queue, Map.of("shards", 2));
        long token = cluster.post(node, "/locks/" + node + "/acquire", Map.of("owner", "o", "ttl", "10m"))
                .path("token")
                .asLong();
        LongFunction<Integer> status = fence -> send(request(node, API + queue + "/messages")
                        .header("If-Fence", "lock=" + node + ";token=" + fence)
                        .header("Idempotency-Key", node + fence)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString("1")))
                .statusCode();

        assertThat(status.apply(token + 1)).isEqualTo(412);
        assertThat(status.apply(token)).isEqualTo(201);
        assertThat(cluster.post(node, queue + "/receive", Map.of("max", 10)).path("messages"))
                .hasSize(1);
    }

    @Test
    void edgeNodeServesHitsAndSeesEveryWrite() {
        cluster.put("e1", "/caches/c", Map.of());
        for (int value = 0; value < 12; value++) {
            var entry = "/caches/c/entries/k" + value % 4;
            cluster.put("d1", entry, Map.of("v", value));
            assertThat(cluster.get("e1", entry).path("v").asInt()).isEqualTo(value);
            Eventually.until(
                    TIMEOUT,
                    "a hit",
                    () -> send(request("e1", API + entry))
                            .headers()
                            .firstValue("Cache-Status")
                            .orElse(""),
                    status -> status.contains("e1; hit"));
        }
    }

    @Test
    void edgeNodeAcceptsANewKeyUntilItIsRevoked() {
        var created = cluster.post("n1", "/keys", Map.of("principal", "shop", "role", "reader"));
        try (var reader = new HttpApi(
                processes::url, TIMEOUT, ADMIN.with(created.path("token").asString()))) {
            Supplier<Integer> status = () ->
                    RoleCluster.answer(_ -> reader.get("e1", API + "/locks/x")).status();
            assertThat(status.get()).isEqualTo(200);
            RoleCluster.succeed(key -> cluster.http()
                    .delete("n1", API + "/keys/" + created.path("key").asString(), key));
            Eventually.until(TIMEOUT, "the key to be rejected", status, code -> code == 401);
        }
    }

    @Test
    void edgeNodeRelaysAnEventStream() throws Exception {
        var request = request("e1", API + "/events?prefix=streamed").header("Accept", "text/event-stream");
        try (var lines = client.send(request.build(), BodyHandlers.ofLines()).body()) {
            cluster.post("n1", "/locks/streamed/acquire", Map.of("owner", "o", "ttl", "10m"));
            assertThat(lines.filter(line -> line.startsWith("event:")).findFirst())
                    .contains("event: lock.granted");
        }
    }

    /** No node has both data groups. */
    @ParameterizedTest
    @ValueSource(strings = {"n1", "d1", "e1"})
    void cacheEventStreamCoversGroupsOnOtherNodes(String node) throws Exception {
        var cache = "/caches/followed-" + node;
        var keys = IntStream.range(0, 12).mapToObj(number -> "k" + number).toList();
        cluster.put(node, cache, Map.of());
        var request = request(node, API + cache + "/events").header("Accept", "text/event-stream");
        try (var lines = client.send(request.build(), BodyHandlers.ofLines()).body()) {
            keys.forEach(key -> cluster.put(node, cache + "/entries/" + key, Map.of()));

            var events = lines.filter(line -> line.startsWith("data:") && line.contains("cache.written"))
                    .limit(keys.size())
                    .map(line -> JsonMapper.shared().readTree(line.substring("data:".length())))
                    .toList();

            assertThat(events).map(event -> event.path("key").asString()).containsExactlyInAnyOrderElementsOf(keys);
            assertThat(events).map(event -> event.path("group").asString()).contains("data-0", "data-1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"data-0", "data-1"})
    void eventsOfADataGroupAreTheSameOnAllNodes(String group) {
        var name = "same-" + group;
        cluster.put("n1", "/caches/" + name, Map.of());
        for (int key = 0; key < 12; key++) {
            cluster.put("n1", "/caches/" + name + "/entries/k" + key, Map.of());
        }
        cluster.post("n1", "/caches/" + name + "/purge", Map.of("tags", List.of("a", "b")));
        var feed = "/events?since=oldest&types=cache.written,cache.purged&group=" + group + "&prefix=" + name;

        var events = cluster.get("e1", feed).path("events");

        assertThat(events.findValuesAsString("type")).contains("cache.written", "cache.purged");
        assertThat(cluster.get("n1", feed).path("events")).isEqualTo(events);
        assertThat(cluster.get("d1", feed).path("events")).isEqualTo(events);
    }

    @Test
    void backupAndVerificationAtAnEdgeNodeCoverAllGroups() {
        var backup = send(request("e1", API + "/backup"));

        assertThat(backup.statusCode()).isEqualTo(200);
        assertThat(backup.body()).contains("coordination/", "data-0/", "data-1/");
        assertThat(cluster.post("e1", "/cluster/verify", Map.of()).toString())
                .contains("coordination", "data-0", "data-1");
    }

    private static HttpRequest.Builder request(String node, String path) {
        return ADMIN.request(processes.url(node).resolve(path)).timeout(TIMEOUT);
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) {
        return Eventually.until(
                TIMEOUT,
                "a definite response",
                () -> client.sendAsync(request.build(), BodyHandlers.ofString()).join(),
                response -> response.statusCode() < 503);
    }
}
