package io.holdfast.core;

/** The result of a {@link Command}. Rejections are results, and are replicated like any other. */
public interface Result {

    /**
     * The number of separately allocated elements in the result, used to estimate the memory usage of stored results.
     */
    default int parts() {
        return 0;
    }

    /**
     * Whether this is a rejection that changed nothing and that the client is asked to retry, such as that of a full
     * queue. It is not stored under the idempotency key of a {@link Request#revised revised} request. Log replay depends
     * on this value, so it must never change for a released result.
     */
    default boolean isTemporary() {
        return false;
    }
}
