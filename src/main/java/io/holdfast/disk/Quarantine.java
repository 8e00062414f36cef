package io.holdfast.disk;

import io.holdfast.core.NodeFiles;
import io.holdfast.files.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * The data that a node has moved aside because a replica had diverged, or its disk was outdated. Each time it gets a
 * directory below {@code quarantine}, which has the layout of a data directory. Only an operator deletes diverged data.
 */
public final class Quarantine {

    /** The name prefix of the file that holds the verdict on a group's replica. */
    public static final String VERDICT = "diverged-";

    /** The cause for a disk that lacks acknowledged entries. */
    public static final String OUTDATED = "outdated";

    /** The file that keeps an outdated disk out of service until its data is moved. */
    public static final String OUTDATED_VERDICT = "outdated-disk";

    /** One directory of quarantined data. */
    public record Entry(String name, Instant since, String cause) {

        public boolean isOutdated() {
            return cause.equals(OUTDATED);
        }
    }

    private static final String DIRECTORY = "quarantine";
    private static final List<String> PREFIXES = List.of("raft", "durable-", "absent-", VERDICT, OUTDATED_VERDICT);

    /** The name prefix of a directory into which the data has yet to be moved. */
    private static final String PENDING = "quarantine-pending-";

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX").withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile("(\\d{8}T\\d{6}Z)-([a-z]+)");

    private final Path dataDir;

    public Quarantine(Path dataDir) {
        this.dataDir = dataDir;
    }

    /**
     * Moves all groups and the identity; no group may be open.
     *
     * @param cause one word in lower case
     * @return the directory that has the data
     */
    public Path moveAll(Instant now, String cause) {
        var name = name(now, cause);
        try {
            finish(dataDir.resolve(PENDING + name));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot quarantine the data in " + dataDir, e);
        }
        return dataDir.resolve(DIRECTORY).resolve(name);
    }

    /**
     * Moves the directory of one closed group, after copying the identity and these files of the data directory.
     *
     * @return the directory that has the data
     */
    public Path moveGroup(Instant now, String cause, Path groupDirectory, List<Path> files) {
        var directory = dataDir.resolve(DIRECTORY).resolve(name(now, cause));
        var target = directory.resolve(dataDir.relativize(groupDirectory));
        try {
            PrivateFiles.createDirectories(Objects.requireNonNull(target.getParent()));
            copy(dataDir.resolve(NodeFiles.IDENTITY), directory);
            for (var file : files) {
                copy(file, directory);
            }
            AtomicFile.forceDirectoryOf(directory);
            FileTree.forceFile(dataDir);
            AtomicFile.move(groupDirectory, target);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move " + groupDirectory + " to " + directory, e);
        }
        return directory;
    }

    private static void copy(Path file, Path directory) throws IOException {
        AtomicFile.write(directory.resolve(file.getFileName()), out -> Files.copy(file, out));
    }

    private static String name(Instant now, String cause) {
        return TIME.format(now) + "-" + cause;
    }

    /** Completes an interrupted {@link #moveAll}. One that has moved nothing is cancelled: its approval is out of date. */
    public void complete() throws IOException {
        adoptOutdatedDirectory();
        for (var pending : list(dataDir, PENDING + "*")) {
            if (list(pending, "*").isEmpty()) {
                Files.delete(pending);
            } else {
                finish(pending);
            }
        }
    }

    /** Nodes below feature level 7 kept outdated data in a directory of its own. */
    private void adoptOutdatedDirectory() throws IOException {
        FileTree.delete(dataDir.resolve("outdated-deleted"));
        var earlier = dataDir.resolve(OUTDATED);
        if (Files.isDirectory(earlier)) {
            if (!Files.exists(earlier.resolve(NodeFiles.IDENTITY))) {
                moveData(earlier);
            }
            var name = name(Files.getLastModifiedTime(earlier).toInstant(), OUTDATED);
            AtomicFile.move(
                    earlier,
                    PrivateFiles.createDirectories(dataDir.resolve(DIRECTORY)).resolve(name));
        }
    }

    private void finish(Path pending) throws IOException {
        moveData(pending);
        var name = pending.getFileName().toString().substring(PENDING.length());
        AtomicFile.move(
                pending,
                PrivateFiles.createDirectories(dataDir.resolve(DIRECTORY)).resolve(name));
        FileTree.forceFile(dataDir);
    }

    /** Moves the groups and the identity to a directory, which is created first; may be repeated after a crash. */
    private void moveData(Path directory) {
        try {
            PrivateFiles.createDirectories(directory);
            AtomicFile.forceDirectoryOf(directory);
            for (var file : files()) {
                AtomicFile.move(file, directory.resolve(file.getFileName().toString()));
            }
            // The identity is moved last, so that an interrupted move is detected and completed.
            if (!Files.exists(directory.resolve(NodeFiles.IDENTITY))) {
                AtomicFile.move(dataDir.resolve(NodeFiles.IDENTITY), directory.resolve(NodeFiles.IDENTITY));
            }
            FileTree.forceFile(dataDir);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot move this node's data to " + directory, e);
        }
    }

    private List<Path> files() throws IOException {
        var files = new ArrayList<Path>();
        try (var all = Files.newDirectoryStream(dataDir)) {
            for (var file : all) {
                var name = file.getFileName().toString();
                if (PREFIXES.stream().anyMatch(name::startsWith)) {
                    files.add(file);
                }
            }
        }
        return files;
    }

    /** Deletes the data that was moved aside as outdated. */
    public void deleteOutdated() throws IOException {
        for (var directory : list(dataDir.resolve(DIRECTORY), "*-" + OUTDATED)) {
            FileTree.delete(directory);
        }
    }

    /** The quarantined data in which the replica of this group had diverged. */
    public List<Entry> entriesOf(String group) {
        return entries().stream()
                .filter(entry -> Files.exists(
                        dataDir.resolve(DIRECTORY).resolve(entry.name()).resolve(VERDICT + group)))
                .toList();
    }

    /** The quarantined data, the oldest first. */
    public List<Entry> entries() {
        try {
            var entries = new ArrayList<Entry>();
            for (var directory : list(dataDir.resolve(DIRECTORY), "*")) {
                var name = NAME.matcher(directory.getFileName().toString());
                if (name.matches()) {
                    entries.add(new Entry(name.group(), Instant.from(TIME.parse(name.group(1))), name.group(2)));
                }
            }
            return entries;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot list the quarantine in " + dataDir, e);
        }
    }

    private static List<Path> list(Path directory, String glob) throws IOException {
        var found = new ArrayList<Path>();
        if (Files.isDirectory(directory)) {
            try (var files = Files.newDirectoryStream(directory, glob)) {
                files.forEach(found::add);
            }
        }
        found.sort(null);
        return found;
    }
}
