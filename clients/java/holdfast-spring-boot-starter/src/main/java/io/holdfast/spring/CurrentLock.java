package io.holdfast.spring;

import io.holdfast.client.HoldfastLock;

/**
 * Provides access to the lock of the current thread's innermost {@link WithLock} method or {@link
 * HoldfastTemplate#withLock} action. Elsewhere, the accessors throw {@link IllegalStateException}. If the method has
 * several locks, {@link #token()} and {@link #get()} refer to the first element of its collection.
 */
public final class CurrentLock {

    /** The period during which {@link #stub} applies. It must be closed on the thread that created it. */
    public interface Stub extends AutoCloseable {

        @Override
        void close();
    }

    private CurrentLock() {}

    /** Returns the fencing token, with which a database can reject the writes of an earlier holder. */
    public static long token() {
        return LockScope.innermost().token();
    }

    /**
     * Returns the fencing token of one of several locks.
     *
     * @param name the name without {@code holdfast.client.name-prefix}
     * @throws IllegalArgumentException if the method has no such lock
     */
    public static long token(String name) {
        return LockScope.innermost().token(name);
    }

    /** Returns the lock, for example to obtain its name or guard. The caller must not unlock it. */
    public static HoldfastLock get() {
        return LockScope.innermost().lock();
    }

    /** For unit tests, supplies the current thread with a token until the result is closed. No lock is acquired. */
    public static Stub stub(long token) {
        return LockScope.stub(token)::close;
    }
}
