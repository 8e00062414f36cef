package io.holdfast.raft.group;

import io.holdfast.cluster.NoRoomException;
import io.holdfast.core.Request;
import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.storage.DiskSpace;
import io.holdfast.raft.storage.DiskSpace.Room;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SharedStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits what a node stores to the size of its volume. When little space is left, the logs are kept short. A node
 * without room for its log shuts down while it still can in good order, and the others go on as long as they are a
 * majority.
 *
 * <p>To preserve that majority, a leader refuses requests that add data as soon as less than a majority has room for
 * them: first messages and cache entries, which take the most, and locks last. Requests that free space are still
 * accepted.
 */
public final class DiskLimit {

    private static final long LOOK_MILLIS = 100;
    private static final long LOOK_MILLIS_MAX = 500;

    /** 4 GB a second: before a disk that is written so fast is full, the next look is due. */
    private static final long BYTES_A_MILLI = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DiskLimit.class);

    private final Path dataDir;
    private volatile DiskSpace space;
    private final LogBudget budget;
    private final SharedStorage sharedStorage;
    private final MetadataRepair files;
    private final Supplier<MemoryLimit> memoryLimit;
    private Supplier<List<LocalGroup>> groups = List::of;
    private Predicate<String> isAlive = _ -> false;
    private volatile boolean closed;

    /**
     * @param dataDir an existing directory
     * @param memoryLimit has the capacities that the other nodes have reported
     */
    public DiskLimit(
            Path dataDir,
            ConsensusProperties tuning,
            LogBudget budget,
            SharedStorage sharedStorage,
            Supplier<MemoryLimit> memoryLimit) {
        this.dataDir = dataDir;
        this.space = DiskSpace.of(tuning, dataDir.toFile().getTotalSpace(), () -> usable(dataDir));
        this.budget = budget;
        this.sharedStorage = sharedStorage;
        this.memoryLimit = memoryLimit;
        this.files = new MetadataRepair(dataDir);
    }

    private static long usable(Path directory) {
        // Reads the table of mounts only to tell a full disk from an error.
        long bytes = directory.toFile().getUsableSpace();
        try {
            return bytes > 0 ? bytes : Files.getFileStore(directory).getUsableSpace();
        } catch (IOException e) {
            // Writes to the directory fail with the same error, and are where it is handled.
            LOG.debug("cannot tell how much room is left in {}", directory, e);
            return Long.MAX_VALUE;
        }
    }

    /**
     * Watches the disk until the process ends, or this is closed: a node that shuts down for lack of space needs it
     * most. Call this after leftover files are removed, because the first check may end the node.
     *
     * @param here this node's replicas
     * @param there whether another member is alive, by its peer id
     */
    public void start(Supplier<List<LocalGroup>> here, Predicate<String> there) {
        groups = here;
        isAlive = there;
        files.prepare();
        Thread.ofPlatform().daemon().name("disk-watch").start(this::watch);
    }

    private void watch() {
        while (!closed) {
            try {
                tick();
                Thread.sleep(pauseMillis());
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.warn("the check of the disk failed and is repeated", e);
            }
        }
    }

    /** The more space is free, the longer it lasts. */
    private long pauseMillis() {
        long spare = space.leftBytes() - space.reserveBytes();
        return Math.clamp(spare / BYTES_A_MILLI, LOOK_MILLIS, LOOK_MILLIS_MAX);
    }

    private void tick() {
        var before = space.room();
        var now = space.measure();
        files.tick(MetadataRepair.of(groups.get()));
        budget.setScarce(now != Room.AMPLE);
        if (now == Room.NONE) {
            sharedStorage.failed(full());
        } else if (now != before) {
            logRoom(now);
        }
    }

    /** Replaces the measurement of free space; to be called before the node starts. */
    public void measure(DiskSpace other) {
        space = other;
    }

    /** What this node's disk has room for. */
    public Room room() {
        return space.room();
    }

    /** What was free at the last look; {@link Long#MAX_VALUE} if that is unknown. */
    public long freeBytes() {
        return space.leftBytes();
    }

    /** The size of the volume; 0 if that is unknown. */
    public long totalBytes() {
        return dataDir.toFile().getTotalSpace();
    }

    /**
     * Checks whether a majority has room for a request.
     *
     * @throws NoRoomException if the request adds data, and less than a majority has room for it
     */
    void require(LocalGroup group, Request request) {
        if (!request.command().needsRoom()) {
            return;
        }
        var full = full(group, LocalGroups.isCoordination(group) ? Room.SCARCE : Room.LOW);
        // A request that was answered before gets the same answer, and adds nothing.
        if (full.isEmpty() || group.state().read(replica -> replica.isAnswered(request))) {
            return;
        }
        throw new NoRoomException(
                NoRoomException.Resource.DISK,
                "the disk of " + String.join(" and of ", full) + " is nearly full, and without "
                        + (full.size() > 1 ? "them" : "it")
                        + " there is no majority; receive and acknowledge messages, delete something, or give the nodes"
                        + " larger disks");
    }

    /**
     * The members whose disks are full, if the others are no majority; else none.
     *
     * @param least the level from which on a disk counts as full
     */
    private List<String> full(LocalGroup group, Room least) {
        var here = group.division();
        if (here == null) {
            return List.of();
        }
        var full = new ArrayList<String>();
        int without = 0;
        var peers = NodeRegistry.peers(here);
        for (var peer : peers) {
            var room = peer.equals(here.getId().toString()) ? space.room() : roomOf(peer);
            if (room.compareTo(least) >= 0) {
                without++;
                if (room != Room.NONE) {
                    full.add(PeerDirectory.nodeOf(peer));
                }
            }
        }
        return peers.size() - without > peers.size() / 2 ? List.of() : full;
    }

    private Room roomOf(String peer) {
        return isAlive.test(peer) ? memoryLimit.get().disk(PeerDirectory.nodeOf(peer)) : Room.NONE;
    }

    private UncheckedIOException full() {
        var message =
                "the disk of " + dataDir.toAbsolutePath().normalize() + " is full: " + megabytes(space.leftBytes())
                        + " are left; make room beside the data directory, or give it a larger disk, and start the node again";
        return new UncheckedIOException(message, new IOException(message));
    }

    private void logRoom(Room now) {
        var left = megabytes(space.leftBytes()) + " of the disk are left, and " + megabytes(space.reserveBytes())
                + " are kept free";
        switch (now) {
            case LOW ->
                LOG.warn(
                        "{}: messages and entries are refused when fewer than a majority of the nodes have room", left);
            case SCARCE ->
                LOG.warn(
                        "{}: all that adds something is refused when fewer than a majority of the nodes have room",
                        left);
            default -> LOG.info("{}: there is room for more again", left);
        }
    }

    static String megabytes(long bytes) {
        return (bytes >> 20) + " MB";
    }

    /** Stops the engine and then the watch; returns with all files intact. */
    public void close(Runnable engine) {
        var open = MetadataRepair.of(groups.get());
        engine.run();
        files.tick(open);
        closed = true;
    }
}
