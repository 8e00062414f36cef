package io.holdfast.cache.redis;

import static io.holdfast.cache.redis.RedisCacheFixture.newEntry;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.BackingStore.Unreachable;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Tests the health status of the Redis backing store, and which caches a failed write delays. */
@NeedsRedis
@Timeout(120)
@Concurrent
class StoreFailureTest {

    private static final CacheName ANIMALS = new CacheName("animals");

    @TempDir
    private Path directory;

    private RedisServer redis;
    private RedisCacheFixture fixture;

    @BeforeEach
    void start() throws IOException {
        redis = new RedisServer(directory);
        fixture = new RedisCacheFixture(redis, "cluster");
    }

    @AfterEach
    void close() {
        fixture.close();
        redis.close();
    }

    private Health health() {
        return new WriteBackConfiguration()
                .cacheStoreHealthIndicator(fixture.store, fixture.writeBack, fixture.backing)
                .health();
    }

    /** Runs write-back rounds, as the background thread would, until the expected health status is reported. */
    private void writeBackUntil(String state, String breaker) {
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        var wanted = Map.of("state", state, "breaker", breaker);
        while (!health().getDetails().entrySet().containsAll(wanted.entrySet())) {
            assertThat(System.nanoTime()).as("%s", health()).isLessThan(end);
            try {
                fixture.writeBack.round();
                Thread.sleep(10);
            } catch (Unreachable _) {
                Thread.onSpinWait();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @Test
    void healthReportsRedisOutageAndRecovery() throws IOException {
        fixture.define(RedisCacheFixture.USERS, 1 << 30);
        fixture.write("alice", "1");
        writeBackUntil("reached", "closed");

        redis.kill();
        fixture.timeout.shorten();
        writeBackUntil("unreachable", "open");
        var away = health();
        redis.start();
        writeBackUntil("reached", "closed");

        assertThat(away.getStatus()).isEqualTo(Status.UP);
        assertThat(away.getDetails()).containsKey("trouble");
        assertThat(health().getDetails()).doesNotContainKey("trouble");
    }

    @Test
    void idleNodeDetectsRedisRecovery() throws IOException {
        redis.kill();
        fixture.timeout.shorten();
        writeBackUntil("unreachable", "closed");

        redis.start();

        writeBackUntil("reached", "closed");
    }

    @Test
    void unwritableCacheDoesNotBlockOthers() {
        fixture.define(ANIMALS, 1 << 30);
        fixture.define(RedisCacheFixture.USERS, 1 << 30);
        var write = new Write(
                new CacheKey(ANIMALS, "cat"), newEntry("1", Freshness.NEVER_EXPIRES), CacheCommand.ANY_VERSION, null);
        fixture.ask(write);
        while (fixture.names("*:animals").isEmpty()) {
            fixture.writeBackAtLast();
        }
        var meta = fixture.names("*:animals").getFirst();
        fixture.redis(commands -> commands.set(meta, "no hash"));
        fixture.ask(write);
        fixture.write("alice", "1");

        fixture.writeBackAtLast();

        assertThat(fixture.field("alice", "value")).isEqualTo("1");
        assertThat(health().getDetails()).containsEntry("state", "refusing");
    }

    @Test
    void unwritableRowDoesNotBlockOthers() {
        fixture.define(RedisCacheFixture.USERS, 1 << 30);
        fixture.writeBackAtLast();
        var alice = RedisCacheKeys.text(fixture.keys.entry(fixture.space(), "alice"));
        fixture.redis(commands -> commands.set(alice, "no hash"));
        fixture.write("alice", "1");
        fixture.write("bob", "2");

        fixture.writeBackAtLast();

        assertThat(fixture.field("alice", "value")).isEqualTo("1");
        assertThat(fixture.field("bob", "value")).isEqualTo("2");
    }
}
