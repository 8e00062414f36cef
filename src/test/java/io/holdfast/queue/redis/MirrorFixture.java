package io.holdfast.queue.redis;

import static io.holdfast.queue.catalog.QueueCatalogPrimitive.CATALOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.holdfast.cache.redis.CommandTimeout;
import io.holdfast.cluster.QueueMirrorControl.Restored;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Request;
import io.holdfast.placement.HashSlots;
import io.holdfast.placement.SlotTable;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Configure;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery.Peek;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueResult.Sent;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogCommand.Define;
import io.holdfast.queue.catalog.QueueCatalogResult.Defined;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.redis.RedisCalls;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.RedisServer;
import io.holdfast.testing.RedisUser;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ReplicaDataGroups;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import tools.jackson.databind.json.JsonMapper;

/** A cluster of one node in memory, and its mirror in a real Redis. */
final class MirrorFixture implements AutoCloseable {

    static final Shard JOBS = new Shard(new QueueName("jobs"), 0);

    static final MirrorStream STREAM = new MirrorStream(JOBS, null);

    final InMemoryCoordinationGroup consensus;
    final ReplicaDataGroups groups = new ReplicaDataGroups(2, List.of(QueuePrimitive.QUEUES));
    final CommandTimeout timeout = new CommandTimeout();
    final MirrorStore store;
    final MirrorWorker worker;
    final LettuceConnectionFactory factory;
    private final AtomicLong nowMillis = new AtomicLong(1_000_000_000_000L);

    /** How far the clock advances whenever it is read, as if Redis were slow. */
    volatile long millisPerReading;

    /** The real time by which each call to Redis is delayed. */
    volatile Duration latency = Duration.ZERO;

    /** The number of calls to Redis; those whose delays overlap count as one. */
    final AtomicInteger roundTrips = new AtomicInteger();

    private final AtomicInteger delayedCalls = new AtomicInteger();

    MirrorFixture(RedisServer redis, String clusterId) {
        this(RedisUser.at(redis.port()), clusterId);
    }

    /** @param way the mirror's Redis connection settings */
    MirrorFixture(RedisConfiguration way, String clusterId) {
        consensus = new InMemoryCoordinationGroup(List.of(CATALOG)).named(clusterId);
        factory = new LettuceConnectionFactory(way, timeout.clientConfiguration()) {
            @Override
            public RedisConnection getConnection() {
                delayCall();
                return super.getConnection();
            }
        };
        factory.afterPropertiesSet();
        factory.start();
        var config = CircuitBreakerConfig.custom()
                .waitDurationInOpenState(Duration.ofMillis(1))
                .build();
        store = new MirrorStore(
                new RedisCalls(factory), CircuitBreaker.of("mirror", config), new MirrorKeys("holdfast"));
        InstantSource clock = () -> Instant.ofEpochMilli(nowMillis.getAndAdd(millisPerReading));
        var mirror = new QueueMirror(consensus, groups, store, JsonMapper.shared(), clock);
        worker = new MirrorWorker(
                consensus,
                store,
                mirror,
                () -> new QueueRestore(consensus, groups, store, mirror.queues(), clock, () -> FeatureBound.CURRENT),
                new MirrorProperties(true, "holdfast", Duration.ofMillis(50)));
    }

    private void delayCall() {
        if (delayedCalls.getAndIncrement() == 0) {
            roundTrips.incrementAndGet();
        }
        LockSupport.parkNanos(latency.toNanos());
        delayedCalls.decrementAndGet();
    }

    void pass(Duration time) {
        nowMillis.addAndGet(time.toMillis());
    }

    /** Restores another cluster's mirror, and waits until the mirror belongs to this cluster. */
    Restored restore() {
        assertThat(worker.restore()).isNull();
        Eventually.until(() -> {
            assertThat(worker.view().restored().failure()).isEmpty();
            return !store.owner().startsWith("restoring");
        });
        return worker.view().restored();
    }

    /** Updates the mirror until there is nothing more to do. */
    void mirror() {
        int rounds = 0;
        while (worker.tick()) {
            if (++rounds > 10_000) {
                throw new IllegalStateException("the mirror does not come to an end");
            }
        }
    }

    Defined define(QueueSettings settings) {
        var defined = (Defined) consensus
                .submit(new Request(null, 0, null, new Define(JOBS.queue(), settings, QueueCatalogCommand.ANY_VERSION)))
                .result();
        ask(new Configure(JOBS, defined.birth(), defined.version(), settings));
        return defined;
    }

    Object ask(QueueCommand command) {
        return group(command.shard())
                .submit(new Request(null, 0, null, command))
                .result();
    }

    ReplicaDataGroups.InMemory group(Shard shard) {
        var table = SlotTable.striped(groups.count());
        return groups.group(table.group(HashSlots.of(shard.placementKey(topic()), shard.number())));
    }

    private @Nullable TopicName topic() {
        var queue = consensus.readLocal(CATALOG, (catalog, _) -> catalog.find(JOBS.queue()));
        return queue == null ? null : queue.settings().topic();
    }

    /** Sends a message and returns its number. */
    long send(NewMessage newMessage) {
        return ((Sent) ask(new Send(JOBS, List.of(newMessage))))
                .messages()
                .getFirst()
                .message();
    }

    List<MessageView> messages() {
        return group(JOBS)
                .ask(new Peek(JOBS, null, null, 0, QueueLimits.PAGE_MAX, true))
                .messages();
    }

    /** The numbers of the messages in the mirror. */
    List<Long> mirrored() {
        return store.read(new MirrorStream(JOBS, topic()), 0, 10_000).stream()
                .map(MirrorRow::number)
                .toList();
    }

    @Override
    public void close() {
        factory.destroy();
    }
}
