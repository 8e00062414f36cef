package io.holdfast.spring;

import java.util.Set;

/**
 * Starts and stops queue listeners by their {@linkplain QueueListener#id ID}. The auto-configured implementation is
 * thread-safe and knows the listeners once all singleton beans have been created. Methods throw {@link
 * IllegalArgumentException} for an unknown ID.
 */
public interface QueueListenerRegistry {

    /** Returns the IDs of all listeners. */
    Set<String> ids();

    /** Starts a listener. Has no effect if it is running. */
    void start(String id);

    /**
     * Stops a listener and waits for its running invocations, which are interrupted after {@code
     * holdfast.client.listener.shutdown-timeout}. When called from a listener method, returns without waiting.
     * Its messages wait, and the listeners that share its queue continue.
     */
    void stop(String id);

    /** Returns whether a listener has been started and not stopped since. */
    boolean isRunning(String id);
}
