package io.holdfast.testing.counter;

import io.holdfast.core.Result;

/** The results of {@link CounterCommand}s. */
public sealed interface CounterResult extends Result {

    record Added(long value) implements CounterResult {}

    /** The counter was decremented; the note is attached to the result. */
    record Taken(long value) implements CounterResult {}

    record Empty() implements CounterResult {}
}
