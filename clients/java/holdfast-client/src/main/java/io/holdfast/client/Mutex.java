package io.holdfast.client;

import java.util.concurrent.locks.ReentrantLock;

/** A lock for state on whose conditions threads wait. */
@SuppressWarnings("serial")
final class Mutex extends ReentrantLock {

    void run(Runnable action) {
        lock();
        try {
            action.run();
        } finally {
            unlock();
        }
    }
}
