package io.holdfast.cli.queue;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Signals;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Records the signals that ask a consumer to stop. One that must take effect at once interrupts the consumer's thread. */
final class StopRequest {

    private final Thread consumer = Thread.currentThread();
    private final CountDownLatch requested = new CountDownLatch(1);
    private final boolean isGraceful;
    private volatile int signal;

    private StopRequest(boolean isGraceful) {
        this.isGraceful = isGraceful;
    }

    /** @param isGraceful whether the first signal lets the current thread finish its messages */
    static StopRequest listen(Signals signals, boolean isGraceful) {
        var stop = new StopRequest(isGraceful);
        signals.onStop(stop::onSignal);
        return stop;
    }

    private synchronized void onSignal(int number) {
        signal = number;
        if (isRequested() || !isGraceful) {
            consumer.interrupt();
        }
        requested.countDown();
    }

    boolean isRequested() {
        return requested.getCount() == 0;
    }

    /** Returns whether a stop is requested within the time. */
    boolean await(Duration time) throws InterruptedException {
        return requested.await(time.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns the exit code of a program that the latest signal has ended. */
    int exitCode() {
        return CommandFailure.SIGNALLED + signal;
    }
}
