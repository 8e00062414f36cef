package io.holdfast.raft.storage;

import io.holdfast.disk.RocksStorage;
import io.holdfast.disk.StoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a snapshot when removed data takes too much disk space, even if few entries arrive. The files of the last
 * snapshots stay until the next one is taken, which normally depends on the number of entries; this class requests one
 * earlier if those files hold a lot of deleted data.
 */
public final class SnapshotTrigger implements AutoCloseable {

    /**
     * How much obsolete data may stay on disk.
     *
     * @param period how often to check
     * @param bytes how many bytes may be obsolete
     * @param percent the limit as a percentage of the stores' size; the larger limit applies
     */
    public record Tolerance(Duration period, long bytes, int percent) {

        private static final Duration DEFAULT_PERIOD = Duration.ofSeconds(10);
        private static final long DEFAULT_BYTES = 64L << 20;
        private static final int VOLUME_DIVISOR = 40;
        private static final int SCARCE_PERCENT = 10;
        private static final int UNDER_LOAD = 4;

        /** @param volumeBytes the size of the volume; 0 if unknown */
        public static Tolerance usual(long volumeBytes) {
            return new Tolerance(
                    DEFAULT_PERIOD,
                    volumeBytes <= 0 ? DEFAULT_BYTES : Math.min(DEFAULT_BYTES, volumeBytes / VOLUME_DIVISOR),
                    100);
        }

        /** How much obsolete data may stay when the disk is nearly full: a tenth of the usual. */
        Tolerance whereScarce() {
            return new Tolerance(period, bytes / 100 * SCARCE_PERCENT, SCARCE_PERCENT);
        }

        /**
         * The tolerance for the older snapshot while entries arrive. It is higher, or under load there would be no
         * older snapshot to fall back on.
         */
        Tolerance underLoad() {
            return new Tolerance(period, bytes * UNDER_LOAD, percent);
        }

        /** Whether this many obsolete bytes are acceptable in a directory of this size. */
        boolean allows(long bytesInVain, long bytesHeld) {
            return bytesInVain <= Math.max(bytes, bytesHeld / 100 * percent);
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTrigger.class);

    private final GroupStorage stores;
    private final SnapshotStorage storage;
    private final Supplier<Tolerance> tolerance;
    private final BooleanSupplier isDueForLog;
    private final Runnable ask;
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param tolerance the tolerance for the room that the disk has now
     * @param isDueForLog whether the log is too long; this is also checked after each entry, so it matters here only
     *     when none arrive
     * @param ask requests a snapshot
     */
    public SnapshotTrigger(
            GroupStorage stores,
            SnapshotStorage storage,
            Supplier<Tolerance> tolerance,
            BooleanSupplier isDueForLog,
            Runnable ask) {
        this.stores = stores;
        this.storage = storage;
        this.tolerance = tolerance;
        this.isDueForLog = isDueForLog;
        this.ask = ask;
        this.thread = Thread.ofPlatform().daemon().name("space-watch").unstarted(this::watch);
    }

    public SnapshotTrigger start() {
        thread.start();
        return this;
    }

    private void watch() {
        while (!closed) {
            try {
                Thread.sleep(tolerance.get().period());
                storage.removeAbandoned();
                if (isDueForLog.getAsBoolean() || keepsTooMuch(stores.current())) {
                    ask.run();
                }
            } catch (InterruptedException e) {
                return;
            } catch (IOException | UncheckedIOException | IllegalStateException e) {
                // Disk failures are reported to the node elsewhere; closed stores do not matter.
                LOG.debug("skipped the check for obsolete data: {}", e.toString());
            }
        }
    }

    private boolean keepsTooMuch(@Nullable RocksStorage opened) throws IOException {
        if (opened == null || !opened.tidy()) {
            return false;
        }
        long inVain = storage.bytesNotIn(opened.directory());
        return !tolerance.get().allows(inVain, StoreFiles.bytes(opened.directory()));
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }
}
