package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.harness.HttpApi;
import io.holdfast.harness.OnSharedCluster;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.RetryingClient;
import io.holdfast.testing.Eventually;
import io.holdfast.workload.LoadPhases;
import io.holdfast.workload.LoadThrottle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/** Publications, temporary queues and rates keep their guarantees when the leader of their data group is killed. */
@OnSharedCluster
@Timeout(600)
class TopicFailoverIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String TOPIC = "failover";
    private static final String QUEUE = "/api/v1/queues/failover-";
    private static final int PUBLISHERS = 4;
    private static final int PUBLICATIONS = 10 * PUBLISHERS;

    private final Set<String> published = ConcurrentHashMap.newKeySet();
    private final LoadPhases phases = new LoadPhases(() -> {});
    private final LoadThrottle throttle = new LoadThrottle();
    private volatile boolean finished;
    private ProcessCluster cluster;
    private HttpApi http;

    @BeforeEach
    void open(ProcessCluster shared) {
        cluster = shared;
        http = new HttpApi(cluster::url, Duration.ofSeconds(5));
    }

    @AfterEach
    void close() {
        http.close();
    }

    @Test
    void allSubscriptionsHoldTheSameSequenceAndTheRateIsNotReset() throws Exception {
        var session =
                post("/api/v1/sessions", Map.of("ttl", "10m")).path("session").asString();
        define("plain", Map.of("topic", TOPIC));
        define("temporary", Map.of("topic", TOPIC, "session", session));
        define(
                "rated",
                Map.of("topic", TOPIC, "visibility", "1h", "rate", Map.of("count", 1, "per", "1h", "burst", 3)));
        var leader = get(QUEUE + "plain/stats").at("/shards/0/leader").asString();

        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var publishers = IntStream.range(0, PUBLISHERS)
                    .mapToObj(_ -> threads.submit(this::publish))
                    .toList();
            try {
                phases.await(PUBLICATIONS, cluster.names(), TIMEOUT);
                assertThat(post(QUEUE + "rated/receive", Map.of("max", 2)).path("messages"))
                        .hasSize(2);
                cluster.kill(leader);
                phases.await(PUBLICATIONS, cluster.namesWithout(leader), TIMEOUT);
                assertThat(post(QUEUE + "rated/receive", Map.of("max", 10)).path("messages"))
                        .hasSize(1);
                throttle.during(() -> {
                    cluster.start(leader);
                    cluster.awaitReady();
                });
                phases.await(PUBLICATIONS, cluster.names(), TIMEOUT);
            } finally {
                finished = true;
            }
            for (var publisher : publishers) {
                publisher.get();
            }
        }

        assertThat(ids("plain"))
                .containsExactlyInAnyOrderElementsOf(published)
                .isEqualTo(ids("temporary"))
                .isEqualTo(ids("rated"));
    }

    private void publish() {
        while (!finished) {
            var phase = phases.current();
            var publication = post("/api/v1/topics/" + TOPIC + "/messages", Map.of());
            assertThat(published.add(publication.path("id").asString())).isTrue();
            phase.countOperation();
            throttle.rest(PUBLISHERS, LoadThrottle.WORKLOADS);
        }
    }

    private List<String> ids(String queue) {
        var ids = new ArrayList<String>();
        var query = "";
        while (query != null) {
            var page = get(QUEUE + queue + "/messages" + query);
            ids.addAll(page.findValuesAsString("id"));
            query = page.hasNonNull("cursor") ? "?cursor=" + page.path("cursor").asString() : null;
        }
        return ids;
    }

    private void define(String queue, Map<String, ?> settings) {
        Eventually.until(
                TIMEOUT,
                queue + " to be subscribed",
                () -> call((node, key) -> http.put(node, QUEUE + queue, settings, key)),
                defined -> defined.path("pendingShards").isEmpty());
    }

    private JsonNode post(String path, Map<String, ?> body) {
        return call((node, key) -> http.post(node, path, body, key));
    }

    private JsonNode get(String path) {
        return call((node, _) -> http.get(node, path));
    }

    /** Retries under one idempotency key, starting at a random node. */
    private JsonNode call(BiFunction<String, String, Reply> attempt) {
        var key = UUID.randomUUID().toString();
        var answer = new RetryingClient.Failover(cluster::names, key.charAt(0), phases)
                .decided(TIMEOUT, node -> attempt.apply(node, key))
                .orElseThrow();
        assertThat(answer.status()).as("%s", answer.body()).isBetween(200, 201);
        return answer.body();
    }
}
