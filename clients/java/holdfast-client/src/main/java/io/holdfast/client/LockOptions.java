package io.holdfast.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Options for acquiring locks. Instances are immutable; each method returns a modified copy.
 *
 * <p>The server detects deadlocks among <em>owners</em>. By default each acquisition has a new owner, so a deadlock
 * among locks that tasks acquire one after another ends only in a timeout. To have it detected, give all acquisitions
 * of one task the same {@link #owner(String)}.
 */
public final class LockOptions {

    private static final LockOptions AT_ONCE = new LockOptions(Duration.ZERO, LockMode.X, null, null, Map.of());

    final Duration wait;
    final LockMode mode;
    final String owner;
    final Duration lease;
    private final Map<String, Object> more;

    private LockOptions(Duration wait, LockMode mode, String owner, Duration lease, Map<String, Object> more) {
        this.wait = wait;
        this.mode = mode;
        this.owner = owner;
        this.lease = lease;
        this.more = more;
    }

    /** Returns options that do not wait for a lock that is held. */
    public static LockOptions atOnce() {
        return AT_ONCE;
    }

    /** Returns options that wait up to the given time. */
    public static LockOptions waiting(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("a wait cannot be negative: " + time);
        }
        return new LockOptions(time, LockMode.X, null, null, Map.of());
    }

    /** Sets the lock mode. The default is {@link LockMode#X}. */
    public LockOptions mode(LockMode mode) {
        return new LockOptions(wait, mode, owner, lease, more);
    }

    /** Sets the name of the owner. An owner may reacquire its own locks, so concurrent tasks need different names. */
    public LockOptions owner(String name) {
        return new LockOptions(wait, mode, name, lease, more);
    }

    /** Sets a lease of up to one day, after which the lock expires even if this process is alive. */
    public LockOptions lease(Duration time) {
        if (time.toMillis() <= 0) {
            throw new IllegalArgumentException(
                    "a lease must be at least 1 ms, but is " + time + "; omit it for a lock without a lease");
        }
        return new LockOptions(wait, mode, owner, time, more);
    }

    /** Keeps the lock unavailable to others for this time after the grant, even if released earlier; up to one day. */
    public LockOptions minHold(Duration time) {
        return with("minHold", Request.duration(time));
    }

    /** Sets how long the lock stays unavailable to others if it is lost rather than released; up to one minute. */
    public LockOptions lockDelay(Duration time) {
        return with("lockDelay", Request.duration(time));
    }

    /** Sets a comment of up to 255 characters that is shown with the hold. */
    public LockOptions comment(String text) {
        return with("comment", text);
    }

    private LockOptions with(String name, Object value) {
        var changed = new LinkedHashMap<>(more);
        changed.put(name, value);
        return new LockOptions(wait, mode, owner, lease, changed);
    }

    /** Returns the options as request members, without the owner and the wait. */
    Map<String, Object> members() {
        var members = new LinkedHashMap<>(more);
        members.put("mode", mode);
        if (lease != null) {
            members.put("lease", Request.duration(lease));
        }
        return members;
    }
}
