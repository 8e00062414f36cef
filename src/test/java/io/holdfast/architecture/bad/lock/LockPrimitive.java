package io.holdfast.architecture.bad.lock;

import io.holdfast.architecture.bad.queue.QueuePrimitive;

/** Violation: one primitive depends on another. */
public final class LockPrimitive {

    public String other() {
        return new QueuePrimitive().name();
    }
}
