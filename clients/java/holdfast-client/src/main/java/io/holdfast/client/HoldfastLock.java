package io.holdfast.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;

/**
 * A reentrant distributed lock that is owned by the thread that acquired it.
 *
 * <p><b>Loss.</b> If the lock is {@linkplain Grant lost} while a thread holds it, {@link #isHeld()} returns {@code false}
 * and the {@link #onLost} listeners are called. The thread's next use of the lock reports the loss once: {@link #unlock()}
 * and {@link #lock()} throw {@link GrantLostException}, and {@code tryLock} returns {@code false}. An expired lease is
 * reported only by {@code unlock}, so a thread may let a lease expire and acquire the lock again later.
 *
 * <p><b>Outages.</b> A wait continues while the cluster is unavailable. If it is still unavailable at the deadline, {@code
 * tryLock} throws {@link ClusterUnavailableException} or {@link OutcomeUnknownException}. In both cases the thread has not
 * acquired the lock, and the client withdraws the request in the background.
 *
 * <p><b>Deadlocks.</b> Each thread is a separate owner on the server, which detects deadlocks among the threads of all
 * processes and fails one of the waits with a {@link DeadlockException}.
 */
public final class HoldfastLock implements Lock {

    private final Locks locks;
    private final String name;
    private final LockMode mode;
    private volatile LockObstacle obstacle;

    HoldfastLock(Locks locks, String name, LockMode mode) {
        this.locks = locks;
        this.name = name;
        this.mode = mode;
    }

    /** Returns the name of the lock. */
    public String name() {
        return name;
    }

    /**
     * Acquires the lock, waiting without a time limit. After ten minutes the thread moves to the end of the queue. If the
     * thread already holds the lock with a lease, the lease is renewed until the matching {@link #unlock()}.
     *
     * @throws GrantLostException if the current thread held the lock and has lost it
     * @throws DeadlockException if the wait is part of a deadlock
     * @throws NotAllowedException if the API key lacks the permission
     */
    @Override
    public void lock() {
        lock((Duration) null);
    }

    /** Acquires the lock like {@link #lock()}, with a lease after which it expires even if this process is alive. */
    public void lock(Duration lease) {
        Wait.uninterruptibly(() -> acquire(Wait.uninterruptible(Wait.FOREVER), lease, false));
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        acquire(Wait.of(Wait.FOREVER), null, false);
    }

    /**
     * Acquires the lock like {@link #lockInterruptibly()}, but waits at most the given time.
     *
     * @throws LockHeldException if the wait timed out
     */
    public void lockWithin(Duration wait) throws InterruptedException {
        if (!acquire(Wait.of(wait), null, false)) {
            throw new LockHeldException(obstacle == null ? Locks.unknownObstacle(name) : obstacle);
        }
    }

    /** Acquires the lock if it is free. Like any request, this is retried up to the request limit if no node responds. */
    @Override
    public boolean tryLock() {
        return Wait.uninterruptibly(() -> acquire(Wait.uninterruptible(Duration.ZERO), null, true));
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return tryLock(Duration.ofNanos(unit.toNanos(time)), null);
    }

    /**
     * Acquires the lock if it becomes free within the given time.
     *
     * @param wait the maximum time to wait; zero behaves like {@link #tryLock()}
     * @param lease the time after which the lock expires even if this process is alive, or {@code null} for no lease
     * @return whether the lock was acquired
     */
    public boolean tryLock(Duration wait, Duration lease) throws InterruptedException {
        return acquire(Wait.of(wait), lease, true);
    }

    private boolean acquire(Wait wait, Duration lease, boolean isTry) throws InterruptedException {
        wait.checkInterrupt();
        var options =
                (lease == null ? LockOptions.atOnce() : LockOptions.atOnce().lease(lease)).mode(mode);
        var holds = locks.threadHolds();
        var current = holds.get(name);
        if (current != null) {
            if (mode != LockMode.S && current.count(LockMode.X) == 0 && current.hold.isHeld()) {
                if (isTry) {
                    return false;
                }
                throw new IllegalMonitorStateException(
                        "cannot upgrade the read lock " + name + " to a write lock; release the read lock first");
            }
            if (reenter(current, lease, wait)) {
                return true;
            }
            var loss = current.hold.discard();
            if (!current.isLossReported && !current.hold.isLeaseExpired()) {
                current.isLossReported = true;
                if (!isTry) {
                    current.isLossThrown = true;
                    throw loss;
                }
                return false;
            }
        }
        var hold = locks.requests.acquire(Set.of(name), options, holds.owner, wait, found -> obstacle = found);
        if (hold == null) {
            return false;
        }
        var acquired = new ThreadHold(hold, lease, observe(hold));
        acquired.add(mode, 1);
        holds.add(name, acquired);
        locks.unlocks.get(); // makes the writes of the previous holder visible
        return true;
    }

