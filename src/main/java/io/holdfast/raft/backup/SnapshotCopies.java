package io.holdfast.raft.backup;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.core.Payload;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies of this node's snapshots, which a backup reads part by part, on this node or another. */
public final class SnapshotCopies {

    /** The timeout for writing a snapshot. */
    public static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** A backup that reads nothing for this long has been abandoned. */
    static final Duration IDLE = Duration.ofMinutes(5);

    private static final Duration IDLE_CHECK_INTERVAL = Duration.ofSeconds(30);

    /** Less than half of the smallest G1 region, to avoid humongous allocations. */
    private static final int PART_BYTES = 256 << 10;

    /** The number of attempts to copy a snapshot, which a newer one can replace before it is copied. */
    private static final int ATTEMPTS = 5;

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotCopies.class);

    private final class OpenCopy {
        private final SnapshotCopy copy;
        private volatile long readNanos = nanos.getAsLong();

        private OpenCopy(SnapshotCopy copy) {
            this.copy = copy;
        }

        private boolean isAbandoned() {
            return nanos.getAsLong() - readNanos > IDLE.toNanos();
        }
    }

    private final Path directory;
    private final Function<LocalGroup, ReplicaStateMachine> machines;
    private final LongSupplier nanos;
    private final Duration checkInterval;
    private final Map<String, OpenCopy> held = new ConcurrentHashMap<>();

    /**
     * @param directory for the copies; those of an earlier run of this node are deleted
     * @param machines the state machine of a group
     */
    public SnapshotCopies(Path directory, Function<LocalGroup, ReplicaStateMachine> machines) {
        this(directory, machines, System::nanoTime, IDLE_CHECK_INTERVAL);
    }

    SnapshotCopies(
            Path directory,
            Function<LocalGroup, ReplicaStateMachine> machines,
            LongSupplier nanos,
            Duration checkInterval) {
        this.directory = directory;
        this.machines = machines;
        this.nanos = nanos;
        this.checkInterval = checkInterval;
        SnapshotCopy.deleteAll(directory);
    }

    /** Copies a snapshot that includes all changes acknowledged before the call. */
    public PeerResponse copy(LocalGroup group) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        group.awaitFresh();
        long index = group.state().index();
        for (int attempt = 1; ; attempt++) {
            var snapshot = machines.apply(group).snapshotSince(index, deadline);
            var id = UUID.randomUUID().toString();
            try {
                var copy = SnapshotCopy.of(snapshot, directory.resolve(id));
                held.put(id, new OpenCopy(copy));
                Thread.ofVirtual().name("backup-" + id).start(() -> dropWhenAbandoned(id));
                return new PeerResponse.SnapshotCopied(id, copy.files());
            } catch (IOException | UncheckedIOException e) {
                LOG.debug("the snapshot was replaced before it was copied", e);
                if (attempt == ATTEMPTS) {
                    throw new NoLeaderException("this node cannot copy " + snapshot + ": " + e);
                }
            }
        }
    }

    public PeerResponse read(PeerRequest.ReadSnapshot asked) {
        var found = held.get(asked.copy());
        if (found == null) {
            return new PeerResponse.Declined("this node no longer has the snapshot");
        }
        found.readNanos = nanos.getAsLong();
        try {
            return new PeerResponse.SnapshotBytes(new Payload(found.copy.read(asked.file(), asked.from(), PART_BYTES)));
        } catch (IOException e) {
            return new PeerResponse.Declined(e.toString());
        }
    }

    public PeerResponse drop(String id) {
        var found = held.remove(id);
        if (found != null) {
            found.copy.close();
        }
        return new PeerResponse.Noted();
    }

    private void dropWhenAbandoned(String id) {
        try {
            for (var found = held.get(id); found != null; found = held.get(id)) {
                if (found.isAbandoned()) {
                    LOG.warn("discarded the snapshot copy of an abandoned backup: {}", id);
                    drop(id);
                } else {
                    Thread.sleep(checkInterval);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
