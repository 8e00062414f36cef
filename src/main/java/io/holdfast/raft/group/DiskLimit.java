package io.holdfast.raft.group;

import io.holdfast.cluster.NoRoomException;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.Limit;
import io.holdfast.core.Request;
import io.holdfast.core.UsageReport;
import io.holdfast.core.UsageSource;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.storage.DiskSpace;
import io.holdfast.raft.storage.DiskSpace.Room;
import io.holdfast.raft.storage.LogBudget;
import io.holdfast.raft.storage.SharedStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits what a node stores to the size of its volume. When little space is left, the logs are kept short. A node
 * without room for its log shuts down cleanly while it still can, and the others continue as long as they are a
 * majority.
 *
 * <p>To preserve that majority, a leader refuses requests that add data as soon as less than a majority has room for
 * them: first messages and cache entries, which take the most, and locks last. Requests that free space are still
 * accepted.
 */
public final class DiskLimit implements UsageSource {

    private static final long TICK_MILLIS = PeriodicWork.DISK_SPACE.period().toMillis();
    private static final long TICK_MILLIS_MAX = 500;

    /** The highest assumed write rate, 4 GB/s. The next check runs before the disk could fill up at this rate. */
    private static final long BYTES_PER_MILLI = 4 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(DiskLimit.class);

    private final Path dataDir;
    private final DiskSpace space;
    private final LogBudget budget;
    private final SharedStorage sharedStorage;
    private final MetadataRepair files;
    private final VoteStorageCheck votes;
    private final MemoryLimit memoryLimit;
    private final Supplier<List<LocalGroup>> groups;
    private final Predicate<String> isAlive;
    private final PeriodicTask watch;

    /**
     * @param memoryLimit has the capacities that the other nodes have reported
     * @param groups this node's replicas
     * @param isAlive whether another member is alive, by its peer id
     */
    public DiskLimit(
            NodeSetup setup,
            DiskSpace space,
            LogBudget budget,
            SharedStorage sharedStorage,
            MemoryLimit memoryLimit,
            Supplier<List<LocalGroup>> groups,
            Predicate<String> isAlive) {
        this.dataDir = Objects.requireNonNull(setup.node().dataDir());
        this.space = space;
        this.budget = budget;
        this.sharedStorage = sharedStorage;
        this.memoryLimit = memoryLimit;
        this.groups = groups;
        this.isAlive = isAlive;
        this.files = new MetadataRepair(dataDir);
        this.votes = new VoteStorageCheck(dataDir, sharedStorage::failed);
        this.watch = setup.scheduler().selfPaced(PeriodicWork.DISK_SPACE, this::tick);
    }

    /**
     * Monitors the disk until this object is closed or the process exits; monitoring must continue while the node
     * shuts down for lack of space. Call this after leftover files are removed, because the first check may stop the
     * node.
     */
    public void start() {
        files.prepare();
        watch.start();
    }

    /** The delay until the next check, which grows with the free space. */
    private long pauseMillis() {
        long spare = space.leftBytes() - space.reserveBytes();
        return Math.clamp(spare / BYTES_PER_MILLI, TICK_MILLIS, TICK_MILLIS_MAX);
    }

    private Duration tick() {
        var before = space.room();
        var now = space.measure();
        var open = MetadataRepair.of(groups.get());
        files.tick(open);
        budget.setScarce(now != Room.AMPLE);
        if (now == Room.NONE) {
            sharedStorage.failed(full());
        } else if (now != before) {
            logRoom(now);
        }
        votes.tick(open);
        return Duration.ofMillis(pauseMillis());
    }

    /** The free-space level of this node's disk. */
    public Room room() {
        return space.room();
    }

    /** The free bytes at the last check; {@link Long#MAX_VALUE} if that is unknown. */
    public long freeBytes() {
        return space.leftBytes();
    }

    /** The free space below which requests that add data are rejected. */
    public long reserveBytes() {
        return space.reserveBytes();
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
        if (full.isEmpty() || group.state().read(replica -> !replica.growsBy(request))) {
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
     * The members whose disks are full, if the others do not form a majority; otherwise empty.
     *
     * @param least the level at which a disk counts as full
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
        return isAlive.test(peer) ? memoryLimit.disk(PeerDirectory.nodeOf(peer)) : Room.NONE;
    }

    private UncheckedIOException full() {
        var message =
                "the disk of " + dataDir.toAbsolutePath().normalize() + " is full: " + megabytes(space.leftBytes())
                        + " are left; free space outside the data directory or enlarge the disk, then restart the node";
        return new UncheckedIOException(message, new IOException(message));
    }

    private void logRoom(Room now) {
        var left = megabytes(space.leftBytes()) + " of disk space are left, and " + megabytes(space.reserveBytes())
                + " are reserved";
        switch (now) {
            case LOW ->
                LOG.warn(
                        "{}: new messages and cache entries are rejected unless a majority of the nodes has space",
                        left);
            case SCARCE ->
                LOG.warn("{}: all requests that add state are rejected unless a majority of the nodes has space", left);
            default -> LOG.info("{}: disk space is sufficient again", left);
        }
    }

    static String megabytes(long bytes) {
        return (bytes >> 20) + " MB";
    }

    /** Stops the Raft server, repairs emptied metadata files, and then stops the disk checks. */
    public void close(Runnable engine) {
        var open = MetadataRepair.of(groups.get());
        engine.run();
        files.tick(open);
        // An interrupt could abort the repair of a file.
        watch.finish();
    }

    @Override
    public void reportUsage(UsageReport report) {
        budget.reportUsage(report);
        long total = totalBytes();
        if (freeBytes() <= total) {
            report.add(Limit.DISK, total - freeBytes(), total - space.reserveBytes());
        }
    }
}
