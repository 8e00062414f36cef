package io.holdfast.core;

/** Counts requests by the resource that they address, for the load report. */
public interface ResourceCounter {

    /** The lists of the load report. The order is part of the wire format. */
    enum Kind {
        READ_KEY,
        WRITTEN_KEY,
        QUEUE,
        LOCK
    }

    /** @param key the key of a cache entry; empty for other resources */
    void count(Kind kind, ResourceName<?> name, String key);
}
