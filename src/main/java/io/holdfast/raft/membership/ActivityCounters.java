package io.holdfast.raft.membership;

import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.disk.AtomicFile;
import io.holdfast.disk.Identity;
import io.holdfast.raft.peer.PeerDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the time during which this node could acknowledge entries, and keeps the counter that it last heard from each
 * other node. All are stored, so that the {@link DiskVerdict} can be reached even after every node has stopped.
 * Thread-safe.
 */
public final class ActivityCounters {

    static final Duration STEP = PeriodicWork.ACTIVITY.period();

    private static final Logger LOG = LoggerFactory.getLogger(ActivityCounters.class);

    private record Counter(String peer, long value) {}

    private final Path file;
    private final Supplier<Identity> identity;

    /** By node, including this one. */
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();

    private Map<String, Counter> stored = Map.of();
    private boolean hasWarned;
    private volatile long announced;

    ActivityCounters(Path dataDir, Supplier<Identity> identity) {
        this.file = dataDir.resolve("activity-counters");
        this.identity = identity;
        load();
    }

    /** The first line has the cluster id, and each other line a peer and its counter. */
    private void load() {
        try {
            var lines = Files.exists(file) ? Files.readAllLines(file) : null;
            if (lines != null && lines.indexOf(identity.get().clusterId()) == 0) {
                for (var line : lines.subList(1, lines.size())) {
                    var fields = line.split("/", 2);
                    put(counters, fields[0], Long.parseLong(fields[fields.length - 1]));
                }
                stored = Map.copyOf(counters);
            }
        } catch (IOException | NumberFormatException e) {
            counters.clear();
            LOG.warn("{} cannot be read, so this disk may be taken for an older copy: {}", file, e.toString());
        }
    }

    private static void put(Map<String, Counter> byNode, String peer, long value) {
        byNode.put(PeerDirectory.nodeOf(peer), new Counter(peer, value));
    }

    /** The counter of this node's peer or another; 0 if it is unknown. */
    public long of(String peer) {
        var counter = counters.get(PeerDirectory.nodeOf(peer));
        return counter != null && counter.peer().equals(peer) ? counter.value() : 0;
    }

    /**
     * The counter that this node may send to others, which is always on its disk. It is 0 until this process has been
     * active, because the others would then confirm a disk that they have only heard of from that disk itself.
     */
    long announced() {
        return announced;
    }

    /** Records what another node has announced. A lower value counts too: an operator has accepted an older disk. */
    void heard(String peer, long value) {
        if (value > 0) {
            put(counters, peer, value);
        }
    }

    /**
     * Stores the counters if any has changed; called once for each {@link #STEP}.
     *
     * @param isActive whether this node's counter advances
     * @param isRemoved whether a peer can be forgotten
     */
    synchronized void tick(boolean isActive, Predicate<String> isRemoved) {
        var self = identity.get();
        counters.values().removeIf(counter -> isRemoved.test(counter.peer()));
        var next = new HashMap<>(counters);
        long own = of(self.peer()) + 1;
        if (isActive) {
            put(next, self.peer(), own);
        }
        if (!next.equals(stored) && store(self.clusterId(), next) && isActive) {
            put(counters, self.peer(), own);
            announced = own;
        }
    }

    private boolean store(String clusterId, Map<String, Counter> next) {
        var text = new StringBuilder(clusterId + "\n");
        next.values().forEach(counter -> text.append(counter.peer() + "/" + counter.value() + "\n"));
        try {
            AtomicFile.write(file, out -> out.write(text.toString().getBytes(StandardCharsets.UTF_8)));
            stored = next;
            hasWarned = false;
            return true;
        } catch (IOException e) {
            // The shutdown interrupts the write.
            if (!hasWarned && !Thread.currentThread().isInterrupted()) {
                LOG.warn("cannot write {}; retrying: {}", file, e.toString());
            }
            hasWarned = true;
            return false;
        }
    }
}
