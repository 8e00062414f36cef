package io.holdfast.simulation;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.holdfast.core.CommandOutcome;
import io.holdfast.core.Event;
import io.holdfast.core.RowSink;
import io.holdfast.core.RowSource;
import io.holdfast.core.SessionId;
import io.holdfast.core.Stamp;
import io.holdfast.core.TicketId;
import io.holdfast.election.ElectionCommand;
import io.holdfast.election.ElectionMachine;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockCommand.Acquire;
import io.holdfast.lock.LockCommand.Cancel;
import io.holdfast.lock.LockMachine;
import io.holdfast.lock.LockQueries.Filter;
import io.holdfast.membergroup.MemberGroupCommand;
import io.holdfast.membergroup.MemberGroupMachine;
import io.holdfast.replica.Replica;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreMachine;
import io.holdfast.simulation.Broken.Wrapped;
import io.holdfast.simulation.invariant.ImplicitSessionsAreInUse;
import io.holdfast.simulation.invariant.Invariant;
import io.holdfast.simulation.invariant.NothingIsOverdue;
import io.holdfast.simulation.invariant.OneLeadsAtATime;
import io.holdfast.simulation.invariant.OwnersHaveLiveSessions;
import io.holdfast.simulation.invariant.PermitsAreNotExceeded;
import io.holdfast.simulation.invariant.RepetitionsChangeNothing;
import io.holdfast.simulation.invariant.ReplicasAgree;
import io.holdfast.simulation.invariant.TokensOnlyGrow;
import io.holdfast.simulation.invariant.VersionsGrow;
import io.holdfast.testing.Rows;
import io.holdfast.testing.Slow;
import io.holdfast.testing.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the simulation itself: each cluster here has one bug, which the invariants must detect. */
@Slow
class SimulationBugDetectionTest {

    private static final int SEARCH_LIMIT = 100;

    @Test
    void correctMachineInAWrapperPasses() {
        assertThatCode(() -> run(1, Build.ofLocks(() -> new Wrapped<>(new LockMachine()))))
                .doesNotThrowAnyException();
    }

    @Test
    void detectsASnapshotWithoutWaiters() {
        assertSeen(ReplicasAgree.class, Build.ofLocks(() -> new Wrapped<>(new LockMachine()) {
            @Override
            public void save(RowSink rows) {
                withoutWaiters(sound).save(rows);
            }
        }));
    }

    private static LockMachine withoutWaiters(LockMachine machine) {
        var rows = new Rows();
        machine.save(rows);
        var copy = new LockMachine();
        copy.load(rows.source(), 1);
        var locks = machine.queries().list(new Filter("", null, null, false), null, 100);
        locks.locks().stream()
                .flatMap(lock -> lock.waiters().stream())
                .map(waiter -> new Cancel(waiter.ticket(), waiter.owner().session()))
                .forEach(cancel -> copy.apply(Stamp.ZERO, cancel));
        return copy;
    }

    @Test
    void detectsASnapshotWithoutEndedTickets() {
        assertSeen(ReplicasAgree.class, Build.ofLocks(() -> new Wrapped<>(new LockMachine()) {
            @Override
            public void save(RowSink rows) {
                var first = new ArrayList<Record>();
                sound.save(row -> {
                    if (row.getClass().getSimpleName().equals("EndedLockTicket")) {
                        first.add(row);
                        rows.put(first.getFirst());
                    } else {
                        rows.put(row);
                    }
                });
            }
        }));
    }

    @Test
    void detectsASnapshotWithoutIdempotencyKeys() {
        assertSeen(RepetitionsChangeNothing.class, Build.SOUND.withDisk(replica -> {
            var sections = new TreeMap<>(Snapshot.of(replica).sections());
            sections.remove(Replica.IDEMPOTENCY_SECTION);
            return new Snapshot(replica.last(), sections);
        }));
    }

    @Test
    void detectsLocksThatOutliveTheirSession() {
        assertSeen(OwnersHaveLiveSessions.class, Build.ofLocks(() -> new Wrapped<>(new LockMachine()) {
            @Override
            public List<Event> sessionEnded(Stamp at, SessionId session) {
                return List.of();
            }
        }));
    }

    @Test
    void detectsLocksThatKeepEverySessionInUse() {
        assertSeen(ImplicitSessionsAreInUse.class, Build.ofLocks(() -> new Wrapped<>(new LockMachine()) {
            @Override
            public boolean uses(SessionId session) {
                return true;
            }
        }));
    }

    @Test
    void detectsLocksThatIgnoreTheirDeadlines() {
        assertSeen(NothingIsOverdue.class, Build.ofLocks(() -> new Wrapped<>(new LockMachine()) {
            @Override
            public OptionalLong nextDeadline() {
                return OptionalLong.empty();
            }
        }));
    }

    @Test
    void detectsDecreasingTokens() {
        assertSeen(TokensOnlyGrow.class, Build.ofLocks(() -> new Wrapped<>(new LockMachine()) {
            @Override
            public CommandOutcome<?> apply(Stamp at, LockCommand command) {
                return sound.apply(new Stamp(Long.MAX_VALUE - at.sequence(), at.millis()), command);
            }
        }));
    }

