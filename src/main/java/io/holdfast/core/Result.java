package io.holdfast.core;

/** The result of a {@link Command}. Rejections are results, and are replicated like any other. */
public interface Result {

    /**
     * The number of separately allocated elements in the result, used to estimate the memory usage of stored results.
     */
    default int parts() {
        return 0;
    }
}
