package io.holdfast.client;

import java.util.concurrent.locks.ReentrantLock;

/** A lock for state on which threads block. Unlike a monitor, it does not pin a virtual thread before Java 24. */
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
