package io.holdfast.cluster;

import io.holdfast.core.LimitConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The heap usage of the replicated state on this node, and its limit. */
public interface StateMemory extends HeapConsumer {

    /**
     * A consumer that has requested the data that others add to it.
     *
     * @param creator the principal that is charged for it; empty if there is none
     * @param skips whether it misses data instead of rejecting it
     */
    record Subscriber(String creator, boolean skips) {}

    /** Sets the function that identifies subscribers. It returns null for any other consumer. */
    void identifySubscribers(Function<LimitConsumer, @Nullable Subscriber> subscribers);

    /** The limit; beyond it, commands that may enlarge the state are rejected. */
    long maxBytes();

    /**
     * The number of requests that this node has rejected as a leader because it or another node had no memory for more
     * state.
     */
    long refusals();

    /**
     * How far the state of the group's fullest member is above a percentage of its limit; negative if it is below.
     * Considers all nodes if this one has no replica of the group. Cheap, and up to two seconds old.
     */
    long excessBytes(String group, int percent);
}
