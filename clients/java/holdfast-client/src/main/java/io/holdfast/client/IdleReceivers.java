package io.holdfast.client;

import java.util.concurrent.locks.Condition;

/** The threads that have found a queue empty. One of them polls it, and the others wait without a connection. */
final class IdleReceivers {

    private final Mutex lock = new Mutex();
    private final Condition turn = lock.newCondition();
    private boolean isPolling;

    /** Makes the caller the polling thread, unless there is one. */
    boolean tryBeginPoll() {
        lock.lock();
        try {
            boolean wasFree = !isPolling;
            isPolling = true;
            return wasFree;
        } finally {
            lock.unlock();
        }
    }

    void endPoll() {
        lock.run(() -> isPolling = false);
    }

    /** Waits until the deadline, until there may be messages, or until the caller has to poll. */
    void await(Wait deadline) throws InterruptedException {
        lock.lock();
        try {
            if (isPolling) {
                turn.awaitNanos(deadline.remainingNanos());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Wakes two threads for each successful receive, so that a burst of messages reaches all in a few round trips. */
    void onMessage() {
        lock.run(() -> {
            turn.signal();
            turn.signal();
        });
    }

    /** Wakes a thread if none is polling. Every thread calls this when it stops receiving. */
    void ensurePoller() {
        lock.run(() -> {
            if (!isPolling) {
                turn.signal();
            }
        });
    }
}
