package io.holdfast.client;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** One or more locks that were acquired together. Closing the hold releases them. */
public final class Hold extends Grant {

    private final LockRequests requests;
    private Map<String, Long> tokens;
    private LockMode mode;

    Hold(ClientContext context, Acquisition.Granted granted, LockRequests requests, LockMode mode) {
        super(context, granted);
        this.requests = requests;
        update(granted, mode);
    }

    /** Adopts the tokens of an acquisition or a conversion. */
    synchronized void update(Acquisition.Granted granted, LockMode mode) {
        var several = granted.response().objects("locks");
        var byName = new LinkedHashMap<String, Long>();
        for (var lock : several.isEmpty() ? List.of(granted.response()) : several) {
            byName.put(lock.text("lock"), lock.token("token"));
        }
        tokens = Collections.unmodifiableMap(byName);
        this.mode = mode;
    }

    synchronized Map<String, Long> tokens() {
        return tokens;
    }

    /** Returns the id of the session that holds the locks. */
    public String session() {
        return session.id;
    }

    /** Returns the names of the locks. */
    public synchronized Set<String> locks() {
        return tokens.keySet();
    }

    @Override
    Set<String> names() {
        return locks();
    }

    /** Returns the mode in which the locks are held. */
    public synchronized LockMode mode() {
        return mode;
    }

    /**
     * Returns the fencing token, which is greater than that of every earlier exclusive holder.
     *
     * @throws IllegalStateException if this hold has more than one lock
     */
    public long token() {
        return token(onlyLock());
    }

    /** Returns the fencing token of the given lock, which must be part of this hold. */
    public synchronized long token(String lock) {
        var token = tokens.get(Locks.normalized(lock));
        if (token == null) {
            throw new IllegalArgumentException(lock + " is not among the locks " + tokens.keySet());
        }
        return token;
    }

    /**
     * Returns a guard that makes other requests fail once the lock is no longer held with this token.
     *
     * @throws IllegalStateException if this hold has more than one lock
     */
    public Guard guard() {
        return guard(onlyLock());
    }

    /** Returns a guard for the given lock, which must be part of this hold. */
    public Guard guard(String lock) {
        return new Guard(Locks.normalized(lock), token(lock));
    }

    String onlyLock() {
        var names = locks();
        if (names.size() > 1) {
            throw new IllegalStateException("this method requires a hold of one lock, but this hold has " + names);
        }
        return names.iterator().next();
    }

    /**
     * Extends the lease to the given time from now. A lease is never shortened. A hold without a lease gets one.
     *
     * @throws GrantLostException if the locks have been lost
     */
    public void extend(Duration lease) {
        extend(lease, Duration.ZERO, UnaryOperator.identity());
    }

    /**
     * Extends the lease, and keeps the lock unavailable to others for {@code minHold} from now, even if it is released
     * earlier.
     *
     * @throws GrantLostException if the lock has been lost
     * @throws IllegalStateException if this hold has more than one lock
     */
    public void extend(Duration lease, Duration minHold) {
        onlyLock();
        extend(lease, minHold, UnaryOperator.identity());
    }

    void extend(Duration lease, Duration minHold, UnaryOperator<Request> attempt) {
        Wait.uninterruptibly(() -> {
            requests.extend(this, lease, minHold, Wait.NONE, attempt);
            return null;
        });
    }

    /**
     * Changes the mode of the lock. A weaker mode is granted immediately, a stronger one when no other holder conflicts
     * with it. If the call is interrupted or the cluster does not respond, the conversion may still take effect; {@link
     * #mode()} and {@link #token()} then change as soon as the outcome is known.
     *
     * @param wait the maximum time to wait
     * @return {@code false} if the wait timed out
     * @throws DeadlockException if another holder is also waiting to convert, and this wait was chosen as the victim
     * @throws GrantLostException if the lock has been lost
     * @throws IllegalStateException if this hold has more than one lock
     */
    public boolean convert(LockMode mode, Duration wait) throws InterruptedException {
        return requests.convert(this, mode, wait.isZero() ? Wait.NONE : Wait.of(wait));
    }

    /** Compares the owner too, because owners that share a lock have the same token. */
    @Override
    synchronized boolean matches(JsonObject event) {
        var token = tokens.get(event.text("name"));
        return token != null
                && event.text("token").equals(Long.toUnsignedString(token))
                && event.text("owner").equals(owner.name());
    }

    @Override
    String collection() {
        return "locks";
    }

    @Override
    Change newRelease() {
        return requests.release(this, tokens());
    }

    @Override
    void release(Consumer<Change> sender) {
        try {
            super.release(sender);
        } catch (HoldfastException e) {
            if (e.code().equals("lock-lost") && locks().size() > 1) {
                requests.releaseEach(this);
            }
            throw e;
        }
    }

    @Override
    public synchronized String toString() {
        return "Hold" + tokens.keySet() + " in mode " + mode;
    }
}
