package io.holdfast.simulation;

import static io.holdfast.election.ElectionPrimitive.ELECTIONS;
import static io.holdfast.lock.LockPrimitive.LOCKS;
import static io.holdfast.membergroup.MemberGroupPrimitive.GROUPS;
import static io.holdfast.semaphore.SemaphorePrimitive.SEMAPHORES;

import io.holdfast.core.Primitive;
import io.holdfast.election.ElectionCommand;
import io.holdfast.election.ElectionMachine;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMachine;
import io.holdfast.membergroup.MemberGroupCommand;
import io.holdfast.membergroup.MemberGroupMachine;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.Replica;
import io.holdfast.semaphore.SemaphoreCommand;
import io.holdfast.semaphore.SemaphoreMachine;
import io.holdfast.simulation.Broken.Wrapped;
import io.holdfast.testing.SavedState;
import io.holdfast.testing.Snapshot;
import io.holdfast.testing.WireSnapshot;
import io.holdfast.wire.Codec;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The parts of a simulated cluster, so that a test can break one of them and check that the simulation detects it.
 *
 * @param questions returns the queries of a replica
 * @param image saves the state of a replica for comparison
 * @param disk saves the state of a replica for a restart
 * @param wire transforms an entry between the leader and the log
 */
record Build(
        List<Primitive<?, ?>> primitives,
        Function<Replica, ReplicaQueries> questions,
        Function<Replica, SavedState> image,
        Function<Replica, SavedState> disk,
        UnaryOperator<LogEntry> wire) {

    private static final List<Primitive<?, ?>> ALL = List.of(LOCKS, SEMAPHORES, ELECTIONS, GROUPS);
    private static final Codec CODEC = new Codec(ALL);

    /** A correct cluster that passes entries and snapshots on as objects. */
    static final Build SOUND = of(ALL, Build::ask);

    /**
     * A correct cluster that encodes entries and snapshots to the bytes of the real log and disk, and decodes them
     * again.
     */
    static final Build WIRED = new Build(
            ALL,
            Build::ask,
            replica -> WireSnapshot.of(CODEC, replica),
            replica -> WireSnapshot.of(CODEC, replica),
            entry -> CODEC.decode(CODEC.encode(entry)));

    private static ReplicaQueries ask(Replica replica) {
        return new ReplicaQueries(
                replica.machine(LOCKS).queries(),
                replica.machine(SEMAPHORES).queries(),
                replica.machine(ELECTIONS).queries(),
                replica.machine(GROUPS).queries());
    }

    private static Build of(List<Primitive<?, ?>> primitives, Function<Replica, ReplicaQueries> questions) {
        return new Build(primitives, questions, Snapshot::of, Snapshot::of, UnaryOperator.identity());
    }

    /** A cluster that uses these state machines for locks. */
    static Build ofLocks(Supplier<Wrapped<LockCommand, LockMachine>> machines) {
        var broken = new Broken<>(LOCKS, machines);
        return of(
                List.of(broken, SEMAPHORES, ELECTIONS, GROUPS),
                replica -> new ReplicaQueries(
                        replica.machine(broken).sound.queries(),
                        replica.machine(SEMAPHORES).queries(),
                        replica.machine(ELECTIONS).queries(),
                        replica.machine(GROUPS).queries()));
    }

    static Build ofSemaphores(Supplier<Wrapped<SemaphoreCommand, SemaphoreMachine>> machines) {
        var broken = new Broken<>(SEMAPHORES, machines);
        return of(
                List.of(LOCKS, broken, ELECTIONS, GROUPS),
                replica -> new ReplicaQueries(
                        replica.machine(LOCKS).queries(),
                        replica.machine(broken).sound.queries(),
                        replica.machine(ELECTIONS).queries(),
                        replica.machine(GROUPS).queries()));
    }

    static Build ofElections(Supplier<Wrapped<ElectionCommand, ElectionMachine>> machines) {
        var broken = new Broken<>(ELECTIONS, machines);
        return of(
                List.of(LOCKS, SEMAPHORES, broken, GROUPS),
                replica -> new ReplicaQueries(
                        replica.machine(LOCKS).queries(),
                        replica.machine(SEMAPHORES).queries(),
                        replica.machine(broken).sound.queries(),
                        replica.machine(GROUPS).queries()));
    }

    static Build ofGroups(Supplier<Wrapped<MemberGroupCommand, MemberGroupMachine>> machines) {
        var broken = new Broken<>(GROUPS, machines);
        return of(
                List.of(LOCKS, SEMAPHORES, ELECTIONS, broken),
                replica -> new ReplicaQueries(
                        replica.machine(LOCKS).queries(),
                        replica.machine(SEMAPHORES).queries(),
                        replica.machine(ELECTIONS).queries(),
                        replica.machine(broken).sound.queries()));
    }

    Replica newReplica() {
        return new Replica(primitives, CODEC);
    }

    Build withDisk(Function<Replica, SavedState> other) {
        return new Build(primitives, questions, image, other, wire);
    }
}
