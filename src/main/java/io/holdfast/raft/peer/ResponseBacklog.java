package io.holdfast.raft.peer;

import io.holdfast.cluster.OutcomeUnknownException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The responses that wait to be sent to another node. Small requests can ask for large responses faster than the
 * connection carries them, so a thread reads the data for its response only while the backlog is short.
 */
public final class ResponseBacklog {

    private static final ScopedValue<ResponseBacklog> CURRENT = ScopedValue.newInstance();

    static final long BYTES_MAX = 4L << 20;

    /** By then, the other node has given up. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private volatile long bytes;

    ResponseBacklog() {}

    /**
     * Waits for room if this thread answers another node. The caller must hold no lock, and must not block again until
     * it has returned its response.
     *
     * @throws OutcomeUnknownException if the other node reads no responses
     */
    public static void awaitRoom() {
        if (CURRENT.isBound() && CURRENT.get().bytes > BYTES_MAX) {
            CURRENT.get().await();
        }
    }

    private synchronized void await() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (bytes > BYTES_MAX) {
                long left = deadline - System.nanoTime();
                if (left <= 0) {
                    throw new OutcomeUnknownException("the requesting node does not read its responses");
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("this node is stopping");
        }
    }

    /** Runs the task that answers a request. */
    void run(Runnable answering) {
        ScopedValue.where(CURRENT, this).run(answering);
    }

    synchronized void queued(int frameBytes) {
        bytes += frameBytes;
    }

    synchronized void sent(int frameBytes) {
        boolean wasFull = bytes > BYTES_MAX;
        bytes -= frameBytes;
        if (wasFull && bytes <= BYTES_MAX) {
            notifyAll();
        }
    }
}
