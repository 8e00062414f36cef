package io.holdfast.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * A working copy of a stopped replica's log and snapshots, checked and repaired as at a start. The original is only
 * read, so it may be on a disk that is mounted read-only.
 */
public final class GroupCopy {

    /** The file that the consensus library locks while the group is open. */
    private static final String LOCK = "in_use.lock";

    private final Path directory;

    private GroupCopy(Path directory) {
        this.directory = directory;
    }

    /**
     * @param durableFile the file with the group's durable index
     * @param directory the target directory, which must not exist yet
     * @throws UnsafeStorageException if acknowledged entries are damaged or missing
     */
    public static GroupCopy of(Path groupDirectory, Path durableFile, Path directory) throws IOException {
        Files.createDirectories(directory);
        try (var parts = Files.newDirectoryStream(groupDirectory, "{current,sm,sm.tmp*}")) {
            for (var part : parts) {
                copy(part, directory.resolve(part.getFileName().toString()));
            }
        }
        SnapshotCleanup.undoReplacement(directory);
        try (var durableIndex = DurableIndex.open(Files.copy(durableFile, directory.resolve("durable")))) {
            var unused = LogRepair.examine(directory, durableIndex.value(), directory);
        }
        return new GroupCopy(directory);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (var files = Files.walk(from)) {
            for (var file : files.toList()) {
                var target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    // Files.copy(Path, Path) is avoided because it would preserve the permissions of a read-only
                    // original.
                    try (var in = Files.newInputStream(file)) {
                        Files.copy(in, target);
                    }
                }
            }
        }
    }

    /** Whether a running node has the group open. */
    public static boolean isInUse(Path groupDirectory) throws IOException {
        if (!Files.exists(groupDirectory.resolve(LOCK))) {
            return false;
        }
        try (var channel = FileChannel.open(groupDirectory.resolve(LOCK), StandardOpenOption.READ);
                var lock = channel.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null;
        } catch (OverlappingFileLockException e) {
            return true;
        }
    }

    /** The newest intact snapshot; null if there is none. */
    public @Nullable Path snapshot() throws IOException {
        var snapshots = SnapshotDirectory.examine(directory.resolve("sm"));
        return snapshots.isEmpty() ? null : snapshots.getFirst().file();
    }

    /** Visits the log's entries in order. */
    public void readLog(Consumer<LogEntryProto> entries) throws IOException {
        for (var segment : Segment.list(directory.resolve("current"))) {
            var unused = SegmentScan.of(segment, entries);
        }
    }
}
