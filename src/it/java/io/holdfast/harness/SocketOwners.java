package io.holdfast.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Finds the process that opened a local TCP connection, using /proc on Linux. */
final class SocketOwners {

    /** Each table takes milliseconds to read. If the machine has IPv6, Java's sockets are in the first. */
    private static final List<Table> TABLES = List.of(new Table("/proc/net/tcp6"), new Table("/proc/net/tcp"));

    private static final int LOCAL_COLUMN = 1;
    private static final int REMOTE_COLUMN = 2;
    private static final int INODE_COLUMN = 9;

    private SocketOwners() {}

    static boolean supported() {
        return Files.isReadable(TABLES.getLast().file) && Files.isDirectory(Path.of("/proc/self/fd"));
    }

    /** Finds which of the given processes owns the connection from the local port to the remote port. */
    static Optional<String> ownerOf(int localPort, int remotePort, Map<String, Long> pids) {
        var inode = pids.isEmpty() ? OptionalLong.empty() : inode(localPort, remotePort);
        if (inode.isEmpty()) {
            return Optional.empty();
        }
        return pids.entrySet().stream()
                .filter(process -> hasOpen(process.getValue(), inode.getAsLong()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static OptionalLong inode(int localPort, int remotePort) {
        long now = System.nanoTime();
        var local = ":%04X".formatted(localPort);
        var remote = ":%04X".formatted(remotePort);
        return TABLES.stream()
                .flatMap(table -> table.rowsSince(now).stream())
                .filter(row -> row.contains(remote)) // skip the thousands of unrelated sockets
                .map(row -> row.strip().split("\\s+"))
                .filter(row -> row.length > INODE_COLUMN
                        && row[LOCAL_COLUMN].endsWith(local)
                        && row[REMOTE_COLUMN].endsWith(remote))
                .mapToLong(row -> Long.parseLong(row[INODE_COLUMN]))
                .filter(inode -> inode != 0)
                .findFirst();
    }

    /**
     * A socket table whose concurrent readers share one read. Each vote request opens a connection, so with a read for
     * each, a busy machine delays the votes past their timeout, and the elections never end.
     */
    private static final class Table {

        private final Path file;
        private List<String> rows = List.of();
        private long readNanos = System.nanoTime();

        Table(String file) {
            this.file = Path.of(file);
        }

        /** Returns the rows of a read that began after the given time. */
        synchronized List<String> rowsSince(long nanos) {
            if (readNanos - nanos <= 0) {
                readNanos = System.nanoTime();
                try {
                    rows = Files.readAllLines(file);
                } catch (IOException _) {
                    rows = List.of();
                }
            }
            return rows;
        }
    }

    /** Whether the process has the socket open; false if it exits during the check. */
    private static boolean hasOpen(long pid, long inode) {
        var wanted = Path.of("socket:[" + inode + "]");
        try (var files = Files.newDirectoryStream(Path.of("/proc/" + pid + "/fd"))) {
            for (var file : files) {
                if (isLinkTo(file, wanted)) {
                    return true;
                }
            }
            return false;
        } catch (IOException _) {
            return false;
        }
    }

    private static boolean isLinkTo(Path file, Path wanted) {
        try {
            return Files.readSymbolicLink(file).equals(wanted);
        } catch (IOException _) {
            return false;
        }
    }
}
