package io.holdfast.raft.backup;

import io.holdfast.archive.ArchiveDescription;
import io.holdfast.archive.ArchiveWriter;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.core.Primitive;
import io.holdfast.disk.AtomicFile;
import io.holdfast.disk.Identity;
import io.holdfast.disk.SnapshotCopy;
import io.holdfast.raft.group.LocalGroups;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes an ordinary backup from the data directories of stopped nodes, which it does not change. Each group is taken
 * from the replica that would win a Raft election: its last entry has the highest term, and then the highest index.
 * A replica ends before an entry that throws, and is then saved only if the caller names that entry.
 */
public final class DiskBackup {

    /** The directories cannot be saved; the message names the cause and the remedy. */
    public static final class RefusedException extends IOException {

        private static final long serialVersionUID = 1L;

        RefusedException(String message) {
            super(message);
        }
    }

    /** A log entry that throws when it is applied, and the number of entries that follow it. */
    public record FailedEntry(long index, String cause, long laterEntries) {}

    /** A usable replica, with the term and index of its last applied entry, and the next entry if that throws. */
    public record Candidate(
            Path directory, long term, long index, @Nullable FailedEntry failed) {

        boolean isAheadOf(Candidate other) {
            if (term == other.term && index == other.index) {
                // An entry that throws still makes the log longer.
                return failed != null && other.failed == null;
            }
            return term == other.term ? index > other.index : term > other.term;
        }
    }

    /**
     * The replicas of one group.
     *
     * @param candidates the usable ones, including the saved one
     * @param rejections why each of the others is unusable
     */
    public record Selection(Candidate saved, List<Candidate> candidates, List<String> rejections) {}

    private static final String REMEDY = ": add the directories of other nodes, or use the last backup";

    private final List<Path> roots;
    private final List<Primitive<?, ?>> primitives;

    /**
     * @param roots at least one data directory; of equally advanced replicas, the first is saved
     * @param primitives all primitives of a node, ordered by number
     */
    public DiskBackup(List<Path> roots, List<Primitive<?, ?>> primitives) {
        this.roots = List.copyOf(roots);
        this.primitives = primitives;
    }

    /**
     * Writes the archive, which exists only if this method returns normally. Temporary files are created next to it.
     *
     * @param dropFrom the index of the entry that throws, by group; the archive omits it and all later entries
     * @return the selection for each group, by the group's name
     */
    public Map<String, Selection> save(Path archive, Map<String, Long> dropFrom) throws IOException {
        var disks = openDisks();
        var identity = disks.getFirst().identity();
        var names = LocalGroups.names(identity.dataGroups());
        if (!names.containsAll(dropFrom.keySet())) {
            throw new RefusedException("--drop-from names an unknown group: specify one of " + names);
        }
        var missing = names.stream()
                .filter(name -> disks.stream().noneMatch(disk -> disk.hasReplica(name)))
                .toList();
        if (!missing.isEmpty()) {
            throw new RefusedException(
                    "there is no replica of " + String.join(", ", missing) + " in " + roots + REMEDY);
        }
        var parent = Objects.requireNonNull(archive.toAbsolutePath().getParent());
        if (Files.exists(archive)) {
            throw new RefusedException(archive + " already exists: specify another file");
        }
        if (!Files.isDirectory(parent) || !Files.isWritable(parent)) {
            throw new RefusedException(
                    "cannot write " + archive + ": specify a file in a directory that this user can write");
        }
        var work = Files.createTempDirectory(parent, archive.getFileName() + ".work-");
        try {
            var taken = NodeRuntime.PROCESS.clock().instant().truncatedTo(ChronoUnit.SECONDS);
            var selections = new LinkedHashMap<String, Selection>();
            for (var name : names) {
                var selection = select(name, disks, work, taken);
                checkDrop(name, selection.saved(), dropFrom.get(name));
                selections.put(name, selection);
            }
            var written = work.resolve("archive");
            AtomicFile.write(written, out -> pack(identity, names, taken, work, out));
            if (written.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(written, PosixFilePermissions.fromString("rw-------"));
            }
            AtomicFile.move(written, archive);
            return selections;
        } finally {
            SnapshotCopy.deleteAll(work);
        }
    }

    private List<NodeDisk> openDisks() throws IOException {
        var disks = new ArrayList<NodeDisk>();
        for (var root : roots) {
            disks.add(new NodeDisk(root));
            if (!disks.getLast()
                    .identity()
                    .clusterId()
                    .equals(disks.getFirst().identity().clusterId())) {
                throw new RefusedException(roots.getFirst() + " and " + root
                        + " belong to different clusters: specify the directories of one");
            }
        }
        return disks;
    }

    /** Replays every replica, which also reveals damage, and leaves the most advanced one in the group's directory. */
    private Selection select(String group, List<NodeDisk> disks, Path work, Instant taken) throws IOException {
        var candidates = new ArrayList<Candidate>();
        var rejections = new ArrayList<String>();
        Candidate best = null;
        for (var disk : disks.stream().filter(each -> each.hasReplica(group)).toList()) {
            var replayed = Files.createDirectory(work.resolve("candidate"));
            try {
                var end = disk.replay(group, primitives, replayed, taken);
                var candidate = new Candidate(
                        disk.root(), end.last().getTerm(), end.last().getIndex(), end.failed());
                candidates.add(candidate);
                if (best == null || candidate.isAheadOf(best)) {
                    best = candidate;
                    SnapshotCopy.deleteAll(work.resolve(group));
                    Files.move(replayed, work.resolve(group));
                }
            } catch (RefusedException e) {
                rejections.add(String.valueOf(e.getMessage()));
            } finally {
                SnapshotCopy.deleteAll(replayed);
            }
        }
        if (best == null) {
            throw new RefusedException(String.join("; ", rejections) + REMEDY);
        }
        return new Selection(best, candidates, rejections);
    }

    /** Only the first entry that throws may be dropped: any earlier one may have been acknowledged. */
    private static void checkDrop(String group, Candidate saved, @Nullable Long dropFrom) throws RefusedException {
        var failed = saved.failed();
        if (failed != null && (dropFrom == null || dropFrom != failed.index())) {
            throw new RefusedException("in " + saved.directory() + ", log entry " + failed.index() + " of " + group
                    + " throws " + failed.cause() + ": to drop it and the " + failed.laterEntries()
                    + " later entries, specify --drop-from " + group + ":" + failed.index());
        }
        if (failed == null && dropFrom != null) {
            throw new RefusedException("in " + saved.directory() + ", no log entry of " + group
                    + " throws, so none may be dropped: omit --drop-from " + group + ":" + dropFrom);
        }
    }

    private static void pack(Identity identity, List<String> names, Instant taken, Path work, OutputStream out)
            throws IOException {
        // The data directory does not record the cluster name.
        var archive = new ArchiveWriter(
                out,
                new ArchiveDescription(
                        ArchiveDescription.FORMAT,
                        identity.clusterId(),
                        identity.clusterId(),
                        taken.toString(),
                        identity.dataGroups()));
        for (var name : names) {
            for (var file : SnapshotCopy.filesIn(work.resolve(name))) {
                try (var content = Files.newInputStream(work.resolve(name).resolve(file.name()))) {
                    archive.add(name + "/" + file.name(), file.bytes(), content);
                }
            }
        }
        archive.finish();
    }
}
