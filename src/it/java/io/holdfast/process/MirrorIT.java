package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.MIRROR_FOREIGN;
import static io.holdfast.diagnosis.FindingCode.MIRROR_INCOMPLETE;
import static io.holdfast.diagnosis.FindingCode.REDIS_UNAVAILABLE;
import static io.lettuce.core.protocol.CommandType.XRANGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingScenario;
import io.holdfast.harness.ClusterPlan;
import io.holdfast.harness.FailureArtifacts;
import io.holdfast.harness.HttpApi;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.Reply.Answered;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import io.holdfast.workload.QueueJobs;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Restores queues from a real Redis after all nodes are lost; Redis also has a temporary outage. */
@NeedsRedis
@Timeout(600)
class MirrorIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String QUEUE = "/api/v1/queues/jobs";
    private static final String MIRROR = "redis mirror";
    private static final int SHARDS = 3;

    @RegisterExtension
    static final FailureArtifacts ARTIFACTS = new FailureArtifacts();

    @TempDir
    private Path directory;

    private RedisServer redis;
    private ProcessCluster cluster;
    private HttpApi http;
    private QueueJobs jobs;
    private ClusterUser operator;

    @BeforeEach
    void open() throws IOException {
        redis = new RedisServer(directory);
        cluster = ARTIFACTS.of(ProcessCluster.open(ClusterPlan.of("mirror", 3)
                .with("holdfast.mirror.queues", true)
                .with("spring.data.redis.port", redis.port())));
        http = new HttpApi(cluster::url, Duration.ofSeconds(10));
        jobs = new QueueJobs(http, QUEUE);
        operator = new ClusterUser(cluster, "");
    }

    @AfterEach
    void close() {
        try (var _ = redis;
                var _ = http;
                var _ = operator) {
            // They are null if the set-up failed.
        }
    }

    @Test
    @FindingScenario({REDIS_UNAVAILABLE, MIRROR_FOREIGN, MIRROR_INCOMPLETE})
    void mirroredQueuesSurviveTheLossOfAllNodes() throws IOException {
        jobs.define(SHARDS);
        var left = new TreeSet<>(jobs.send(5));
        left.removeAll(jobs.receive(2));
        redis.kill();
        left.addAll(jobs.send(3));
        left.removeAll(jobs.receive(1));
        operator.awaitFinding(REDIS_UNAVAILABLE, MIRROR, "Start Redis");
        redis.start();
        left.addAll(jobs.send(1));
        int expected = left.size();
        Eventually.until(TIMEOUT, expected + " messages to be mirrored", this::mirrored, count -> count == expected);
        operator.awaitGone(REDIS_UNAVAILABLE, MIRROR);
        long token = token("before");

        cluster.names().forEach(cluster::kill);
        cluster.names().forEach(cluster::wipe);
        cluster.names().forEach(cluster::start);
        cluster.awaitReady();
        cluster.awaitLeader();

        assertThat(jobs.decided(key -> http.post("n2", QUEUE + "/receive", Map.of(), key))
                        .status())
                .isEqualTo(404);
        Eventually.until(TIMEOUT, "the mirror to be another cluster's", () -> state("n1"), "foreign"::equals);
        operator.awaitFinding(MIRROR_FOREIGN, MIRROR, "holdfast mirror restore");
        restoreAfterAnAbortedAttempt();
        Eventually.until(
                TIMEOUT,
                "a node to have restored " + left.size(),
                () -> cluster.names().stream().mapToLong(this::restored).max().orElse(0),
                messages -> messages == left.size());
        Eventually.until(TIMEOUT, "the mirror to be active", () -> state("n1"), "keeping"::equals);
        operator.awaitGone(MIRROR_INCOMPLETE, MIRROR);
        assertThat(token("after")).isGreaterThan(token);
        assertThat(new TreeSet<>(jobs.receive(Integer.MAX_VALUE))).isEqualTo(left);
    }

    private void restoreAfterAnAbortedAttempt() {
        redis.call(commands -> commands.aclSetuser("default", AclSetuserArgs.Builder.removeCommand(XRANGE)));
        assertThat(jobs.decided(key -> http.post("n1", "/api/v1/mirror/restore", Map.of(), key))
                        .status())
                .isEqualTo(202);
        operator.awaitGone(MIRROR_FOREIGN, MIRROR);
        var aborted = operator.awaitFinding(MIRROR_INCOMPLETE, MIRROR, "start it again");

        redis.call(commands -> commands.aclSetuser("default", AclSetuserArgs.Builder.addCommand(XRANGE)));
        operator.runCommandOf(aborted);
    }

    /** The number of messages in the mirror; negative while Redis is not responding. */
    private long mirrored() {
        try (var client = RedisClient.create("redis://127.0.0.1:" + redis.port());
                var connection = client.connect()) {
            long all = 0;
            for (int shard = 0; shard < SHARDS; shard++) {
                all += connection.sync().xlen("holdfast:queue:jobs:" + shard);
            }
            return all;
        } catch (RedisException _) {
            return -1;
        }
    }

    private JsonNode mirror(String node) {
        return http.get(node, "/api/v1/mirror") instanceof Answered answered
                ? answered.body()
                : JsonNodeFactory.instance.objectNode();
    }

    private String state(String node) {
        return mirror(node).path("state").asString("");
    }

    private long restored(String node) {
        var restore = mirror(node).path("restore");
        return restore.path("done").asBoolean(false) ? restore.path("messages").asLong() : 0;
    }

    private long token(String owner) {
        var requestBody = Map.of("owner", owner, "ttl", "30s");
        var answer = jobs.decided(key -> http.post("n1", "/api/v1/locks/door/acquire", requestBody, key));
        return Long.parseLong(answer.body().path("token").asString());
    }
}
