package io.holdfast.replica;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheQuery;
import io.holdfast.cache.CacheQueryResult;
import io.holdfast.cache.CacheResult;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.catalog.CacheCatalogCommand;
import io.holdfast.cache.catalog.CacheCatalogPrimitive;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.core.Access;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Guard;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Owner;
import io.holdfast.core.Payload;
import io.holdfast.core.Primitive;
import io.holdfast.core.Rejection;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.core.SessionId;
import io.holdfast.election.Candidate;
import io.holdfast.election.ElectionCommand;
import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionPrimitive;
import io.holdfast.fence.FencePrimitive;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.lock.LockResult;
import io.holdfast.membergroup.MemberGroupCommand;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberGroupPrimitive;
import io.holdfast.membergroup.MemberName;
import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Shard;
import io.holdfast.queue.TopicName;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyHash;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.security.apikey.ApiKeyPrimitive;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.SemaphorePrimitive;
import io.holdfast.session.SessionCommand;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.SeededRandom;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An application that never uses a name twice, on a coordination group and a data group. Nothing may be rejected. */
final class SteadyUse {

    static final List<Primitive<?, ?>> COORDINATION = List.of(
            LockPrimitive.LOCKS,
            SemaphorePrimitive.SEMAPHORES,
            ElectionPrimitive.ELECTIONS,
            MemberGroupPrimitive.GROUPS,
            QueueCatalogPrimitive.CATALOG,
            CacheCatalogPrimitive.CACHES,
            ApiKeyPrimitive.KEYS);
    static final List<Primitive<?, ?>> DATA =
            List.of(QueuePrimitive.QUEUES, CachePrimitive.CACHE, FencePrimitive.FENCES);

    static final long DAY_MILLIS = 86_400_000;

    /** Enough to fill the tables of 10,000 rows within half a year. */
    private static final int JOBS_PER_DAY = 60;

    private static final QueueSettings QUEUE = new QueueSettings(
            1,
            30_000,
            1,
            100,
            0,
            0,
            0,
            QueueSettings.Expiry.DROP,
            DAY_MILLIS,
            100,
            100_000,
            10,
            QueueSettings.OnFailure.BLOCK,
            DAY_MILLIS,
            QueueSettings.DeduplicationMode.WINDOW);
    private static final CacheSettings CACHE =
            new CacheSettings(20_000, Freshness.NEVER_EXPIRES, 0, 60_000, CacheSettings.Backing.NONE);
    private static final Payload BODY = new Payload(new byte[20]);
    private static final String PERMANENT = "permanent";

    final Replica coordination = Replicas.of(COORDINATION);
    final Replica data = Replicas.of(DATA);

    private final SeededRandom random;
    private long now;
    private long names = 1_000_000;
    private String principal = "first";

    SteadyUse(long seed) {
        random = new SeededRandom(seed);
        create(PERMANENT);
    }

    /** Each day has its own principal, API key, topic, queue and cache. */
    void runDay() {
        principal = name();
        coordinate(new ApiKeyCommand.Create(
                new ApiKeyId(names), principal, new ApiKeyHash(names, 0, 0, 0), Access.METRICS, 3 * DAY_MILLIS));
        var daily = name();
        create(daily);
        for (int job = 0; job < JOBS_PER_DAY; job++) {
            runJob(job % 20 == 0 ? daily : PERMANENT);
            pass(DAY_MILLIS / JOBS_PER_DAY);
        }
        delete(daily);
    }

    void deleteEverything() {
        delete(PERMANENT);
        pass(7 * DAY_MILLIS);
    }

    private void create(String name) {
        var queue = SettingsVariant.settings()
                .topic(name)
                .groupRate(new DeliveryRate(1, DAY_MILLIS, 1))
                .of(QUEUE);
        coordinate(new QueueCatalogCommand.Define(new QueueName(name), queue, Command.NO_VERSION));
        coordinate(new CacheCatalogCommand.Define(new CacheName(name), CACHE, Command.NO_VERSION));
        apply(data, null, new QueueCommand.Configure(shard(name), 1, 1, queue, FeatureBound.CURRENT));
        apply(data, null, new CacheCommand.Configure(new CacheName(name), 1, 1, CACHE, CACHE.bytesMax(), true));
    }

    private void delete(String name) {
        coordinate(new QueueCatalogCommand.Delete(new QueueName(name), Command.ANY_VERSION));
        coordinate(new CacheCatalogCommand.Delete(new CacheName(name), Command.ANY_VERSION));
        apply(data, null, new QueueCommand.Drop(shard(name), 1));
        apply(data, null, new CacheCommand.Drop(new CacheName(name), 1));
    }

