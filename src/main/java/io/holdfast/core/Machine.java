package io.holdfast.core;

import java.util.List;
import java.util.OptionalLong;

/**
 * A deterministic state machine: the only place where state changes. The same steps in the same order give the same
 * state and the same results on every replica, so a machine reads no clock, uses no random numbers and never depends
 * on the iteration order of a hash table.
 *
 * <p>One thread at a time enters a machine. Broken invariants throw {@link IllegalStateException}, which stops the
 * node. See docs/internals/architecture.md.
 */
public interface Machine<C extends Command> extends UsageSource {

    /** Applies one committed command. */
    CommandOutcome<?> apply(Stamp at, C command);

    /** Applies a command under the rules of its {@link Request#level}, for machines whose rules depend on it. */
    default CommandOutcome<?> apply(Stamp at, C command, int level) {
        return apply(at, command);
    }

    /** Releases everything that the session holds and cancels its waits. The default implementation does nothing. */
    default List<Event> sessionEnded(Stamp at, SessionId session) {
        return List.of();
    }

    /** Processes all deadlines up to and including {@code at.millis}. The default implementation does nothing. */
    default List<Event> timePassed(Stamp at) {
        return List.of();
    }

    /** The earliest deadline in cluster milliseconds, so that an idle cluster need not append anything. */
    default OptionalLong nextDeadline() {
        return OptionalLong.empty();
    }

    /**
     * Whether the session holds or waits for anything in this machine. An implicit session ends when no machine uses
     * it.
     */
    default boolean uses(SessionId session) {
        return false;
    }

    /** The end of the longest lease among the session's claimed holds, in cluster milliseconds; 0 if there is none. */
    default long leasedUntilMillis(SessionId session) {
        return 0;
    }

    /**
     * Estimated heap size of the state in bytes, accurate to about a quarter once it is large. Called every second, so
     * machines keep a running total instead of computing it.
     */
    default long heapBytes() {
        return 0;
    }

    /**
     * Whether a command that {@link Command#needsRoom needs room} would add to the current state. One that changes an
     * existing definition does not, and is accepted even if memory or disk is full.
     */
    default boolean growsBy(C command) {
        return true;
    }

    /** Reports the resources to which the command would add; by default, those that it names. */
    default void countGrowth(C command, ResourceCounter counter) {
        command.countResources(counter);
    }

    /** The default implementation reports nothing. */
    @Override
    default void reportUsage(UsageReport report) {}

    /** Writes the whole state; equal states write equal rows. */
    void save(RowSink rows);

    /** Reads what {@link #save} wrote at this snapshot version. Called once, on a new machine. */
    void load(RowSource rows, int version);
}
