package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Locks;
import java.time.Duration;
import org.springframework.integration.support.locks.DistributedLock;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/**
 * A lock registry for Spring Integration. A lock is held until it is unlocked or the session ends. Only locks that
 * were acquired with a time to live need renewal.
 *
 * <p>The loss of a lock is reported once to the owning thread: {@code tryLock} returns {@code false}, and the other
 * methods throw {@link java.util.ConcurrentModificationException}. If only its time to live has expired, the thread can
 * acquire the lock again immediately.
 */
public final class HoldfastLockRegistry
        implements ExpirableLockRegistry<DistributedLock>, RenewableLockRegistry<DistributedLock> {

    private final Locks locks;
    private final LockNames names;

    /** Creates a registry that uses keys as lock names. */
    public HoldfastLockRegistry(Holdfast holdfast) {
        this(holdfast, "");
    }

    /**
     * Creates a registry that prefixes its lock names.
     *
     * @param prefix separates these locks from those of other applications
     */
    public HoldfastLockRegistry(Holdfast holdfast, String prefix) {
        locks = holdfast.locks();
        names = new LockNames(prefix);
    }

    /** Returns the lock for the given key, which must be a string. */
    @Override
    public DistributedLock obtain(Object lockKey) {
        return lock(lockKey);
    }

    private RegistryLock lock(Object key) {
        return new RegistryLock(this, locks.lock(names.of(key)));
    }

    /** Restarts the lock's time to live, if it has one. */
    @Override
    public void renewLock(Object lockKey) {
        lock(lockKey).renew();
    }

    /** Extends the lock to the given time from now. The remaining time is never shortened. */
    @Override
    public void renewLock(Object lockKey, Duration ttl) {
        lock(lockKey).extend(ttl);
    }

    /** Does nothing, because this registry does not cache locks. */
    @Override
    public void expireUnusedOlderThan(long age) {}
}
