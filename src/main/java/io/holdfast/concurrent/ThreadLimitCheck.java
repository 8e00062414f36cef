package io.holdfast.concurrent;

/** Detects that the process can start no more threads, which libraries do not report. Used by one thread. */
public final class ThreadLimitCheck {

    private static final int FAILURES_MAX = 3;

    private int failures;

    /** Tries to start a thread; called once a second. */
    public void tick() {
        failures = PlatformThreads.start("limit-check", () -> {}).isVirtual() ? failures + 1 : 0;
    }

    /** Whether the limit has been reached for three seconds. */
    public boolean hasFailed() {
        return failures > FAILURES_MAX;
    }
}
