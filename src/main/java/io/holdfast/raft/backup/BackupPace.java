package io.holdfast.raft.backup;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits how fast a backup is read, because it shares processors, network and disks with requests. The limit adds no
 * delay if the client is slower.
 */
public final class BackupPace {

    /** The rate limit per processor of this node. */
    private static final long BYTES_PER_SECOND = 8_000_000;

    private final long bytesASecond;
    private final LongSupplier nanos;
    private final Sleep sleep;
    private long nextNanos;

    /** Sleeps for a given duration. */
    interface Sleep {
        void nanos(long nanos) throws InterruptedException;
    }

    public BackupPace() {
        this(
                BYTES_PER_SECOND * Runtime.getRuntime().availableProcessors(),
                System::nanoTime,
                nanos -> Thread.sleep(Duration.ofNanos(nanos)));
    }

    BackupPace(long bytesASecond, LongSupplier nanos, Sleep sleep) {
        this.bytesASecond = bytesASecond;
        this.nanos = nanos;
        this.sleep = sleep;
        this.nextNanos = nanos.getAsLong();
    }

    /** Waits until a part of this size may be sent. */
    public void await(int bytes) {
        long now = nanos.getAsLong();
        if (nextNanos - now > 0) {
            try {
                sleep.nanos(nextNanos - now);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            now = nextNanos;
        }
        nextNanos = now + TimeUnit.SECONDS.toNanos(bytes) / bytesASecond;
    }
}
