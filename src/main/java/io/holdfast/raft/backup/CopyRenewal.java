package io.holdfast.raft.backup;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Periodically renews all snapshot copies of a backup while one is being read, so that the later ones do not expire
 * during a long backup.
 */
public final class CopyRenewal {

    /** The renewal period, a fraction of {@link SnapshotCopies#IDLE}. */
    static final Duration PERIOD = SnapshotCopies.IDLE.dividedBy(5);

    private final Runnable renew;
    private final LongSupplier nanos;
    private long lastNanos;

    public CopyRenewal(Runnable renew) {
        this(renew, System::nanoTime);
    }

    CopyRenewal(Runnable renew, LongSupplier nanos) {
        this.renew = renew;
        this.nanos = nanos;
        this.lastNanos = nanos.getAsLong();
    }

    public void renewIfDue() {
        long now = nanos.getAsLong();
        if (now - lastNanos >= PERIOD.toNanos()) {
            lastNanos = now;
            renew.run();
        }
    }
}
