package io.holdfast.queue.redis;

import static io.holdfast.queue.redis.MirrorFixture.JOBS;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.holdfast.cluster.QueueMirrorControl.State;
import io.holdfast.core.Payload;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Cancel;
import io.holdfast.queue.QueueCommand.Configure;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.redis.RedisCalls;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.MovingAddress;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import io.holdfast.testing.RedisUser;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.KillArgs;
import io.lettuce.core.Range;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.protocol.CommandType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** Tests the mirror of an idle queue when Redis loses data. The cluster's clock is simulated. */
@NeedsRedis
@Timeout(240)
@Concurrent
class MirrorLossTest {

    private static final String STREAM = "holdfast:queue:jobs:0";
    private static final String SENTINEL_NAME = "mirror";

    enum Loss {
        FLUSH,
        FLUSH_THAT_ANOTHER_NODE_NOTICES,
        EVICTED_STREAM,
        EVICTED_SETTINGS,
        EVICTED_SEQUENCES,
        EVICTED_MANIFEST,
        EVICTED_OWNER,
        DELETED_ENTRY,
        RESTART_FROM_AN_OLDER_FILE,
        ADDRESS_MOVES_TO_A_LAGGING_REPLICA,
        SENTINEL_PROMOTES_A_LAGGING_REPLICA
    }

    @TempDir
    private Path directory;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<Long> messages = new ArrayList<>();
    private RedisServer primary;
    private MirrorFixture cluster;

    @BeforeEach
    void start() throws IOException {
        primary = open(new RedisServer(directory.resolve("primary")));
    }

