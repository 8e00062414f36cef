package io.holdfast.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.cache.access.BackingStore.Location;
import io.holdfast.cache.access.BackingStore.Stored;
import io.holdfast.cache.access.BackingStore.Unreachable;
import io.holdfast.cache.redis.WriteBackFailure.Kind;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.MovingAddress;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import io.holdfast.testing.RedisUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a Redis failover in which the former primary becomes a replica: it keeps its connections but rejects writes.
 */
@NeedsRedis
@Timeout(120)
@Concurrent
class FailoverTest {

    @TempDir
    private Path directory;

    @Test
    void writesGoToTheNewPrimary() throws IOException {
        try (var before = new RedisServer(Files.createDirectory(directory.resolve("before")));
                var after = new RedisServer(Files.createDirectory(directory.resolve("after")));
                var address = new MovingAddress(before.port());
                var old = new RedisCacheFixture(before, "cluster");
                var fixture = new RedisCacheFixture(after, "cluster", RedisUser.at(address.port()))) {
            fixture.define(RedisCacheFixture.USERS, 1 << 30);
            fixture.write("alice", "1");
            fixture.writeBack();

            address.moveTo(after.port());
            old.redis(commands -> commands.replicaof("127.0.0.1", after.port()));
            fixture.write("bob", "2");
            fixture.writeBackAtLast();

            assertThat(fixture.field("alice", "value")).isEqualTo("1");
            assertThat(fixture.field("bob", "value")).isEqualTo("2");
        }
    }

    /** The second store has the connection of a node that only reads, while the first one writes back. */
    @Test
    void lookupsOfANodeThatNeverWritesRecoverAfterALosslessFailover() throws IOException {
        try (var before = new RedisServer(directory.resolve("before"));
                var after = new RedisServer(directory.resolve("after"));
                var address = new MovingAddress(before.port());
                var leader = new RedisCacheFixture(after, "cluster", RedisUser.at(address.port()));
                var reader = new RedisCacheFixture(after, "cluster", RedisUser.at(address.port()))) {
            leader.define(RedisCacheFixture.USERS, 1 << 30);
            leader.write("alice", "1");
            leader.writeBack();
            assertThat(lookUp(reader, leader)).isNotNull();
            after.follow(before);
            after.call(commands -> commands.replicaofNoOne());
            before.follow(after);
            leader.write("bob", "2");

            assertThatThrownBy(() -> lookUp(reader, leader)).isInstanceOf(Unreachable.class);
            assertThat(health(reader)).containsEntry("state", "refusing").containsEntry("replica", true);
            var outcomes = reader.outcomes.take();
            assertThat(outcomes.failed()).hasSize(1).containsOnlyKeys(outcomes.served());

            address.moveTo(after.port());
            leader.writeBackAtLast();

            assertThat(lookUp(reader, leader)).isNotNull();
            assertThat(health(reader)).containsEntry("state", "reached").containsEntry("replica", false);
        }
    }

    @Test
    void keyThatRedisRefusesToReadIsNoFailureOfTheNode() throws IOException {
        try (var redis = new RedisServer(directory);
                var fixture = new RedisCacheFixture(redis, "cluster", 1 << 30)) {
            fixture.write("alice", "1");
            fixture.writeBack();
            redis.call(commands -> commands.set(commands.keys("*alice*").getFirst(), "of the wrong type"));

            assertThatThrownBy(() -> lookUp(fixture, fixture)).isInstanceOf(Unreachable.class);

            assertThat(fixture.outcomes.take().failed()).isEmpty();
        }
    }

    /** Each such failure replaces the connection, which the other lookups are using. */
    @Test
    void replicaIsStillReportedAfterManyConcurrentFailures() throws IOException {
        try (var redis = new RedisServer(directory.resolve("former"));
                var primary = new RedisServer(directory.resolve("primary"));
                var fixture = new RedisCacheFixture(redis, "cluster", 1 << 30)) {
            fixture.write("alice", "1");
            fixture.writeBack();
            redis.follow(primary);
            Callable<Kind> lookup = () -> {
                var failure = catchThrowable(() -> lookUp(fixture, fixture));
                return WriteBackFailure.of((RuntimeException) failure.getCause().getCause())
                        .kind();
            };

            try (var threads = Executors.newFixedThreadPool(8)) {
                var lookups =
                        Stream.generate(() -> threads.submit(lookup)).limit(100).toList();

                assertThat(lookups).extracting(Future::get).containsOnly(Kind.REPLICA);
            }
            assertThat(health(fixture)).containsEntry("replica", true).containsEntry("breaker", "closed");
        }
    }

    @Test
    void healthReportsLookupsThatFailOnANodeThatNeverWrites() throws IOException {
        try (var redis = new RedisServer(directory);
                var leader = new RedisCacheFixture(redis, "cluster", 1 << 30);
                var reader = new RedisCacheFixture(redis, "cluster")) {
            leader.write("alice", "1");
            leader.writeBack();
            redis.call(commands -> commands.flushall());

            assertThatThrownBy(() -> lookUp(reader, leader)).isInstanceOf(Unreachable.class);

            assertThat(health(reader)).containsEntry("state", "unreachable");
            assertThat(health(reader).get("trouble")).asString().contains("Lookups", "lost data");
        }
    }

    private static @Nullable Stored lookUp(RedisCacheFixture reader, RedisCacheFixture leader) {
        var view = leader.view();
        return reader.backing.read(new Location("data-0", view.birth(), view.store()), RedisCacheFixture.key("alice"));
    }

    private static Map<String, Object> health(RedisCacheFixture node) {
        return new WriteBackConfiguration()
                .cacheStoreHealthIndicator(node.store, node.writeBack, node.backing)
                .health()
                .getDetails();
    }

    @Test
    void unresponsiveConnectionIsReplaced() throws IOException {
        try (var redis = new RedisServer(directory);
                var address = new MovingAddress(redis.port());
                var fixture = new RedisCacheFixture(redis, "cluster", RedisUser.at(address.port()))) {
            fixture.define(RedisCacheFixture.USERS, 1 << 30);
            fixture.write("alice", "1");
            fixture.writeBack();

            address.silenceConnections();
            fixture.timeout.shorten();
            fixture.write("bob", "2");
            fixture.writeBackAtLast();

            assertThat(fixture.field("bob", "value")).isEqualTo("2");
        }
    }
}
