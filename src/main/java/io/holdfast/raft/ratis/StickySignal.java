package io.holdfast.raft.ratis;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.util.AwaitForSignal;

/**
 * A signal that is kept until a thread waits for it. Ratis' own is lost if it comes between a check of the state and
 * the wait that follows, and an entry is then not sent until the next heartbeat.
 */
final class StickySignal extends AwaitForSignal {

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean signalled;

    StickySignal(Object name) {
        super(name);
    }

    @Override
    public void await() throws InterruptedException {
        while (!await(Long.MAX_VALUE, TimeUnit.NANOSECONDS)) {
            // goes on waiting
        }
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        long nanos = unit.toNanos(time);
        lock.lockInterruptibly();
        try {
            while (!signalled && nanos > 0) {
                nanos = changed.awaitNanos(nanos);
            }
            boolean heard = signalled;
            signalled = false;
            return heard;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void signal() {
        lock.lock();
        try {
            if (!signalled) {
                signalled = true;
                changed.signal();
            }
        } finally {
            lock.unlock();
        }
    }
}
