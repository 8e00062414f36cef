package io.holdfast.replica;

import static io.holdfast.election.ElectionPrimitive.ELECTIONS;
import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.membergroup.MemberGroupPrimitive.GROUPS;
import static io.holdfast.security.apikey.ApiKeyPrimitive.KEYS;
import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Access;
import io.holdfast.core.AccessRole;
import io.holdfast.core.Command;
import io.holdfast.core.FencingToken;
import io.holdfast.core.ImplicitSession;
import io.holdfast.core.Owner;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.core.TicketId;
import io.holdfast.election.Candidate;
import io.holdfast.election.ElectionCommand;
import io.holdfast.election.ElectionName;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.membergroup.MemberGroupCommand;
import io.holdfast.membergroup.MemberGroupName;
import io.holdfast.membergroup.MemberName;
import io.holdfast.security.apikey.ApiKeyCommand;
import io.holdfast.security.apikey.ApiKeyHash;
import io.holdfast.security.apikey.ApiKeyId;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreName;
import io.holdfast.session.SessionCommand;
import io.holdfast.testing.Replicas;
import io.holdfast.testing.Slow;
import io.holdfast.testing.Speed;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Operations take about as long with 9,900 items as with 99. */
@Slow
@Speed
@Isolated
class FlatCostTest {

    private static final long WAIT = 60_000;
    private static final long CLAIM = 5_000;
    private static final int PAGE = 10;
    private static final SemaphoreName PRINTERS = new SemaphoreName("printers");

    /** Each case creates the given number of items and returns the operation to measure. */
    static Stream<Named<IntFunction<Runnable>>> operations() {
        return Stream.of(
                Named.of("wait for a lock", FlatCostTest::waitForLock),
                Named.of("wait for a lock while holding others", FlatCostTest::waitWhileHolding),
                Named.of("wait for a permit", FlatCostTest::waitForPermit),
                Named.of("wait to be elected", FlatCostTest::waitToBeElected),
                Named.of("find the permits to release", FlatCostTest::findPermits),
                Named.of("find an unclaimed permit", FlatCostTest::findUnclaimed),
                Named.of("list by name", FlatCostTest::listByName),
                Named.of("list members", FlatCostTest::listMembers),
                Named.of("list API keys", FlatCostTest::listKeys));
    }

    /** Uses the fastest of many short rounds, so that machine pauses do not count. */
    @ParameterizedTest
    @MethodSource("operations")
    void costGrowsLessThanFourfoldWithAHundredTimesMoreItems(IntFunction<Runnable> operation) {
        var few = operation.apply(99);
        var many = operation.apply(9_900);
        long fewNanos = Long.MAX_VALUE;
        long manyNanos = Long.MAX_VALUE;

        for (int round = 0; round < 200; round++) {
            fewNanos = Math.min(fewNanos, timeOfTen(few));
            manyNanos = Math.min(manyNanos, timeOfTen(many));
        }

        assertThat((double) manyNanos / fewNanos).isLessThan(4);
    }

    private static long timeOfTen(Runnable operation) {
        long start = System.nanoTime();
        for (int i = 0; i < 10; i++) {
            operation.run();
        }
        return System.nanoTime() - start;
    }

    private static Runnable waitForLock(int waiters) {
        return moveUp(
                waiters,
                session -> lock("printer", session),
                (replica, ticket) ->
                        replica.machine(LOCKS).queries().ticket(ticket).position());
    }

    private static Runnable waitWhileHolding(int holds) {
        var fixture = new Fixture();
        fixture.inNewSession(session -> lock("printer", session));
        fixture.inNewSession(session -> lock("file-0", session));
        for (int i = 1; i < holds; i++) {
            fixture.apply(lock("file-" + i, session(1)));
        }
        return () -> {
            var ticket = new TicketId(fixture.step(null, lock("printer", session(1))));
            assertThat(fixture.replica.machine(LOCKS).queries().ticket(ticket).position())
                    .isEqualTo(1);
            fixture.apply(new LockCommand.Cancel(ticket, session(1)));
        };
    }

    private static Runnable waitForPermit(int waiters) {
        return moveUp(
                waiters,
                session -> permit(PRINTERS, session),
                (replica, ticket) ->
                        replica.machine(SEMAPHORES).queries().ticket(ticket).position());
    }

    private static Runnable waitToBeElected(int waiters) {
        return moveUp(
                waiters,
                session -> new ElectionCommand.Campaign(
                        new ElectionName("office"), new Candidate(session, "c" + session), "", 0, WAIT, CLAIM),
                (replica, ticket) ->
                        replica.machine(ELECTIONS).queries().ticket(ticket).position());
    }

