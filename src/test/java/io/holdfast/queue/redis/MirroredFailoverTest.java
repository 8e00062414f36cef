package io.holdfast.queue.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Payload;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueSettings;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.MovingAddress;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import io.holdfast.testing.RedisUser;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the mirror with a Redis that has become a replica, or is too old. */
@NeedsRedis
@Timeout(120)
@Concurrent
class MirroredFailoverTest {

    @TempDir
    private Path directory;

    @Test
    void theMirrorContinuesOnTheNewPrimary() throws IOException {
        try (var before = new RedisServer(Files.createDirectory(directory.resolve("before")));
                var after = new RedisServer(Files.createDirectory(directory.resolve("after")));
                var address = new MovingAddress(before.port());
                var cluster = new MirrorFixture(RedisUser.at(address.port()), "cluster")) {
            cluster.define(QueueSettings.DEFAULT);
            long first = send(cluster);
            cluster.mirror();

            address.moveTo(after.port());
            becomeReplica(before, after);
            long second = send(cluster);
            Eventually.until(() -> isMirrored(cluster));

            assertThat(cluster.mirrored()).containsExactly(first, second);
        }
    }

    @Test
    void unresponsiveConnectionIsReplaced() throws IOException {
        try (var redis = new RedisServer(directory);
                var address = new MovingAddress(redis.port());
                var cluster = new MirrorFixture(RedisUser.at(address.port()), "cluster")) {
            cluster.define(QueueSettings.DEFAULT);
            long first = send(cluster);
            cluster.mirror();

            address.silenceConnections();
            cluster.timeout.shorten();
            long second = send(cluster);
            Eventually.until(() -> isMirrored(cluster));
            cluster.timeout.restore();

            assertThat(cluster.mirrored()).containsExactly(first, second);
        }
    }

    private static long send(MirrorFixture cluster) {
        return cluster.send(new NewMessage(null, null, 0, 0, 0, 0, new Payload(new byte[] {1})));
    }

    private static boolean isMirrored(MirrorFixture cluster) {
        try {
            cluster.mirror();
            return cluster.mirrored().size() == 2;
        } catch (MirrorStore.Unreachable _) {
            return false;
        }
    }

    private static void becomeReplica(RedisServer replica, RedisServer of) {
        try (var client = RedisClient.create("redis://127.0.0.1:" + replica.port());
                var connection = client.connect()) {
            connection.sync().replicaof("127.0.0.1", of.port());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.0.16", "5.0.14", "6.1"})
    void unsupportedRedisVersionIsReported(String version) {
        assertThatThrownBy(() -> MirrorStore.checkVersion(version))
                .isInstanceOf(MirrorStore.Unreachable.class)
                .hasMessage("the mirror needs Redis 6.2 or later, and this is " + version);
    }

    @ParameterizedTest
    @ValueSource(strings = {"6.2", "6.2.0", "7.0.15", "10.0", "", "255.255.255", "unstable"})
    void supportedOrUnknownRedisVersionIsAccepted(String version) {
        MirrorStore.checkVersion(version);
    }
}
