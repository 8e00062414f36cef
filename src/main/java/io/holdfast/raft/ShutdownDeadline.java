package io.holdfast.raft;

import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.raft.storage.StorageRefusedException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends the node if it cannot close its files in time. On a disk that hangs, SIGTERM would otherwise never take effect. */
final class ShutdownDeadline {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDeadline.class);

    private final Duration timeout;
    private final IntConsumer exit;
    private final CountDownLatch closed = new CountDownLatch(1);

    ShutdownDeadline(Duration timeout, IntConsumer exit) {
        this.timeout = timeout;
        this.exit = exit;
    }

    void start() {
        PlatformThreads.start("shutdown-deadline", this::await);
    }

    void cancel() {
        closed.countDown();
    }

    private void await() {
        try {
            if (!closed.await(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.error(
                        "the files of this node were not closed within {} s, so it exits; check its disk",
                        timeout.toSeconds());
                exit.accept(StorageRefusedException.EXIT_CODE);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