    /** The state machine depends on the number of commands since its process started. */
    @Test
    void detectsAMachineWithStateThatItDoesNotSave() {
        assertSeen(ReplicasAgree.class, Build.ofLocks(() -> new Wrapped<>(new LockMachine()) {
            private int asked;

            @Override
            public CommandOutcome<?> apply(Stamp at, LockCommand command) {
                asked++;
                boolean refuse = command instanceof Acquire && asked % 50 == 0;
                return refuse
                        ? sound.apply(at, new Cancel(new TicketId(0), session(command)))
                        : sound.apply(at, command);
            }
        }));
    }

    @Test
    void detectsPermitsThatOutliveTheirSession() {
        assertSeen(OwnersHaveLiveSessions.class, Build.ofSemaphores(() -> new Wrapped<>(new SemaphoreMachine()) {
            @Override
            public List<Event> sessionEnded(Stamp at, SessionId session) {
                return List.of();
            }
        }));
    }

    @Test
    void detectsPermitsThatAreGrantedWhileTheyAreDrained() {
        assertSeen(PermitsAreNotExceeded.class, Build.ofSemaphores(() -> new Wrapped<>(new SemaphoreMachine()) {
            @Override
            public CommandOutcome<?> apply(Stamp at, SemaphoreCommand command) {
                if (command instanceof SemaphoreCommand.Acquire acquire) {
                    sound.apply(at, new SemaphoreCommand.Undrain(acquire.semaphore()));
                }
                return sound.apply(at, command);
            }
        }));
    }

    @Test
    void detectsASemaphoreSnapshotWithoutWaiters() {
        assertSeen(ReplicasAgree.class, Build.ofSemaphores(() -> new Wrapped<>(new SemaphoreMachine()) {
            @Override
            public void load(RowSource rows, int version) {
                sound.load(rows, version);
                sound.queries().list("", null, 9).stream()
                        .flatMap(semaphore -> semaphore.waiters().stream())
                        .map(waiter -> new SemaphoreCommand.Cancel(
                                waiter.ticket(), waiter.owner().session()))
                        .forEach(cancel -> sound.apply(Stamp.ZERO, cancel));
            }
        }));
    }

    @Test
    void detectsALeaderThatIsReplacedWithoutAnEvent() {
        assertSeen(OneLeadsAtATime.class, Build.ofElections(() -> new Wrapped<>(new ElectionMachine()) {
            @Override
            public CommandOutcome<?> apply(Stamp at, ElectionCommand command) {
                if (command instanceof ElectionCommand.Campaign campaign) {
                    var leader = sound.queries().inspect(campaign.election()).leader();
                    if (leader != null && leader.priority() < campaign.priority()) {
                        sound.apply(
                                at,
                                new ElectionCommand.Resign(
                                        campaign.election(), leader.candidate().session(), leader.term()));
                    }
                }
                return sound.apply(at, command);
            }
        }));
    }

    @Test
    void detectsAVersionThatDecreases() {
        assertSeen(VersionsGrow.class, Build.ofElections(() -> new Wrapped<>(new ElectionMachine()) {
            @Override
            public CommandOutcome<?> apply(Stamp at, ElectionCommand command) {
                boolean told = command instanceof ElectionCommand.Proclaim;
                return sound.apply(told ? new Stamp(1, at.millis()) : at, command);
            }
        }));
    }

    @Test
    void detectsLeadershipsThatNeedNoClaim() {
        assertSeen(NothingIsOverdue.class, Build.ofElections(() -> new Wrapped<>(new ElectionMachine()) {
            @Override
            public OptionalLong nextDeadline() {
                return OptionalLong.empty();
            }
        }));
    }

    @Test
    void detectsMembersThatOutliveTheirSession() {
        assertSeen(OwnersHaveLiveSessions.class, Build.ofGroups(() -> new Wrapped<>(new MemberGroupMachine()) {
            @Override
            public List<Event> sessionEnded(Stamp at, SessionId session) {
                return List.of();
            }
        }));
    }

    @Test
    void detectsAGroupWhoseVersionIgnoresMembersThatLeave() {
        assertSeen(VersionsGrow.class, Build.ofGroups(() -> new Wrapped<>(new MemberGroupMachine()) {
            @Override
            public CommandOutcome<?> apply(Stamp at, MemberGroupCommand command) {
                long version = command instanceof MemberGroupCommand.Leave leave
                        ? sound.queries().inspect(leave.group(), 0, 1).version()
                        : at.sequence();
                return sound.apply(new Stamp(version, at.millis()), command);
            }
        }));
    }

    private static SessionId session(LockCommand command) {
        return ((Acquire) command).session();
    }

    /** Checks that a seed of {@link SimulationTest} violates exactly this invariant. */
    private static void assertSeen(Class<? extends Invariant> promise, Build build) {
        var name = promise.getSimpleName();
        SimulationTest.SEEDS.assertDetects(
                "a violation of " + name,
                SEARCH_LIMIT,
                seed -> violation(seed, build).startsWith(name + ":"));
    }

    private static String violation(long seed, Build build) {
        try {
            run(seed, build);
            return "";
        } catch (Invariant.Violation violation) {
            return violation.getMessage();
        } catch (IllegalStateException stopped) {
            return "stopped: " + stopped.getMessage();
        }
    }

    private static void run(long seed, Build build) {
        var schedule = Schedule.draw(seed, SimulationTest.TURNS);
        SimulatedCluster.run(schedule, schedule.turns(), build);
    }
}
