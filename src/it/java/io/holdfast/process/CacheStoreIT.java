package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.WRITE_BACK_STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.node.JsonNodeFactory;

/** Kills nodes during write-back of a cache that is backed by a real Redis and exceeds its size limit. */
@NeedsRedis
@Timeout(600)
class CacheStoreIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String CACHE = "/api/v1/caches/users";
    private static final int KEYS = 20;
    private static final int BYTES = 3_000;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @TempDir
    private Path directory;

    private RedisServer redis;
    private ProcessCluster cluster;
    private HttpApi http;
    private ClusterUser operator;
    private final Map<String, Integer> written = new TreeMap<>();
    private int requests;

    @BeforeEach
    void open() throws IOException {
        redis = new RedisServer(directory);
        cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("cache-store", 3)
                .with("holdfast.cache.redis.enabled", true)
                .with("holdfast.diagnosis.write-back-wait", "1s")
                .with("spring.data.redis.port", redis.port())));
        http = new HttpApi(cluster::url, Duration.ofSeconds(10));
        operator = new ClusterUser(cluster, "");
    }

    @AfterEach
    void close() {
        http.close();
        operator.close();
        redis.close();
    }

    @Test
    @FindingScenario(WRITE_BACK_STALLED)
    void nothingIsLostWhenLeadersAreKilledWhileTheyWriteBack() {
        // Far less than the total size of the entries, so most exist only in Redis.
        var settings = Map.of("backing", "redis", "maxBytes", BYTES);
        decided("the cache to exist", key -> http.put("n1", CACHE, settings, key));

        for (var victim : cluster.names()) {
            write(victim, 0);
            cluster.kill(victim);
            // Writes continue on the remaining nodes, which take over the groups of the killed node.
            var other = cluster.namesWithout(victim).getFirst();
            write(other, KEYS / 2);
            if (victim.equals("n3")) {
                stallWriteBackOn(victim);
            }
            cluster.start(victim);
            cluster.awaitReady();
        }

        written.forEach((name, value) -> {
            var node = cluster.names().get(value % 3);
            var read = decided(name + " to be read", _ -> http.get(node, CACHE + "/entries/" + name));
            assertThat(read.body().path("value").asInt(-1)).as(name).isEqualTo(value);
        });
        operator.awaitGone(WRITE_BACK_STALLED, "cache orders");
        Eventually.until(TIMEOUT, "everything to be in Redis", () -> stats("dirty"), dirty -> dirty == 0);
        Eventually.until(
                TIMEOUT, "the cache to be within its size limit", () -> stats("bytes"), bytes -> bytes <= BYTES);
    }

    /** Runs the node without Redis, until it leads a group and the diagnosis reports that. */
    private void stallWriteBackOn(String node) {
        operator.put("/caches/orders", Map.of("backing", "redis"));
        cluster.start(node, Map.of("holdfast.cache.redis.enabled", "false"));
        cluster.awaitReady();
        var keys = new AtomicInteger();
        try (var _ = new Repeater(() -> operator.put("/caches/orders/entries/" + keys.incrementAndGet(), Map.of()))) {
            var stalled = operator.awaitFinding(WRITE_BACK_STALLED, "cache orders", "redis.enabled=true");
            assertThat(stalled.summary()).contains(node);
        }
        cluster.kill(node);
    }

    private void write(String node, int from) {
        for (int i = from; i < KEYS; i++) {
            int value = requests;
            var name = "key" + i;
            var entry = Map.of("value", value, "filling", "x".repeat(200));
            decided(name + " to be written", key -> http.put(node, CACHE + "/entries/" + name, entry, key));
            written.put(name, value);
        }
    }

    /** Retries writes that are rejected because the cache is full or write-back is lagging. */
    private Answered decided(String what, Function<String, Reply> request) {
        var attempt = new int[1];
        var first = "store-" + requests++;
        return (Answered) Eventually.until(
                TIMEOUT,
                what,
                () -> {
                    var reply = request.apply(first + "-" + attempt[0]);
                    boolean isFull = reply instanceof Answered answered
                            && (answered.status() == 429 || answered.status() == 507);
                    attempt[0] += isFull ? 1 : 0;
                    return isFull ? new Reply.Unavailable("no room") : reply;
                },
                Answered.class::isInstance);
    }

    private long stats(String name) {
        var stats = http.get("n1", CACHE + "/stats") instanceof Answered answered
                ? answered.body()
                : JsonNodeFactory.instance.objectNode();
        return stats.path(name).asLong(-1);
    }
}
