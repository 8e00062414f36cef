package io.holdfast.testing.counter;

import io.holdfast.core.RemoteQuery;

/** The queries about counters. */
public sealed interface CounterQuery<A extends CounterQueryResult> extends RemoteQuery<A> {

    record ValueOf(String name) implements CounterQuery<CounterQueryResult.Value> {}
}
