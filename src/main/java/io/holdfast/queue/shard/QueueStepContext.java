package io.holdfast.queue.shard;

import io.holdfast.core.Event;
import io.holdfast.core.Stamp;
import java.util.ArrayList;
import java.util.List;

/**
 * The context of one step of the state machine: its time and log sequence, and the events that it emits.
 *
 * @param events events emitted so far
 */
record QueueStepContext(Stamp at, List<Event> events) {

    /**
     * The number of a message or a lease is the log sequence of its step, followed by this many bits for its index
     * within the step.
     */
    private static final int PLACE_BITS = 10;

    static QueueStepContext of(Stamp at) {
        return new QueueStepContext(at, new ArrayList<>(1));
    }

    long millis() {
        return at.millis();
    }

    /** The number for this index within the step; greater than all numbers from earlier steps. */
    long number(int place) {
        return at.sequence() << PLACE_BITS | place;
    }

    /** Whether both numbers were assigned in the same step. */
    static boolean areTogether(long number, long other) {
        return number >>> PLACE_BITS == other >>> PLACE_BITS;
    }

    void emit(Event event) {
        events.add(event);
    }
}
