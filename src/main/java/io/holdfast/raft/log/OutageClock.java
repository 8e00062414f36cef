package io.holdfast.raft.log;

import io.holdfast.store.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's clock for a data group, which includes periods in which the group had no leader or this node was down. A
 * new leader continues from it, so that an outage delays neither scheduled messages nor the expiry of entries.
 *
 * <p>While the node runs, it uses the monotonic clock. The wall clock only bridges restarts: a file stores its offset
 * from the group's time. So the wall clocks of nodes are never compared, and a wall clock that is set while the node
 * runs does not advance the time.
 *
 * <p>The offset becomes outdated, because the group loses time when its leader stalls or changes. It is therefore used
 * only until the replica has caught up and applied a new entry, which carries the current time.
 */
public final class OutageClock {

    /** The file is rewritten when the wall clock offset has changed by this much. */
    private static final long PRECISION_MILLIS = 1_000;

    private static final long UNKNOWN = Long.MIN_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(OutageClock.class);

    private final Path file;
    private final LongSupplier wallMillis;
    private final LongSupplier monotonicMillis;
    private final LongSupplier logMillis;

    /** The wall clock minus the group's time, as it was stored before this start; unknown once it is obsolete. */
    private volatile long differenceAtStart;

    /** The wall clock minus the monotonic clock at the start. */
    private final long wallAtStart;

    private volatile long stored;
    private volatile boolean caughtUp;

    /** @param logMillis the time of the last applied entry plus the time since it was applied */
    public OutageClock(Path file, LongSupplier wallMillis, LongSupplier monotonicMillis, LongSupplier logMillis) {
        this.file = file;
        this.wallMillis = wallMillis;
        this.monotonicMillis = monotonicMillis;
        this.logMillis = logMillis;
        this.differenceAtStart = read(file);
        this.stored = differenceAtStart;
        this.wallAtStart = wallMillis.getAsLong() - monotonicMillis.getAsLong();
    }

    private static long read(Path file) {
        try {
            return Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : UNKNOWN;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read, so this node's downtime is not counted: {}", file, e.toString());
            return UNKNOWN;
        }
    }

    /** Whether the clock is waiting for a call of {@link #caughtUp}. */
    boolean isCatchingUp() {
        return differenceAtStart != UNKNOWN && !caughtUp;
    }

    /** Records that the replica has applied all committed entries, so that any further entry is new. */
    void caughtUp() {
        caughtUp = true;
    }

    /** Called after each applied entry. */
    void entryApplied() {
        if (caughtUp) {
            differenceAtStart = UNKNOWN;
        }
    }

    public long millis() {
        long difference = differenceAtStart;
        if (difference == UNKNOWN) {
            return logMillis.getAsLong();
        }
        // The earlier of two readings, in case the wall clock was ahead at the start and has been corrected.
        long wall = Math.min(wallAtStart + monotonicMillis.getAsLong(), wallMillis.getAsLong());
        return Math.max(logMillis.getAsLong(), wall - difference);
    }

    /**
     * Updates the file if the wall clock was set or has drifted. Called by one thread.
     *
     * @param writer writes the file, which may block
     */
    public void store(Executor writer) {
        long difference = wallMillis.getAsLong() - millis();
        if (stored != UNKNOWN && Math.abs(difference - stored) < PRECISION_MILLIS) {
            return;
        }
        stored = difference;
        writer.execute(this::write);
    }

    private synchronized void write() {
        try {
            AtomicFile.write(file, out -> out.write(Long.toString(stored).getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException e) {
            LOG.warn("{} cannot be written, so an outage may be counted wrongly: {}", file, e.toString());
        }
    }
}
