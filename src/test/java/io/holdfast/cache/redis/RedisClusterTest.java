package io.holdfast.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.redis.RedisCalls;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

@NeedsRedis
@Timeout(120)
@Concurrent
class RedisClusterTest {

    @TempDir
    private Path directory;

    @Test
    void clusterIsRecognizedByItsSettingsOrByItsNode() throws IOException {
        try (var redis = RedisServer.clusterNode(directory);
                var fixture = new RedisCacheFixture(redis, "cluster")) {
            var configured =
                    new LettuceConnectionFactory(new RedisClusterConfiguration(List.of("127.0.0.1:" + redis.port())));

            assertThat(new RedisCalls(configured).isCluster()).isTrue();
            assertThat(fixture.backing.isCluster()).isTrue();
        }
    }

    @Test
    void singleServerIsNoClusterEvenWhileItIsDown() throws IOException {
        try (var redis = new RedisServer(directory);
                var fixture = new RedisCacheFixture(redis, "cluster")) {
            assertThat(fixture.backing.isCluster()).isFalse();

            redis.kill();
            fixture.timeout.shorten();

            assertThat(fixture.backing.isCluster()).isFalse();
        }
    }
}
