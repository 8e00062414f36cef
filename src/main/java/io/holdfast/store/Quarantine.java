package io.holdfast.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The data that a node has moved aside because a replica had diverged. Each time it gets a directory below {@code
 * quarantine}, which has the layout of a data directory and stays until an operator deletes it.
 *
 * <p>A running node only records its decision. The data is moved at the next start, when no file is open.
 */
public final class Quarantine {

    /** One directory of quarantined data. */
    public record Entry(String name, Instant since, String cause) {}

    private static final String DIRECTORY = "quarantine";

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
     * Records durably that the data is to be moved at the next start.
     *
     * @param cause one word in lower case
     * @return the directory in which the data will be
     */
    public Path schedule(Instant now, String cause) {
        var name = TIME.format(now) + "-" + cause;
        try {
            AtomicFile.forceDirectoryOf(Files.createDirectories(dataDir.resolve(PENDING + name)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot prepare the quarantine in " + dataDir, e);
        }
        return dataDir.resolve(DIRECTORY).resolve(name);
    }

    /** Moves the data if that was scheduled, or completes a move that was interrupted. */
    public void complete() throws IOException {
        for (var pending : list(dataDir, PENDING + "*")) {
            OutdatedFiles.moveData(dataDir, pending);
            var name = pending.getFileName().toString().substring(PENDING.length());
            AtomicFile.move(
                    pending, Files.createDirectories(dataDir.resolve(DIRECTORY)).resolve(name));
            FileTree.forceFile(dataDir);
        }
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
