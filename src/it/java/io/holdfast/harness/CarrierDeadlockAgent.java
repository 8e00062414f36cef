package io.holdfast.harness;

import java.util.concurrent.Semaphore;

/** A Java agent that deadlocks the carriers of virtual threads in the JVM that loads it. */
public final class CarrierDeadlockAgent {

    private static final int PINNED_THREADS = 20;
    private static final Semaphore INITIALIZATION = new Semaphore(0);

    private CarrierDeadlockAgent() {}

    private static final class SlowToInitialize {

        static {
            INITIALIZATION.acquireUninterruptibly();
        }

        static void use() {}
    }

    /** The thread that lets the initialization finish is queued behind those that wait for it. */
    public static void agentmain(String unusedOptions) {
        for (int i = 0; i < PINNED_THREADS; i++) {
            Thread.startVirtualThread(() -> SlowToInitialize.use());
        }
        Thread.startVirtualThread(INITIALIZATION::release);
    }
}
