package io.holdfast.architecture.bad.raft;

import io.holdfast.architecture.bad.lock.LockPrimitive;
import io.holdfast.architecture.bad.session.SessionPrimitive;

/** Violation: a public Raft class that depends on locks. Its dependency on sessions is allowed. */
public final class KnowsTheLock {

    public String known() {
        return new LockPrimitive().other() + new SessionPrimitive();
    }
}
