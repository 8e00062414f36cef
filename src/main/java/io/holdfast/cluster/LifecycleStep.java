package io.holdfast.cluster;

import org.springframework.context.SmartLifecycle;

/** A component that starts and stops with the node, in a given phase of Spring's lifecycle. */
public final class LifecycleStep implements SmartLifecycle {

    private final int phase;
    private final Runnable start;
    private final Runnable stop;
    private volatile boolean running;

    /** @param phase the highest phase starts last and stops first, see {@link ShutdownPhases} */
    public LifecycleStep(int phase, Runnable start, Runnable stop) {
        this.phase = phase;
        this.start = start;
        this.stop = stop;
    }

    @Override
    public void start() {
        running = true;
        start.run();
    }

    @Override
    public void stop() {
        running = false;
        stop.run();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return phase;
    }
}
