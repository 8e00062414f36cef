package io.holdfast.cache.redis;

import static io.holdfast.cache.catalog.CacheCatalogPrimitive.CACHES;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheCommand.Configure;
import io.holdfast.cache.CacheCommand.Evict;
import io.holdfast.cache.CacheCommand.NewEntry;
import io.holdfast.cache.CacheCommand.Victim;
import io.holdfast.cache.CacheCommand.Write;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery.OfEntry;
import io.holdfast.cache.CacheQuery.OfPart;
import io.holdfast.cache.CacheQueryResult.EntryLookup;
import io.holdfast.cache.CacheQueryResult.PartView;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheResult.Written;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.CacheSettings.Backing;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.access.BackingStore.Unreachable;
import io.holdfast.cache.access.DirectEntryAccess;
import io.holdfast.cache.access.EntryAccess;
import io.holdfast.cache.access.EntryRouter;
import io.holdfast.cache.access.LookupLeases;
import io.holdfast.cache.access.OldestVictims;
import io.holdfast.cache.access.ReadConsistency;
import io.holdfast.cache.access.ReadResult;
import io.holdfast.cache.access.ReadThrough;
import io.holdfast.cache.catalog.CacheCatalogCommand;
import io.holdfast.cache.catalog.CacheCatalogResult.Defined;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.redis.RedisCalls;
import io.holdfast.testing.RedisServer;
import io.holdfast.testing.RedisUser;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** An in-memory cluster of one node, with a cache that has a real Redis as its backing store. */
final class RedisCacheFixture implements AutoCloseable {

    static final CacheName USERS = new CacheName("users");
    private static final long BETWEEN_ROUNDS_NANOS = 5_000_000;

    final InMemoryCoordinationGroup consensus;
    final ReplicaDataGroups groups =
            new ReplicaDataGroups(1, List.of(CachePrimitive.CACHE), List.of(new LookupLeases()));
    final CommandTimeout timeout = new CommandTimeout();
    final RequestOutcomes outcomes = new RequestOutcomes();
    final RedisStore store;
    final WriteBack writeBack;
    final RedisBackingStore backing;
    final EntryAccess entryAccess;
    final RedisCacheKeys keys;
    private final LettuceConnectionFactory factory;
    private final RedisServer redis;

    RedisCacheFixture(RedisServer redis, String cluster, long bytesMax) {
        this(redis, cluster);
        define(USERS, bytesMax);
    }

    /** Creates the fixture without any cache. */
    RedisCacheFixture(RedisServer redis, String cluster) {
        this(redis, cluster, RedisUser.at(redis.port()));
    }

    /** @param way the Redis connection settings */
    RedisCacheFixture(RedisServer redis, String cluster, RedisStandaloneConfiguration way) {
        this.redis = redis;
        consensus = new InMemoryCoordinationGroup(List.of(CACHES)).named(cluster);
        factory = new LettuceConnectionFactory(way, timeout.clientConfiguration());
        factory.afterPropertiesSet();
        factory.start();
        var properties = new WriteBackProperties(true, "holdfast", Duration.ofMillis(10), Duration.ofHours(1));
        store = new RedisStore(
                new RedisCalls(factory), CircuitBreaker.of("cache", WriteBackConfiguration.breaker()), properties);
        keys = store.keys(cluster);
        writeBack = new WriteBack(consensus, groups, store, new OldestVictims(), properties, new SimpleMeterRegistry());
        backing = new RedisBackingStore(consensus, store, outcomes);
        var entryRouter = new EntryRouter(groups);
        entryAccess = new ReadThrough(new DirectEntryAccess(entryRouter), entryRouter, backing);
    }

    void define(CacheName cache, long bytesMax) {
        var settings = new CacheSettings(bytesMax, Freshness.NEVER_EXPIRES, 0, 60_000, Backing.REDIS);
        var define = new CacheCatalogCommand.Define(cache, settings, CacheCatalogCommand.ANY_VERSION);
        var defined =
                (Defined) consensus.submit(new Request(null, 0, null, define)).result();
        ask(new Configure(cache, defined.birth(), defined.version(), settings, bytesMax));
    }

    ReplicaDataGroups.InMemory group() {
        return groups.group(0);
    }

    CacheResult ask(CacheCommand command) {
        return (CacheResult) group().submit(new Request(null, 0, null, command)).result();
    }

    static CacheKey key(String key) {
        return new CacheKey(USERS, key);
    }

    static NewEntry newEntry(String text, Freshness freshness, String... tags) {
        var content = new EntryContent("text/plain", false, new Payload(text.getBytes(StandardCharsets.UTF_8)));
        return new NewEntry(content, freshness, List.of(tags));
    }

    long write(String key, String text, String... tags) {
        return write(key, newEntry(text, Freshness.NEVER_EXPIRES, tags));
    }

    long write(String key, NewEntry newEntry) {
        return ((Written) ask(new Write(key(key), newEntry, CacheCommand.ANY_VERSION, null))).version();
    }

    /** Writes back until there is nothing left to do. */
    void writeBack() {
        int rounds = 0;
        while (writeBack.round()) {
            if (++rounds > 1_000) {
                throw new IllegalStateException("writing back does not come to an end");
            }
        }
    }

    /** Retries write-back until Redis has all entries, regardless of its initial state. */
    void writeBackAtLast() {
        long end = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (true) {
            try {
                writeBack();
                if (view().dirty() == 0 && !isDue()) {
                    return;
                }
            } catch (Unreachable _) {
                // Retry, as the write-back thread does.
            }
            LockSupport.parkNanos(BETWEEN_ROUNDS_NANOS);
            if (System.nanoTime() > end) {
                throw new IllegalStateException("not written back: " + view());
            }
        }
    }

    private boolean isDue() {
        // Redis is only checked periodically, so a loss may not have been noticed yet.
        var run = redis(commands -> commands.info("server"));
        return !run.contains(view().store().run()) || view().store().run().isEmpty();
    }

    PartView view() {
        return group().ask(new OfPart(USERS));
    }

    EntryLookup entryLookup(String key) {
        return group().ask(new OfEntry(key(key)));
    }

    void evict(String key) {
        ask(new Evict(USERS, List.of(new Victim(key, entryLookup(key).version()))));
    }

    ReadResult read(String key) {
        return entryAccess.read(key(key), ReadConsistency.LINEARIZABLE);
    }

    static String text(ReadResult readResult) {
        var content = readResult.content();
        return content == null ? "" : new String(content.value().bytes(), StandardCharsets.UTF_8);
    }

    KeySpace space() {
        var view = view();
        return new KeySpace("data-0", USERS, view.birth(), view.store().epoch());
    }

    /** A field of the entry's hash in Redis; null if there is none. */
    @Nullable
    String field(String key, String field) {
        return redis(commands -> commands.hget(name(key), field));
    }

    /** Remaining time until Redis removes the entry. */
    long leftMillis(String key) {
        return redis(commands -> commands.pttl(name(key)));
    }

    /** Removes the entry from Redis, as happens to tombstones when they expire. */
    void forget(String key) {
        redis(commands -> commands.del(name(key)));
    }

    List<String> names(String pattern) {
        return redis(commands -> commands.keys(pattern));
    }

    private String name(String key) {
        return RedisCacheKeys.text(keys.entry(space(), key));
    }

    <T extends @Nullable Object> T redis(Function<RedisCommands<String, String>, T> question) {
        try (var client = RedisClient.create("redis://127.0.0.1:" + redis.port());
                var connection = client.connect()) {
            return question.apply(connection.sync());
        }
    }

    @Override
    public void close() {
        backing.close();
        factory.destroy();
    }
}
