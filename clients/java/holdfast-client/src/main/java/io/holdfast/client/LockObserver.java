package io.holdfast.client;

/** Observes when threads acquire and release a {@link HoldfastLock}. It runs on the owning thread. */
@FunctionalInterface
public interface LockObserver {

    /**
     * Called after a lock has been acquired, but not for a reentry. If this method throws an exception, the lock is
     * released and the acquisition fails.
     *
     * @return the action to run at the last unlock, which must not throw
     */
    Runnable acquired(String name);

    /**
     * Called before the unlock that would end the thread's hold of the lock in its mode, unless the hold is lost.
     *
     * @return whether the unlock has no effect, because the observer will repeat it later on the same thread
     */
    default boolean defersUnlock(HoldfastLock lock) {
        return false;
    }
}
