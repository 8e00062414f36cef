package io.holdfast.raft.backup;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Renews the copies of a backup now and then while one of them is being read. A long backup would otherwise find that the
 * last ones were given up.
 */
public final class CopyRenewal {

    /** Several times within {@link SnapshotCopies#IDLE}. */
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
