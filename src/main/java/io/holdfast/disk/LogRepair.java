package io.holdfast.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a group's log, snapshots and metadata before the consensus library opens them, and repairs what can be
 * repaired without loss. The library itself either stops at damage without a remedy or continues with a shortened log.
 * This check knows what the node has acknowledged, and so which of the two is right.
 *
 * <p>Repairs, each with a line in the node's log: it truncates a torn tail of the open segment that was never
 * acknowledged; it renames a damaged snapshot that the log can replace; it completes an interrupted truncation or
 * purge; it deletes segments that two snapshots cover, and a log that ends before its snapshot. Any other damage is an
 * {@link UnsafeStorageException}, and then nothing has been changed.
 */
public final class LogRepair {

    private static final Logger LOG = LoggerFactory.getLogger(LogRepair.class);
    private static final long NONE = DurableIndex.NONE;

    /**
     * The state of the files after the repair. An index is -1 if there is nothing.
     *
     * @param cut whether a torn tail was truncated
     * @param setAside whether the newest snapshot was damaged, so that an older state is used
     */
    public record Diagnosis(long firstIndex, long lastIndex, long snapshotIndex, boolean cut, boolean setAside) {}

    private interface Repair {

        void apply() throws IOException;
    }

    private final Path current;
    private final RaftMetadata metadata;
    private final List<SnapshotDirectory.Kept> snapshots;
    private final long snapshotIndex;
    private final long durableIndex;
    private final String remedy;
    private final List<Repair> repairs = new ArrayList<>();

    private long firstIndex = NONE;
    private long lastIndex = NONE;
    private long lastTerm = NONE;
    private boolean cut;

    /** The last configuration in the log; null if there is none. */
    private byte @Nullable [] loggedConfiguration;

    private LogRepair(Path groupDirectory, long durableIndex, String remedy) throws IOException {
        this.current = groupDirectory.resolve("current");
        this.metadata = new RaftMetadata(current);
        this.snapshots = SnapshotDirectory.examine(groupDirectory.resolve("sm"));
        this.snapshotIndex = snapshots.stream()
                .filter(SnapshotDirectory.Kept::isSound)
                .mapToLong(SnapshotDirectory.Kept::index)
                .findFirst()
                .orElse(NONE);
        this.durableIndex = durableIndex;
        this.remedy = remedy;
    }

    /**
     * Checks a group's directory and repairs what can be repaired without loss.
     *
     * @param durableIndex the highest index that this node has acknowledged; -1 if none
     * @param dataDir the node's data directory, which the message names
     * @throws UnsafeStorageException if the node must not start with these files
     */
    public static Diagnosis examine(Path groupDirectory, long durableIndex, Path dataDir) {
        var remedy = RecoveryAdvice.about(dataDir);
        try {
            return new LogRepair(groupDirectory, durableIndex, remedy).examine();
        } catch (IOException e) {
            throw new UnsafeStorageException(groupDirectory + " cannot be examined (" + e + "); " + remedy, e);
        }
    }

    private Diagnosis examine() throws IOException {
        var segments = Files.isDirectory(current) ? withoutLeftovers(Segment.list(current)) : List.<Segment>of();
        for (var segment : segments) {
            examine(segment, segment.equals(segments.getLast()));
        }
        checkStart(segments);
        checkEnd();
        checkMetadata();
        if (lastIndex != NONE && lastIndex < snapshotIndex && segments.getLast().isOpen()) {
            discard(segments);
        } else {
            shorten(segments);
        }
        for (var repair : repairs) {
            repair.apply();
        }
        if (!segments.isEmpty()) {
            // A killed process may have left entries only in the page cache, and every entry found here is treated as
            // durable.
            FileTree.force(current);
        }
        for (var snapshot : snapshots) {
            if (snapshot.isSound()) {
                SnapshotDirectory.writeMissingMd5(snapshot);
            } else {
                SnapshotDirectory.setAside(snapshot);
            }
        }
        boolean setAside = !snapshots.isEmpty() && !snapshots.getFirst().isSound();
        return new Diagnosis(firstIndex, lastIndex, snapshotIndex, cut, setAside);
    }

    /**
     * Drops segments that an interrupted purge has left. A purge deletes the newest of its segments first, so these are
     * the segments before a gap.
     */
    private List<Segment> withoutLeftovers(List<Segment> segments) {
        int first = segments.size() - 1;
        while (first > 0 && segments.get(first - 1).precedes(segments.get(first))) {
            first--;
        }
        for (int i = 0; i < first; i++) {
            var segment = segments.get(i);
            var end = segment.end();
            if (end == null || end > snapshotIndex) {
                throw refused(
                        segment.file(),
                        "it is not followed by the next segment, "
                                + segments.get(i + 1).file().getFileName());
            }
            repairs.add(() -> {
                Files.delete(segment.file());
                LOG.warn("leftover segment of an interrupted purge removed: file={}", segment.file());
            });
        }
        return first <= 0 ? segments : segments.subList(first, segments.size());
    }

