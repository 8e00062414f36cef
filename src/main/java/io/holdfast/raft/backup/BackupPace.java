package io.holdfast.raft.backup;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Limits how fast a backup is read, because it shares processors, network and disks with requests. Where the client is the
 * slower one, it costs no time.
 */
public final class BackupPace {

    /** How long one processor takes for each part at least: 8 MB a second. */
    private static final Duration PER_PART = Duration.ofMillis(120);

    private final long partNanos;
    private final LongSupplier nanos;
    private final Sleep sleep;
    private long nextNanos;

    /** Waits for some time. */
    interface Sleep {
        void nanos(long nanos) throws InterruptedException;
    }

    public BackupPace() {
        this(
                PER_PART.dividedBy(Runtime.getRuntime().availableProcessors()),
                System::nanoTime,
                nanos -> Thread.sleep(Duration.ofNanos(nanos)));
    }

    /** @param part how long each part takes at least */
    BackupPace(Duration part, LongSupplier nanos, Sleep sleep) {
        this.partNanos = part.toNanos();
        this.nanos = nanos;
        this.sleep = sleep;
        this.nextNanos = nanos.getAsLong();
    }

    /** Called before each part is read. */
    public void await() {
        long now = nanos.getAsLong();
        if (nextNanos - now > 0) {
            try {
                sleep.nanos(nextNanos - now);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            now = nextNanos;
        }
        nextNanos = now + partNanos;
    }
}