    @AfterEach
    void close() throws Exception {
        for (var resource : opened) {
            resource.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void mirrorIsCompleteAgainBeforeItIsReportedAsKeeping(Loss loss) throws IOException {
        suffer(loss);

        cluster.pass(Duration.ofMinutes(1));
        Eventually.until(() -> {
            var unused = cluster.worker.run();
            return state() == State.KEEPING;
        });

        var entries = primary.call(redis -> redis.xrange(STREAM, Range.unbounded()));
        assertThat(entries).extracting(entry -> MirrorRow.number(entry.getId())).isEqualTo(messages);
        assertThat(primary.<List<String>>call(redis -> redis.keys("*")))
                .contains("holdfast:cluster", "holdfast:queues", "holdfast:sequences", "holdfast:manifest");
        var restored = nextCluster().restore();
        assertThat(restored.messages()).isEqualTo(messages.size());
        assertThat(restored.missing()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "EVICTED_STREAM, messages of jobs (shard 0)",
        "EVICTED_SETTINGS, 1 of 1 queues",
        "EVICTED_SEQUENCES, the last fencing token"
    })
    void restoreNamesWhatWasEvicted(Loss loss, String missing) throws IOException {
        suffer(loss);

        assertThat(nextCluster().restore().missing()).containsExactly(missing);
    }

    @Test
    void restoreNamesAShardThatWasNotMirroredAgainAfterAFlush() throws IOException {
        suffer(Loss.FLUSH);
        cluster.group(JOBS).lead(false);
        cluster.mirror();

        assertThat(nextCluster().restore().missing()).containsExactly("messages of jobs (shard 0)");
    }

    @Test
    void restoreReportsThatTheSettingsWereNotMirroredAgainAfterAFlush() throws IOException {
        suffer(Loss.FLUSH);
        cluster.mirror();
        primary.call(redis -> redis.hdel("holdfast:manifest", "queues") + redis.del("holdfast:queues"));

        assertThat(nextCluster().restore().missing()).containsExactly("an unknown number of queues");
    }

    @Test
    void restoreNamesAShardThatDidNotFitIntoRedis() {
        connect(RedisUser.at(primary.port()));
        primary.call(redis -> redis.configSet("maxmemory", "1"));
        send(1);
        var unused = cluster.worker.run();
        primary.call(redis -> redis.configSet("maxmemory", "0"));

        assertThat(nextCluster().restore().missing()).containsExactly("messages of jobs (shard 0)");
    }

    @Test
    void mirrorOfAReleaseWithoutAManifestIsRestored() throws IOException {
        suffer(Loss.EVICTED_MANIFEST);

        var restored = nextCluster().restore();

        assertThat(restored.messages()).isEqualTo(messages.size());
        assertThat(restored.missing()).isEmpty();
    }

    @Test
    void mirrorIsIncompleteWhileALongBacklogIsWrittenAgain() {
        connect(RedisUser.at(primary.port()));
        send(2_100);
        cluster.mirror();
        evict(STREAM);
        cluster.pass(Duration.ofMinutes(1));

        cluster.worker.tick();
        assertThat(state()).isEqualTo(State.INCOMPLETE);

        cluster.mirror();
        assertThat(state()).isEqualTo(State.KEEPING);
        assertThat(cluster.mirrored()).isEqualTo(messages);
    }

    @Test
    void mirrorIsIncompleteAfter90SecondsWithoutACheck() {
        connect(RedisUser.at(primary.port()));

        cluster.pass(Duration.ofSeconds(89));
        assertThat(state()).isEqualTo(State.KEEPING);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(state()).isEqualTo(State.INCOMPLETE);
    }

    @Test
    void slowCheckTakesTurnsWithNewMessagesAndStillFindsALoss() {
        connect(RedisUser.at(primary.port()));
        addIdleShards(100);
        cluster.pass(Duration.ofMinutes(1));
        cluster.millisPerReading = 10;

        for (int round = 0; round < 3; round++) {
            send(1);
            assertThat(cluster.worker.tick()).as("the check continues").isTrue();
            assertThat(cluster.mirrored()).isEqualTo(messages);
            assertThat(state()).isEqualTo(State.KEEPING);
        }
        cluster.mirror();
        evict(STREAM);
        cluster.pass(Duration.ofSeconds(90));
        cluster.worker.tick();
        assertThat(state()).isEqualTo(State.INCOMPLETE);
        cluster.mirror();

        assertThat(state()).isEqualTo(State.KEEPING);
        assertThat(cluster.mirrored()).isEqualTo(messages);
    }

    @Test
    void neitherANewLeaderNorACheckWaitsForARoundTripPerShard() {
        connect(RedisUser.at(primary.port()));
        addIdleShards(300);
        cluster.group(JOBS).lead(false);
        cluster.mirror();
        evict(STREAM);
        cluster.group(JOBS).lead(true);
        cluster.latency = Duration.ofMillis(20);

        cluster.roundTrips.set(0);
        cluster.mirror();
        assertThat(cluster.roundTrips).as("after a change of leader").hasValueLessThan(100);
        assertThat(cluster.mirrored()).isEqualTo(messages);

        evict(STREAM);
        cluster.pass(Duration.ofMinutes(1));
        cluster.roundTrips.set(0);
        cluster.mirror();
        assertThat(cluster.roundTrips).as("during a check").hasValueLessThan(100);
        assertThat(cluster.mirrored()).isEqualTo(messages);
        assertThat(state()).isEqualTo(State.KEEPING);
    }

    /** Redis Cloud and Redis Enterprise refuse INFO in scripts. */
    @Test
    void mirrorWorksAndDetectsAReplicaWithoutInfo() throws IOException {
        var user = RedisUser.at(primary.port());
        primary.call(
                redis -> redis.aclSetuser(user.getUsername(), AclSetuserArgs.Builder.removeCommand(CommandType.INFO)));
        connect(user);
        assertThat(cluster.mirrored()).isEqualTo(messages);

        primary.follow(open(new RedisServer(directory.resolve("other"))));
        cluster.pass(Duration.ofMinutes(1));
        var unused = cluster.worker.run();

        assertThat(state()).isEqualTo(State.UNREACHABLE);
        assertThat(cluster.worker.view().replica()).isTrue();
    }

    @Test
    void mirrorIsIncompleteWhileAGroupHasNoLeader() {
        connect(RedisUser.at(primary.port()));
        cluster.consensus.loseDataLeader();

        cluster.mirror();

        assertThat(state()).isEqualTo(State.INCOMPLETE);
    }

    @Test
    void idleNodeReportsThatRedisIsAReplica() throws IOException {
        connect(RedisUser.at(primary.port()));
        primary.follow(open(new RedisServer(directory.resolve("other"))));

        var unused = cluster.worker.run();
        assertThat(state()).isEqualTo(State.UNREACHABLE);
        assertThat(cluster.worker.view().replica()).isTrue();

        primary.call(redis -> redis.replicaofNoOne());
        cluster.mirror();
        assertThat(state()).isEqualTo(State.KEEPING);
        assertThat(cluster.worker.view().replica()).isFalse();
    }

    /** Lettuce's {@code read-from} sends INFO to a replica, but scripts and writes to the primary. */
    @Test
    void primaryIsCheckedAlthoughReadsGoToAReplica() throws IOException {
        var servers = new RedisStaticMasterReplicaConfiguration("127.0.0.1", primary.port())
                .node("127.0.0.1", startReplica().port());
        var client = LettuceClientConfiguration.builder().readFrom(ReadFrom.REPLICA);
        var factory = new LettuceConnectionFactory(servers, client.build());
        opened.push(factory::destroy);
        factory.start();
        var store = new MirrorStore(
                new RedisCalls(factory), CircuitBreaker.ofDefaults("mirror"), new MirrorKeys("holdfast"));

        var incarnation = store.incarnation();

        assertThat(primary.<String>call(redis -> redis.info("server"))).contains("run_id:" + incarnation + "\r\n");
    }

    /** Mirrors a queue, and then causes the loss. Afterwards, {@link #primary} is the current primary. */
    private void suffer(Loss loss) throws IOException {
        switch (loss) {
            case FLUSH -> mirrorDirectly().call(redis -> redis.flushall());
            case FLUSH_THAT_ANOTHER_NODE_NOTICES ->
                mirrorDirectly().call(redis -> redis.flushall() + redis.set("holdfast:cluster", "old"));
            case EVICTED_STREAM -> mirrorAndEvict(STREAM);
            case EVICTED_SETTINGS -> mirrorAndEvict("holdfast:queues");
            case EVICTED_SEQUENCES -> mirrorAndEvict("holdfast:sequences");
            case EVICTED_MANIFEST -> mirrorAndEvict("holdfast:manifest");
            case EVICTED_OWNER -> mirrorAndEvict("holdfast:cluster");
            case DELETED_ENTRY ->
                mirrorDirectly().call(redis -> redis.xdel(STREAM, MirrorRow.entryId(messages.get(2))));
            case RESTART_FROM_AN_OLDER_FILE -> {
                mirrorDirectly().call(redis -> redis.save());
                changeQueue();
                primary.kill();
                primary.start();
            }
            case ADDRESS_MOVES_TO_A_LAGGING_REPLICA -> moveAddress();
            case SENTINEL_PROMOTES_A_LAGGING_REPLICA -> failOverWithSentinel();
        }
    }

    private RedisServer mirrorDirectly() {
        connect(RedisUser.at(primary.port()));
        return primary;
    }

    private void mirrorAndEvict(String key) {
        mirrorDirectly();
        evict(key);
    }

    /** Redis evicts exactly this key, because no other has a time to live. */
    private void evict(String key) {
        primary.call(redis -> {
            redis.expire(key, Duration.ofDays(1));
            redis.configSet("maxmemory-policy", "volatile-lru");
            redis.configSet("maxmemory", "1");
            Eventually.until(() -> redis.exists(key) == 0);
            return redis.configSet("maxmemory", "0");
        });
    }

    /** The former primary becomes a replica, and keeps its connections. */
    private void moveAddress() throws IOException {
        var address = open(new MovingAddress(primary.port()));
        connect(RedisUser.at(address.port()));
        var replica = startReplica();
        makeLag(replica);
        replica.call(redis -> redis.replicaofNoOne());
        primary.follow(replica);
        address.moveTo(replica.port());
        primary = replica;
    }

    private void failOverWithSentinel() throws IOException {
        var replica = startReplica();
        var sentinel = open(RedisServer.sentinel(directory.resolve("sentinel"), SENTINEL_NAME, primary));
        var user = RedisUser.at(primary.port());
        var configuration =
                new RedisSentinelConfiguration().master(SENTINEL_NAME).sentinel("127.0.0.1", sentinel.port());
        configuration.setUsername(user.getUsername());
        configuration.setPassword(user.getPassword());
        connect(configuration);
        var client = open(RedisClient.create(RedisURI.create("127.0.0.1", sentinel.port())));
        var commands = client.connectSentinel().sync();
        Eventually.until(() -> !commands.replicas(SENTINEL_NAME).isEmpty());
        makeLag(replica);
        primary.kill();
        Eventually.until(() -> {
            try {
                return commands.failover(SENTINEL_NAME).equals("OK");
            } catch (RedisCommandExecutionException _) {
                return false; // Sentinel does not know the state of the replica yet
            }
        });
        primary = replica;
    }

    private RedisServer startReplica() throws IOException {
        var replica = open(new RedisServer(directory.resolve("replica")));
        replica.follow(primary);
        return replica;
    }

    /** Keeps the replica from logging in to the primary, and changes the queue. */
    private void makeLag(RedisServer replica) {
        Eventually.until(() -> replica.call(redis -> redis.xlen(STREAM)) == messages.size());
        replica.call(redis -> redis.configSet("masteruser", "unknown") + redis.configSet("masterauth", "x"));
        primary.call(redis -> redis.clientKill(KillArgs.Builder.typeSlave()));
        changeQueue();
        assertThat(replica.<Long>call(redis -> redis.xlen(STREAM))).isLessThan(messages.size());
    }

    private void connect(RedisConfiguration configuration) {
        cluster = open(new MirrorFixture(configuration, "old"));
        cluster.define(QueueSettings.DEFAULT);
        send(10);
        cluster.mirror();
        assertThat(state()).isEqualTo(State.KEEPING);
    }

    private void addIdleShards(int count) {
        for (int i = 0; i < count; i++) {
            cluster.ask(new Configure(new Shard(new QueueName("idle-" + i), 0), 1, 1, QueueSettings.DEFAULT));
        }
        cluster.mirror();
    }

    private void changeQueue() {
        send(10);
        cluster.ask(new Cancel(JOBS, messages.remove(3)));
        cluster.mirror();
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            messages.add(cluster.send(new NewMessage(null, null, 0, 0, 0, 0, new Payload(new byte[] {1}))));
        }
    }

    private State state() {
        return cluster.worker.view().state();
    }

    private MirrorFixture nextCluster() {
        return open(new MirrorFixture(primary, "new"));
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }
}