    private Runnable observe(Hold hold) {
        try {
            return locks.observer.acquired(name);
        } catch (RuntimeException | Error e) {
            try (hold) {
                throw e;
            }
        }
    }

    /** Returns false if the hold has been lost. */
    private boolean reenter(ThreadHold current, Duration lease, Wait wait) throws InterruptedException {
        while (current.hold.isHeld()) {
            try {
                current.coverReentry(locks.requests, lease, wait);
            } catch (GrantLostException e) {
                return false;
            } catch (ClusterUnavailableException | OutcomeUnknownException e) {
                if (wait.isOver() || e.isMisconfiguration) {
                    throw e;
                }
                continue;
            }
            if (current.hold.isHeld()) {
                current.add(mode, 1);
                return true;
            }
        }
        return false;
    }

    /**
     * Decrements the current thread's hold count, and releases the lock when it reaches zero.
     *
     * @throws GrantLostException if the lock was lost, so that others may have changed the protected resource
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    @Override
    public void unlock() {
        var current = own();
        if (current.count(mode) == 1 && current.hold.isHeld() && locks.observer.defersUnlock(this)) {
            return;
        }
        current.add(mode, -1);
        locks.unlocks.incrementAndGet();
        try {
            if (current.isFree()) {
                locks.threadHolds().remove(name);
                current.onLastUnlock.run();
            }
            if (!current.hold.isHeld()) {
                current.hold.close();
                throw current.hold.discard(); // a failed reentry has closed it already
            } else if (current.isFree()) {
                current.hold.close();
            } else if (mode != LockMode.S && current.count(mode) == 0) {
                Wait.uninterruptibly(() -> locks.requests.convert(current.hold, LockMode.S, Wait.NONE));
            }
        } catch (GrantLostException e) {
            current.isLossReported = true;
            if (!current.isLossThrown) {
                current.isLossThrown = true;
                throw e;
            }
        }
    }

    private ThreadHold own() {
        var current = locks.threadHolds().get(name);
        if (current == null || current.count(mode) == 0) {
            throw new IllegalMonitorStateException(
                    "the thread " + Thread.currentThread().getName() + " does not own the lock " + name);
        }
        return current;
    }

    /**
     * Returns the fencing token of the current thread's hold. Pass it to the protected resource, which should reject tokens
     * lower than the highest it has seen.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public long token() {
        return own().hold.token();
    }

    /** Returns a guard that makes other requests fail once the current thread no longer holds the lock. */
    public Guard guard() {
        return own().hold.guard();
    }

    /** Returns whether the current thread holds the lock. The check uses the local clock and sends no request. */
    public boolean isHeld() {
        var current = locks.threadHolds().get(name);
        return current != null && current.count(mode) > 0 && current.hold.isHeld();
    }

    /**
     * Registers a listener that is called once, on a thread of the client, if the current thread's hold is lost.
     *
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public void onLost(Consumer<? super GrantLoss> listener) {
        own().hold.onLost(listener);
    }

    /** Extends the lease of the current thread's hold to the given time from now; see {@link Hold#extend(Duration)}. */
    public void extend(Duration lease) {
        own().extend(lease);
    }

    /**
     * Restarts the lease. If the lock has no lease, this only checks that it is still held.
     *
     * @throws GrantLostException if the lock has been lost
     * @throws IllegalMonitorStateException if the current thread does not hold the lock
     */
    public void renew() {
        var current = own();
        if (current.lease == null) {
            current.hold.requireHeld();
        } else {
            current.extend(current.lease);
        }
    }

    /** Returns the holders that most recently blocked an acquisition through this object, or {@code null} if none has. */
    public LockObstacle obstacle() {
        return obstacle;
    }

    /** Throws {@link UnsupportedOperationException}: a condition could not signal other processes. Use a queue instead. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a distributed lock does not support conditions; use a queue instead");
    }

    @Override
    public String toString() {
        return "HoldfastLock[" + name + (mode == LockMode.X ? "]" : ", for reading]");
    }
}
