package io.holdfast.spring;

import io.holdfast.client.HoldfastLock;

/**
 * Provides access to the lock of the current thread's innermost {@link WithLock} method or {@link
 * HoldfastTemplate#withLock} action. Elsewhere, the methods throw {@link IllegalStateException}.
 */
public final class CurrentLock {

    private CurrentLock() {}

    /** Returns the fencing token, with which a database can reject the writes of an earlier holder. */
    public static long token() {
        return LockScope.innermost().token;
    }

    /** Returns the lock, for example to obtain its name or guard. The caller must not unlock it. */
    public static HoldfastLock get() {
        return LockScope.innermost().lock;
    }
}
