package io.holdfast.spring;

import io.holdfast.client.GrantLostException;
import io.holdfast.client.HoldfastLock;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import org.springframework.integration.support.locks.DistributedLock;

/** Adapts a Holdfast lock to the way in which Spring Integration reports a lost lock. */
final class RegistryLock implements DistributedLock {

    private final HoldfastLockRegistry registry;
    private final HoldfastLock lock;

    RegistryLock(HoldfastLockRegistry registry, HoldfastLock lock) {
        this.registry = registry;
        this.lock = lock;
    }

    @Override
    public void lock() {
        reportingLoss(lock::lock);
    }

    @Override
    public void lock(Duration ttl) {
        reportingLoss(() -> lock.lock(ttl));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        reportingLoss(lock::lockInterruptibly);
    }

    @Override
    public boolean tryLock() {
        return lock.tryLock();
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return lock.tryLock(time, unit);
    }

    @Override
    public boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException {
        return lock.tryLock(waitTime, ttl);
    }

    @Override
    public void unlock() {
        reportingLoss(lock::unlock);
    }

    void renew() {
        reportingLoss(lock::renew);
    }

    void extend(Duration ttl) {
        reportingLoss(() -> lock.extend(ttl));
    }

    @Override
    public Condition newCondition() {
        return lock.newCondition();
    }

    /** Locks are equal if the same registry returned them for the same key. */
    @Override
    public boolean equals(Object other) {
        return other instanceof RegistryLock that
                && that.registry.equals(registry)
                && that.lock.name().equals(lock.name());
    }

    @Override
    public int hashCode() {
        return lock.name().hashCode();
    }

    @Override
    public String toString() {
        return lock.toString();
    }

    /** An operation on the lock. */
    private interface Operation<E extends Exception> {
        void run() throws E;
    }

    private static <E extends Exception> void reportingLoss(Operation<E> operation) throws E {
        try {
            operation.run();
        } catch (GrantLostException e) {
            throw new ConcurrentModificationException(e.getMessage(), e);
        }
    }
}
