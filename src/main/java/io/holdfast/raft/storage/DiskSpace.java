package io.holdfast.raft.storage;

import io.holdfast.raft.config.ConsensusProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How much space is left on the volume of the data directory. The reserve is used up in steps, because a node has to
 * write in order to free anything: removals are log entries, and shortening a log takes a snapshot.
 */
public final class DiskSpace {

    /** The free-space level. The order is part of the wire format between nodes. */
    public enum Room {
        AMPLE,
        /** No room for messages and cache entries. */
        LOW,
        /** No room for anything that adds data. */
        SCARCE,
        /** No room for the log: the node shuts down while enough is left to do so cleanly. */
        NONE
    }

    /** The default reserve, if the volume is several times as large. */
    private static final long DEFAULT_RESERVE = 512L << 20;

    private static final int VOLUME_DIVISOR = 6;

    private static final int SCARCE_PART = 2;
    private static final int NONE_PART = 8;

    private static final Logger LOG = LoggerFactory.getLogger(DiskSpace.class);

    private final long reserve;
    private final LongSupplier usable;
    private volatile Room room = Room.AMPLE;
    private volatile long left = Long.MAX_VALUE;

    /**
     * @param reserve the number of bytes to keep free
     * @param usable the number of bytes that are free now
     */
    public DiskSpace(long reserve, LongSupplier usable) {
        this.reserve = reserve;
        this.usable = usable;
    }

    /** @param volumeBytes the size of the volume; 0 if unknown */
    public static DiskSpace of(ConsensusProperties tuning, long volumeBytes, LongSupplier usable) {
        var configured = tuning.diskReserve();
        long usual = volumeBytes <= 0 ? 0 : Math.min(DEFAULT_RESERVE, volumeBytes / VOLUME_DIVISOR);
        return new DiskSpace(configured == null ? usual : configured.toBytes(), usable);
    }

    /** Returns the free bytes on the volume of an existing directory; {@link Long#MAX_VALUE} if that is unknown. */
    public static long usableBytes(Path directory) {
        // Reads the mount table only to distinguish a full disk from an error.
        long bytes = directory.toFile().getUsableSpace();
        try {
            return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            // Writes to the directory fail with the same error, which is handled there.
            LOG.debug("cannot determine the free space in {}", directory, e);
            return Long.MAX_VALUE;
        }
    }

    /** Measures the free space. */
    public Room measure() {
        left = usable.getAsLong();
        var now = room(left);
        // Hysteresis: a little more space has to be free before the level improves, or it would change with each file.
        if (now.compareTo(room) >= 0 || room(left - reserve / NONE_PART).compareTo(room) < 0) {
            room = now;
        }
        return room;
    }

    private Room room(long bytes) {
        if (bytes < reserve / NONE_PART) {
            return Room.NONE;
        }
        if (bytes < reserve / SCARCE_PART) {
            return Room.SCARCE;
        }
        return bytes < reserve ? Room.LOW : Room.AMPLE;
    }

    /** The free-space level at the last measurement. */
    public Room room() {
        return room;
    }

    public long leftBytes() {
        return left;
    }

    public long reserveBytes() {
        return reserve;
    }
}
