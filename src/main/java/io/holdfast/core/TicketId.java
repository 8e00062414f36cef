package io.holdfast.core;

/**
 * Identifies a position in the wait queue of one or more locks, a semaphore or an election.
 *
 * @param value the sequence of the request that joined the queue
 */
public record TicketId(long value) implements Topic, Comparable<TicketId> {

    @Override
    public int compareTo(TicketId other) {
        return Long.compare(value, other.value);
    }

    @Override
    public String toString() {
        return Long.toString(value);
    }
}
