package io.holdfast.core;

import java.util.List;

/**
 * One kind of service that the cluster offers, such as locks or sessions. Each has its own package and describes
 * itself here; the replicated state machine knows primitives only through this class.
 *
 * @param <C> its commands, a sealed interface
 * @param <M> its machine
 */
public abstract class Primitive<C extends Command, M extends Machine<C>> {

    private final int number;
    private final String name;
    private final Class<C> commandType;

    /**
     * @param number identifies the primitive in snapshots and is never reused; 0 is the session primitive. Machines
     *     are notified of ended sessions and of time in the order of these numbers
     * @param name one lower-case word, for logs, metrics and the wire document
     */
    protected Primitive(int number, String name, Class<C> commandType) {
        this.number = number;
        this.name = name;
        this.commandType = commandType;
    }

    public final int number() {
        return number;
    }

    public final String name() {
        return name;
    }

    public final Class<C> commandType() {
        return commandType;
    }

    /** The Raft groups that store this primitive's state. */
    public Scope scope() {
        return Scope.COORDINATION;
    }

    /**
     * Creates a machine without state.
     *
     * @param keyValueStore for state that is too large for the heap; used by this machine alone, and empty until
     *     {@link Machine#load}
     */
    public abstract M newMachine(KeyValueStore keyValueStore);

    public abstract List<TypeTag<C>> commands();

    /**
     * The result type of this primitive's commands. Results have type tags, like commands, because the idempotency
     * table stores them.
     */
    public abstract List<TypeTag<Result>> results();

    /** The queries that other nodes may send to the machine, which must then implement {@link QueryableMachine}. */
    public List<TypeTag<RemoteQuery<?>>> inquiries() {
        return List.of();
    }

    public List<TypeTag<RemoteQueryResult>> answers() {
        return List.of();
    }

    /**
     * Redistributes this primitive's state over a different number of data groups. Applies only to primitives stored
     * in data groups.
     */
    public Redistribution redistribution(Redistribution.NewGroups groups) {
        throw new IllegalStateException(name + " is not stored in data groups");
    }

    /**
     * The snapshot version that {@link Machine#save} writes; {@link Machine#load} reads this version and the previous
     * one.
     */
    public int snapshotVersion() {
        return 1;
    }
}
