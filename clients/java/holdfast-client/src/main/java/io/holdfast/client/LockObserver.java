package io.holdfast.client;

/** Observes when threads acquire and release a {@link HoldfastLock}. It runs on the owning thread and must not throw. */
@FunctionalInterface
public interface LockObserver {

    /**
     * Called after a lock has been acquired, but not for a reentry.
     *
     * @return the action to run at the last unlock
     */
    Runnable acquired(String name);
}
