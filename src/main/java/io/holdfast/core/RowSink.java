package io.holdfast.core;

import java.util.Collection;

/** Takes the state of a machine for a snapshot, one record after another. */
public interface RowSink {

    /** @param row must not change afterwards: it may be written later, on another thread */
    void put(Record row);

    /** Takes many rows at once. A sink that only collects them does so without visiting each. */
    default void putAll(Collection<? extends Record> rows) {
        rows.forEach(this::put);
    }
}
