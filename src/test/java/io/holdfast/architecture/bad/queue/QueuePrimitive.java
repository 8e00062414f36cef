package io.holdfast.architecture.bad.queue;

import io.holdfast.architecture.bad.lock.LockPrimitive;

/** Violation: forms a cycle with the lock package. */
public final class QueuePrimitive {

    public String name() {
        return LockPrimitive.class.getName();
    }
}
