package io.holdfast.testing.counter;

import io.holdfast.core.Payload;
import io.holdfast.core.RemoteQueryResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The results of queries about counters. */
public sealed interface CounterQueryResult extends RemoteQueryResult {

    record Value(long value) implements CounterQueryResult {}

    /** The notes of counters, in the requested order; null for a counter without one. */
    record Notes(List<@Nullable Payload> notes) implements CounterQueryResult {}
}