    /**
     * Removes segments that the older of two intact snapshots covers. A running node does the same; a node that stopped
     * because its disk was full needs the space before it can start.
     */
    private void shorten(List<Segment> segments) {
        var sound = snapshots.stream().filter(SnapshotDirectory.Kept::isSound).toList();
        if (sound.size() < 2) {
            return;
        }
        long covered = sound.get(1).index();
        for (var segment : segments.subList(0, Math.max(0, segments.size() - 1))) {
            var end = segment.end();
            if (end != null && end <= covered) {
                repairs.add(() -> Files.delete(segment.file()));
                firstIndex = end + 1;
            }
        }
    }

    /** Removes a log that ends before its snapshot. Ratis would keep the open segment, and then fail to append. */
    private void discard(List<Segment> segments) {
        segments.forEach(segment -> repairs.add(() -> Files.delete(segment.file())));
        repairs.add(() -> {
            LOG.warn("log that its snapshot covers removed: directory={} lastIndex={}", current, lastIndex);
            lastIndex = NONE;
        });
        firstIndex = NONE;
    }

    private void examine(Segment segment, boolean last) throws IOException {
        var scan = SegmentScan.of(segment);
        if (scan.entries() > 0) {
            firstIndex = firstIndex == NONE ? segment.start() : firstIndex;
            lastIndex = segment.start() + scan.entries() - 1;
            lastTerm = Math.max(lastTerm, scan.lastTerm());
            loggedConfiguration = scan.configuration() == null ? loggedConfiguration : scan.configuration();
        }
        if (scan.damage() != null) {
            if (!segment.isOpen() || Math.max(lastIndex, snapshotIndex) < durableIndex) {
                throw refused(segment.file(), scan.damage() + where(scan));
            }
            cut = true;
            repairs.add(() -> cut(segment.file(), scan));
        } else if (segment.end() != null && lastIndex != segment.end()) {
            examineShortened(segment, scan, last);
        }
    }

    /**
     * Completes an interrupted truncation. Ratis shortens the file and then renames it, so after a crash in between,
     * the end index in the file name is beyond the last entry.
     */
    private void examineShortened(Segment segment, SegmentScan scan, boolean last) {
        if (!last || scan.entries() == 0 || lastIndex < durableIndex) {
            throw refused(segment.file(), "entries are missing" + where(scan));
        }
        var renamed = segment.file().resolveSibling("log_" + segment.start() + "-" + lastIndex);
        repairs.add(() -> {
            AtomicFile.move(segment.file(), renamed);
            LOG.warn("interrupted truncation completed: file={} now={}", segment.file(), renamed.getFileName());
        });
    }

    private String where(SegmentScan scan) {
        return " at byte " + scan.soundBytes() + ", after index " + lastIndex
                + ", where this node has acknowledged index " + durableIndex;
    }

    private void cut(Path file, SegmentScan scan) throws IOException {
        try (var channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(scan.soundBytes());
            channel.force(true);
        }
        LOG.warn(
                "torn tail cut off: file={} bytes={} lastIndex={} reason={}",
                file,
                scan.bytes() - scan.soundBytes(),
                lastIndex,
                scan.damage());
    }

    private void checkStart(List<Segment> segments) {
        if (firstIndex <= snapshotIndex + 1) {
            return;
        }
        var damaged = newestIfDamaged();
        if (damaged != null) {
            throw refused(damaged.file(), damaged.damage() + ", and the log begins after it, at index " + firstIndex);
        }
        throw refused(
                segments.getFirst().file(),
                "the log begins at index " + firstIndex + ", but the newest snapshot ends at index " + snapshotIndex);
    }

    private void checkEnd() {
        long reached = Math.max(lastIndex, snapshotIndex);
        var damaged = newestIfDamaged();
        if (damaged != null && reached < damaged.index()) {
            throw refused(damaged.file(), damaged.damage() + ", and the log ends before it, at index " + lastIndex);
        }
        if (reached < durableIndex) {
            throw refused(
                    current,
                    "the log ends at index " + reached + ", but this node has acknowledged index " + durableIndex);
        }
    }

    private SnapshotDirectory.@Nullable Kept newestIfDamaged() {
        return snapshots.isEmpty() || snapshots.getFirst().isSound() ? null : snapshots.getFirst();
    }

    private void checkMetadata() throws IOException {
        if (metadata.isUnused() && snapshots.isEmpty()) {
            return;
        }
        var vote = metadata.voteDamage(lastTerm);
        if (vote != null) {
            throw refused(metadata.voteFile(), vote);
        }
        boolean wholeLog = snapshotIndex == NONE && firstIndex <= 0;
        var configuration = metadata.configurationDamage(wholeLog);
        var logged = loggedConfiguration;
        if (configuration != null && logged != null && metadata.isConfigurationEmpty()) {
            repairs.add(() -> {
                AtomicFile.write(metadata.configurationFile(), out -> out.write(logged));
                LOG.warn("empty configuration file restored from the log: {}", metadata.configurationFile());
            });
        } else if (configuration != null) {
            throw refused(metadata.configurationFile(), configuration);
        }
    }

    private UnsafeStorageException refused(Path file, String reason) {
        return new UnsafeStorageException(file + ": " + reason + "; " + remedy);
    }
}