    /** The holder leaves, and a newcomer joins the queue and learns its position. */
    private static Runnable moveUp(
            int waiters, Function<SessionId, Command> join, ToIntBiFunction<Replica, TicketId> position) {
        var fixture = new Fixture();
        fixture.apply(new SemaphoreCommand.Define(PRINTERS, 1));
        while (fixture.sessions <= waiters) {
            fixture.inNewSession(join);
        }
        return () -> {
            fixture.apply(new SessionCommand.EndSession(session(fixture.sessions - waiters - 1)));
            var ticket = new TicketId(fixture.inNewSession(join));
            assertThat(position.applyAsInt(fixture.replica, ticket)).isEqualTo(waiters);
        };
    }

    private static Runnable findPermits(int holders) {
        var fixture = new Fixture();
        fixture.apply(new SemaphoreCommand.Define(PRINTERS, holders));
        var oldest = new FencingToken(fixture.inNewSession(session -> permit(PRINTERS, session)));
        while (fixture.sessions < holders) {
            fixture.inNewSession(session -> permit(PRINTERS, session));
        }
        var release = new SemaphoreCommand.Release(PRINTERS, session(0), "a", oldest, 1);
        return () -> assertThat(fixture.replica.machine(SEMAPHORES).queries().holder(release))
                .isNotNull();
    }

    private static Runnable findUnclaimed(int semaphores) {
        var fixture = new Fixture();
        fixture.apply(new SessionCommand.OpenSession(session(0), "", 30_000, Map.of()));
        for (int i = 0; i < semaphores; i++) {
            fixture.apply(new SemaphoreCommand.Define(new SemaphoreName("s" + i), 1));
            fixture.apply(permit(new SemaphoreName("s" + i), session(0)));
        }
        var asked = permit(new SemaphoreName("s0"), session(0));
        return () -> assertThat(fixture.replica.machine(SEMAPHORES).queries().unclaimed(asked))
                .isNull();
    }

    private static Runnable listByName(int semaphores) {
        var fixture = new Fixture();
        for (int i = 0; i < semaphores; i++) {
            fixture.apply(new SemaphoreCommand.Define(new SemaphoreName("s" + i), 1));
        }
        return () -> assertThat(fixture.replica.machine(SEMAPHORES).queries().list("s", null, PAGE))
                .hasSize(PAGE);
    }

    private static Runnable listMembers(int members) {
        var fixture = new Fixture();
        var group = new MemberGroupName("workers");
        while (fixture.sessions < members) {
            fixture.inNewSession(
                    session -> new MemberGroupCommand.Join(group, new MemberName("m" + session), session, ""));
        }
        return () -> assertThat(fixture.replica
                        .machine(GROUPS)
                        .queries()
                        .inspect(group, 0, PAGE)
                        .members())
                .hasSize(PAGE);
    }

    private static Runnable listKeys(int keys) {
        var fixture = new Fixture();
        for (int i = 0; i < keys; i++) {
            fixture.apply(new ApiKeyCommand.Create(
                    new ApiKeyId(i), "p" + i, new ApiKeyHash(1, 2, 3, 4), new Access(AccessRole.READER, List.of()), 0));
        }
        return () -> assertThat(fixture.replica.machine(KEYS).list("", new ApiKeyId(0), PAGE))
                .hasSize(PAGE);
    }

    private static LockCommand.Acquire lock(String name, SessionId session) {
        return new LockCommand.Acquire(new LockName(name), new Owner(session, "a"), LockMode.X, WAIT, 0);
    }

    private static SemaphoreCommand.Acquire permit(SemaphoreName semaphore, SessionId session) {
        return new SemaphoreCommand.Acquire(semaphore, new Owner(session, "a"), 1, WAIT, 0, CLAIM);
    }

    private static SessionId session(int number) {
        return new SessionId(1, number);
    }

    /** A replica whose steps return their sequence number, which is also the token or ticket id that they issue. */
    private static final class Fixture {

        private final Replica replica = Replicas.of(List.of(LOCKS, SEMAPHORES, ELECTIONS, GROUPS, KEYS));
        private int sessions;

        private long inNewSession(Function<SessionId, Command> command) {
            var session = session(sessions++);
            return step(new ImplicitSession(session, "", 30_000), command.apply(session));
        }

        private void apply(Command command) {
            step(null, command);
        }

        private long step(@Nullable ImplicitSession session, Command command) {
            var entry = new LogEntry(1, List.of(new Request(null, 0, session, command)));
            return replica.apply(entry).outcomes().getFirst().sequence();
        }
    }
}