    private void runJob(String target) {
        var name = name();
        var session = new SessionId(0, names);
        var owner = new Owner(session, "worker");
        var semaphore = new SemaphoreName(name);
        coordinate(ReplicaFixture.opening(session));
        var grant =
                (LockResult.Granted) coordinate(new LockCommand.Acquire(new LockName(name), owner, LockMode.X, 0, 0));
        coordinate(new LockCommand.Acquire(new LockName(name), new Owner(session, "waiter"), LockMode.X, 1_000, 0));
        coordinate(new SemaphoreCommand.Define(semaphore, 1));
        coordinate(new SemaphoreCommand.Acquire(semaphore, owner, 1, 0, 0, 5_000));
        coordinate(new ElectionCommand.Campaign(new ElectionName(name), new Candidate(session, "c"), "", 0, 0, 5_000));
        coordinate(new MemberGroupCommand.Join(new MemberGroupName(name), new MemberName("m"), session, ""));
        coordinate(new QueueCatalogCommand.Define(
                new QueueName(name),
                SettingsVariant.settings().topic(name).session(session).of(QUEUE),
                Command.NO_VERSION));

        var guard = new Guard(name, grant.token().value());
        useQueue(shard(target), guard);
        useCache(new CacheName(target), guard);

        long generation =
                Objects.requireNonNull(coordination.sessions().find(session)).generation();
        coordinate(
                random.percent(50)
                        ? new SessionCommand.EndSession(session)
                        : new SessionCommand.ExpireSession(session, generation));
        coordinate(new SemaphoreCommand.Delete(semaphore));
    }

    /** A message that is not acknowledged times out, becomes a dead letter, and expires. */
    private void useQueue(Shard shard, Guard guard) {
        var message = new NewMessage(random.percent(50) ? name() : null, name(), 0, 0, 0, 0, BODY);
        var publish = new PublishCommand(
                new TopicName(shard.queue().value()), List.of(new PublishCommand.Entry(name(), message, false)), 1);
        apply(data, guard, random.percent(50) ? publish : new QueueCommand.Send(shard, List.of(message), true));
        var delivered =
                (QueueResult.Delivered) apply(data, null, new QueueCommand.Receive(shard, 1, 1_000, 0, name(), names));
        var lease = delivered.leases().getFirst();
        if (random.percent(90)) {
            var ack = new Settlement(lease.message(), lease.lease(), lease.nonce(), Settlement.Verdict.ACK, -1, null);
            apply(data, null, new QueueCommand.Settle(shard, List.of(ack)));
        }
    }

    /** An entry is deleted, is purged, expires or is evicted. */
    private void useCache(CacheName cache, Guard guard) {
        var key = new CacheKey(cache, name());
        var tags = List.of(name());
        var lifetime = random.percent(30) ? new Freshness(DAY_MILLIS, 0, 0) : Freshness.NEVER_EXPIRES;
        var entry = new CacheCommand.NewEntry(new EntryContent("text/plain", false, BODY), lifetime, tags);
        var written =
                (CacheResult.Written) apply(data, guard, new CacheCommand.Write(key, entry, Command.ANY_VERSION, null));
        if (written.crowded()) {
            var selected = (CacheQueryResult.Victims) data.query(new CacheQuery.SelectVictims(cache, 100), now);
            apply(data, null, new CacheCommand.Evict(cache, selected.victims()));
        }
        if (random.percent(10)) {
            apply(data, null, new CacheCommand.Delete(key, Command.ANY_VERSION));
        } else if (random.percent(60)) {
            apply(data, null, new CacheCommand.Purge(cache, tags, false, true));
        }
    }

    /** Appends entries only at deadlines, as an idle leader does. */
    private void pass(long millis) {
        now += millis;
        for (var replica : List.of(coordination, data)) {
            while (replica.nextDeadline().orElse(Long.MAX_VALUE) <= now) {
                replica.apply(new LogEntry(replica.nextDeadline().orElseThrow(), List.of()));
            }
        }
    }

    private Result coordinate(Command command) {
        return apply(coordination, null, command);
    }

    private Result apply(Replica replica, @Nullable Guard guard, Command command) {
        var request =
                new Request(new IdempotencyKey(principal, name()), 0, null, guard, command, FeatureBound.CURRENT, 0);
        var result = replica.apply(new LogEntry(now, List.of(request)))
                .outcomes()
                .getFirst()
                .result();
        if (result instanceof Rejection
                || result.isTemporary()
                || result.getClass().getSimpleName().equals("Refused")) {
            throw new AssertionError("day " + now / DAY_MILLIS + ": " + command + " got " + result);
        }
        return result;
    }

    private String name() {
        return "n" + ++names;
    }

    private static Shard shard(String queue) {
        return new Shard(new QueueName(queue), 0);
    }
}
