package io.holdfast.core;

/** Receives the state of a machine for a snapshot, one record after another. */
public interface RowSink {

    /** @param row must not change afterwards: it may be written later, on another thread */
    void put(Record row);

    /** @param rows must not change afterwards: they may be visited later, on another thread */
    default void putAll(Iterable<? extends Record> rows) {
        rows.forEach(this::put);
    }
}
