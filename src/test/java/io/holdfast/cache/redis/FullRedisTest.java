package io.holdfast.cache.redis;

import static io.holdfast.cache.redis.RedisCacheFixture.USERS;
import static io.holdfast.cache.redis.RedisCacheFixture.key;
import static io.holdfast.cache.redis.RedisCacheFixture.newEntry;
import static io.holdfast.cache.redis.RedisCacheFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Clear;
import io.holdfast.cache.CacheCommand.Delete;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheResult.Reason;
import io.holdfast.cache.CacheResult.Refused;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.Freshness;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.NeedsRedis;
import io.holdfast.testing.RedisServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cache whose Redis is out of memory and has eviction disabled. */
@NeedsRedis
@Timeout(120)
@Concurrent
class FullRedisTest {

    private static final Pattern USED = Pattern.compile("used_memory:(\\d+)");
    private static final String VALUE = "x".repeat(100_000);
    private static final int VALUES = 50;
    /** The amount by which a script may exceed the memory limit if it starts below the limit. */
    private static final long PAGE = 3 << 20;

    @TempDir
    private Path directory;

    private RedisServer redis;
    private RedisCacheFixture fixture;

    @BeforeEach
    void start() throws IOException {
        redis = new RedisServer(directory);
        fixture = new RedisCacheFixture(redis, "cluster", 40 << 20);
        fixture.write("alice", "1");
        fixture.writeBackAtLast();
        fixture.evict("alice");
    }

    @AfterEach
    void close() {
        fixture.close();
        redis.close();
    }

    private long used() {
        var used = USED.matcher(fixture.redis(commands -> commands.info("memory")));
        return used.find() ? Long.parseLong(used.group(1)) : 0;
    }

    /** Sets the Redis memory limit to the current usage plus the given amount. */
    private long limit(long more) {
        long limit = used() + more;
        fixture.redis(commands -> commands.configSet("maxmemory", Long.toString(limit)));
        return limit;
    }

    private void fill() {
        for (int i = 0; i < VALUES; i++) {
            fixture.write("key" + i, VALUE);
        }
        fixture.writeBack();
    }

    @Test
    void fullRedisRefusesWriteBackButServesReads() {
        long limit = limit(1 << 20);

        for (int i = 0; i < 4; i++) {
            fill();
        }

        assertThat(used()).isLessThan(limit + PAGE);
        assertThat(fixture.view().dirty()).isPositive();
        assertThat(fixture.writeBack.writeBackFailure().kind()).isEqualTo(WriteBackFailure.Kind.FULL);
        assertThat(fixture.store.breakerState()).isEqualTo(CircuitBreaker.State.CLOSED);
        assertThat(text(fixture.read("alice"))).isEqualTo("1");
    }

    @Test
    void refusedEntriesAreWrittenBackOnceRedisHasRoom() {
        limit(0);
        fill();

        fixture.redis(commands -> commands.configSet("maxmemory", "0"));
        fixture.writeBackAtLast();

        assertThat(fixture.field("key7", "value")).isEqualTo(VALUE);
        assertThat(fixture.writeBack.writeBackFailure()).isEqualTo(WriteBackFailure.NONE);
    }

    @Test
    void writesAreRefusedWhenTheWriteBackBacklogIsTooLarge() {
        limit(0);
        var write = new Write(key("bob"), newEntry(VALUE, Freshness.NEVER_EXPIRES), CacheCommand.ANY_VERSION, null);

        for (int i = 0; i < 5; i++) {
            for (int j = 0; j < VALUES && fixture.ask(write) instanceof Written; j++) {
                fixture.ask(new Write(
                        key("key" + i + "-" + j),
                        newEntry(VALUE, Freshness.NEVER_EXPIRES),
                        CacheCommand.ANY_VERSION,
                        null));
            }
            fixture.writeBack();
        }

        assertThat(fixture.ask(write))
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.reason()).isEqualTo(Reason.BACKLOG));
    }

    @Test
    void deletionsFreeMemoryEvenBehindPendingWrites() {
        fill();
        limit(PAGE);
        for (int i = 0; i < VALUES; i++) {
            fixture.write("new" + i, VALUE);
        }
        fixture.writeBack();
        assertThat(fixture.view().dirty()).isPositive();
        for (int i = 0; i < VALUES; i++) {
            fixture.ask(new Delete(key("key" + i), CacheCommand.ANY_VERSION));
        }

        fixture.writeBackAtLast();

        assertThat(fixture.field("new7", "value")).isEqualTo(VALUE);
        assertThat(fixture.field("key7", "kind")).isEqualTo("gone");
    }

    @Test
    void clearFreesMemoryInRedis() {
        fill();
        limit(0);
        fixture.ask(new Clear(USERS));
        fixture.write("bob", "2");
        fixture.writeBack();

        new OrphanCleanup(fixture.consensus, fixture.store).remove(fixture.keys, fixture.group());
        fixture.writeBackAtLast();

        assertThat(fixture.field("bob", "value")).isEqualTo("2");
    }
}
