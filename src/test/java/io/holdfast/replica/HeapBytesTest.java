package io.holdfast.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cache.CacheCommand;
import io.holdfast.cache.CacheKey;
import io.holdfast.cache.CacheName;
import io.holdfast.cache.CacheSettings;
import io.holdfast.cache.EntryContent;
import io.holdfast.cache.Freshness;
import io.holdfast.cache.partition.CachePrimitive;
import io.holdfast.core.Command;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Payload;
import io.holdfast.core.Primitive;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.election.Candidate;
import io.holdfast.election.ElectionCommand;
import io.holdfast.election.ElectionName;
import io.holdfast.election.ElectionPrimitive;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.lock.LockPrimitive;
import io.holdfast.membergroup.MemberGroupCommand;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberGroupPrimitive;
import io.holdfast.membergroup.MemberName;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Shard;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.semaphore.SemaphorePrimitive;
import io.holdfast.session.SessionCommand;
import io.holdfast.testing.DiscardingKeyValueStore;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.Slow;
import io.holdfast.testing.UsedHeap;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The estimated state size must be close to the actual heap usage, because nodes reject requests based on it. */
@Slow
@Isolated
class HeapBytesTest {

    private static final int MANY = 40_000;
    private static final SessionId ALICE = new SessionId(1, 1);
    private static final CacheName USERS = new CacheName("users");
    private static final Shard JOBS = new Shard(new QueueName("jobs"), 0);

    /** @param request creates the request with the given number */
    private record Load(String name, Primitive<?, ?> primitive, int count, IntFunction<Request> request) {

        @Override
        public String toString() {
            return name;
        }
    }

    private static Request plain(Command command) {
        return new Request(null, 0, null, command);
    }

    private static SessionId session(int number) {
        return new SessionId(2, number);
    }

    /** A typical request: with a generated key, and with an implicit session. */
    private static Request implicit(int number, Command command) {
        return new Request(
                new IdempotencyKey("", new UUID(number, 7).toString()),
                number,
                new ImplicitSession(session(number), "", 30_000),
                command);
    }

    private static Request lock(int number, String name) {
        return implicit(
                number,
                new LockCommand.Acquire(
                        new LockName(name + number),
                        new io.holdfast.core.Owner(session(number), "worker-" + number),
                        LockMode.X,
                        0,
                        0));
    }

    private static Request send(@Nullable String group, @Nullable String id) {
        // The messages have a time to live; otherwise most of them would be paged out.
        var newMessage = new NewMessage(group, id, 0, 0, 0, 86_400_000, new Payload(new byte[20]));
        return plain(new QueueCommand.Send(JOBS, List.of(newMessage)));
    }

    private static Request entry(int number, List<String> tags) {
        var content = new EntryContent("application/json", false, new Payload(new byte[20]));
        return plain(new CacheCommand.Write(
                new CacheKey(USERS, "user:" + number),
                new CacheCommand.NewEntry(content, new Freshness(3_600_000, 0, 0), new ArrayList<>(tags)),
                CacheCommand.ANY_VERSION,
                null));
    }

    static Stream<Load> loads() {
        return Stream.of(
                new Load(
                        "sessions",
                        LockPrimitive.LOCKS,
                        MANY,
                        i -> plain(new SessionCommand.OpenSession(
                                session(i), "worker-" + i, 30_000, Map.of("host", "build-" + i)))),
                new Load("locks", LockPrimitive.LOCKS, MANY, i -> lock(i, "order-")),
                new Load("locks with long names", LockPrimitive.LOCKS, MANY, i -> lock(i, "x".repeat(200))),
                new Load(
                        "permits",
                        SemaphorePrimitive.SEMAPHORES,
                        MANY,
                        i -> i == 0
                                ? plain(new SemaphoreCommand.Define(new SemaphoreName("all"), MANY))
                                : implicit(
                                        i,
                                        new SemaphoreCommand.Acquire(
                                                new SemaphoreName("all"),
                                                new io.holdfast.core.Owner(session(i), "w" + i),
                                                1,
                                                0,
                                                0,
                                                5_000))),
                new Load(
                        "elections",
                        ElectionPrimitive.ELECTIONS,
                        MANY,
                        i -> implicit(
                                i,
                                new ElectionCommand.Campaign(
                                        new ElectionName("office-" + i),
                                        new Candidate(session(i), "c" + i),
                                        "http://127.0.0.1:" + i,
                                        0,
                                        0,
                                        5_000))),
                new Load(
                        "members",
                        MemberGroupPrimitive.GROUPS,
                        MANY,
                        i -> implicit(
                                i,
                                new MemberGroupCommand.Join(
                                        new MemberGroupName("group-" + i % 4_000),
                                        new MemberName("m" + i),
                                        session(i),
                                        "http://127.0.0.1:" + i))),
                new Load("messages", QueuePrimitive.QUEUES, 5 * MANY, _ -> send(null, null)),
                new Load("messages of many groups", QueuePrimitive.QUEUES, MANY, i -> send("customer-" + i, null)),
                new Load("messages with ids", QueuePrimitive.QUEUES, 2 * MANY, i -> send(null, "invoice-" + i)),
                new Load("entries", CachePrimitive.CACHE, 2 * MANY, i -> entry(i, List.of())),
                new Load(
                        "entries with tags",
                        CachePrimitive.CACHE,
                        2 * MANY,
                        i -> entry(i, List.of("customer-" + i, new String("people")))));
    }

    private static Replica replica(Load load) {
        var replica = Replicas.of(List.of(load.primitive()), _ -> new DiscardingKeyValueStore());
        if (load.primitive() == QueuePrimitive.QUEUES) {
            apply(replica, plain(new QueueCommand.Configure(JOBS, 1, 1, QueueSettings.DEFAULT)));
        } else if (load.primitive() == CachePrimitive.CACHE) {
            apply(replica, plain(new CacheCommand.Configure(USERS, 1, 1, CacheSettings.DEFAULT, 1L << 40)));
        }
        return replica;
    }

    private static void apply(Replica replica, Request request) {
        replica.apply(new LogEntry(1, List.of(request)));
    }

    @ParameterizedTest
    @MethodSource("loads")
    void heapEstimateIsWithin25Percent(Load load) {
        var said = new AtomicLong();

        long measured = UsedHeap.keptBy(() -> {
            var replica = replica(load);
            long saidBefore = replica.heapBytes();
            for (int i = 0; i < load.count(); i++) {
                apply(replica, load.request().apply(i));
            }
            said.set(replica.heapBytes() - saidBefore);
            return replica;
        });

        System.out.printf("%s: %d bytes each, said %d%n", load, measured / load.count(), said.get() / load.count());
        assertThat(said.get() / (double) measured).isBetween(0.75, 1.25);
    }

    @Test
    void removedStateDoesNotCount() {
        var replica = Replicas.of(List.of(LockPrimitive.LOCKS), _ -> new DiscardingKeyValueStore());
        apply(replica, plain(new SessionCommand.OpenSession(ALICE, "alice", 30_000, Collections.emptyMap())));
        long before = replica.heapBytes();
        for (int i = 0; i < 100; i++) {
            apply(
                    replica,
                    plain(new LockCommand.Acquire(
                            new LockName("lock-" + i), new io.holdfast.core.Owner(ALICE, "a"), LockMode.X, 0, 0)));
        }
        assertThat(replica.heapBytes()).isGreaterThan(before);

        apply(replica, plain(new SessionCommand.EndSession(ALICE)));

        assertThat(replica.heapBytes()).isLessThan(before);
    }
}
