package io.holdfast.core;

/** The owner of something that has a {@link Limit}: a state machine, or a bean with state that is local to a node. */
public interface UsageSource {

    /** Reports the current usage. Changes nothing, and does not visit single messages or cache entries. */
    void reportUsage(UsageReport report);
}
