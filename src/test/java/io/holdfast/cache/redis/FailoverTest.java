package io.holdfast.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.MovingAddress;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import io.holdfast.testing.RedisUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
