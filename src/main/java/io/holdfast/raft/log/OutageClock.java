package io.holdfast.raft.log;

import io.holdfast.disk.AtomicFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's clock for a data group, which includes periods in which the group had no leader or this node was down. A
 * new leader continues from it, so that an outage delays neither scheduled messages nor the expiry of entries.
 *
 * <p>The clock is set from the leader's, and then follows the monotonic clock. After a restart it has only an estimate,
 * from a file with the wall clock's offset from the group's time. The group's time never goes back, so an estimate takes
 * effect only by {@link #agree agreement}.
 */
public final class OutageClock {

    /**
     * One member's reading of the group's time.
     *
     * @param isMeasured false if it is an estimate by the wall clock
     */
    public record Reading(long millis, boolean isMeasured) {}

    /** The group's time when the monotonic clock had this value. */
    private record Setting(long millis, long monotonicMillis) {}

    /** The file is rewritten when the wall clock offset has changed by this much. */
    private static final long PRECISION_MILLIS = 1_000;

    private static final long UNKNOWN = Long.MIN_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(OutageClock.class);

    private final Path file;
    private final LongSupplier wallMillis;
    private final LongSupplier monotonicMillis;
    private final LongSupplier entryMillis;
    private final LongSupplier logMillis;

    /** The wall clock minus the group's time, as it was stored before this start. */
    private final long differenceAtStart;

    /** The wall clock minus the monotonic clock at the start. */
    private final long wallAtStart;

    private volatile long stored;
    private volatile @Nullable Setting setting;

    /**
     * @param entryMillis the time of the last applied entry
     * @param logMillis that time plus the time since the entry was applied
     */
    public OutageClock(
            Path file,
            LongSupplier wallMillis,
            LongSupplier monotonicMillis,
            LongSupplier entryMillis,
            LongSupplier logMillis) {
        this.file = file;
        this.wallMillis = wallMillis;
        this.monotonicMillis = monotonicMillis;
        this.entryMillis = entryMillis;
        this.logMillis = logMillis;
        this.differenceAtStart = read(file);
        this.stored = differenceAtStart;
        this.wallAtStart = wallMillis.getAsLong() - monotonicMillis.getAsLong();
    }

    /** The group's time at this time of the wall clock, according to the file of a stopped node; 0 if it is unknown. */
    public static long estimate(Path file, long wallMillis) {
        long difference = read(file);
        return difference == UNKNOWN ? 0 : wallMillis - difference;
    }

    private static long read(Path file) {
        try {
            return Files.exists(file) ? Long.parseLong(Files.readString(file).strip()) : UNKNOWN;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read, so this node's downtime is not counted: {}", file, e.toString());
            return UNKNOWN;
        }
    }

    /**
     * Derives the group's time from its members' readings: the earliest measured one, or else the latest estimate that
     * a majority has reached. Returns nothing without either.
     */
    public static OptionalLong agree(List<Reading> readings, int members) {
        var measured = readings.stream()
                .filter(Reading::isMeasured)
                .mapToLong(Reading::millis)
                .min();
        int surplus = readings.size() - (members / 2 + 1);
        return measured.isPresent() || surplus < 0
                ? measured
                : readings.stream()
                        .mapToLong(Reading::millis)
                        .sorted()
                        .skip(surplus)
                        .findFirst();
    }

    /** Sets the clock to the leader's time, or to an agreed one. */
    public void set(long millis) {
        setting = new Setting(millis, monotonicMillis.getAsLong());
    }

    /** The time that has certainly been reached; independent of the wall clock. */
    public long millis() {
        var last = setting;
        // A later entry supersedes the setting, because the group loses time when its leader stalls.
        if (last == null || last.millis() <= entryMillis.getAsLong()) {
            return logMillis.getAsLong();
        }
        return Math.max(logMillis.getAsLong(), last.millis() + monotonicMillis.getAsLong() - last.monotonicMillis());
    }

    public Reading reading() {
        boolean isMeasured = setting != null;
        if (isMeasured || differenceAtStart == UNKNOWN) {
            return new Reading(millis(), isMeasured);
        }
        // The earlier of two readings, in case the wall clock was ahead at the start and has been corrected.
        long wall = Math.min(wallAtStart + monotonicMillis.getAsLong(), wallMillis.getAsLong());
        return new Reading(Math.max(millis(), wall - differenceAtStart), false);
    }

    /**
     * Updates the file if the wall clock was set or has drifted. Called by one thread.
     *
     * @param writer writes the file, which may block
     */
    public void store(Executor writer) {
        long difference = wallMillis.getAsLong() - reading().millis();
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
