package io.holdfast.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.springframework.util.StringUtils;

/** Finds the process that opened a local TCP connection, using /proc on Linux. */
final class SocketOwners {

    /** Each table takes milliseconds to read. If the machine has IPv6, Java's sockets are in the first. */
    private static final List<Table> TABLES = List.of(new Table("/proc/net/tcp6"), new Table("/proc/net/tcp"));

    private static final int LOCAL_COLUMN = 1;
    private static final int REMOTE_COLUMN = 2;
    private static final int INODE_COLUMN = 9;

    /** The state of thousands of rows after a load test. They have no owner, and are not worth parsing. */
    private static final String TIME_WAIT = " 06 ";

    private record Connection(int localPort, int remotePort) {}

    private SocketOwners() {}

    static boolean supported() {
        return Files.isReadable(TABLES.getLast().file) && Files.isDirectory(Path.of("/proc/self/fd"));
    }

    /** Finds which of the given processes owns the connection from the local port to the remote port. */
    static Optional<String> ownerOf(int localPort, int remotePort, Map<String, Long> pids) {
        var inode = pids.isEmpty() ? OptionalLong.empty() : inode(new Connection(localPort, remotePort));
        if (inode.isEmpty()) {
            return Optional.empty();
        }
        return pids.entrySet().stream()
                .filter(process -> hasOpen(process.getValue(), inode.getAsLong()))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static OptionalLong inode(Connection connection) {
        long now = System.nanoTime();
        for (var table : TABLES) {
            if (table.inodesSince(now).get(connection) instanceof Long inode) {
                return OptionalLong.of(inode);
            }
        }
        return OptionalLong.empty();
    }

    /**
     * A socket table whose concurrent readers share one read and its index. Each vote request opens a connection, and
     * each waiting connection adds rows. With a scan for each, a busy machine delays the votes past their timeout, the
     * retries enlarge the table, and the elections never end.
     */
    private static final class Table {

        private final Path file;

        /** Fair, so that all readers that waited for a read use it before the next one begins. */
        private final Lock lock = new ReentrantLock(true);

        private Map<Connection, Long> inodes = Map.of();
        private long readNanos = System.nanoTime();

        Table(String file) {
            this.file = Path.of(file);
        }

        /** Returns the open sockets of a read that began after the given time. */
        Map<Connection, Long> inodesSince(long nanos) {
            lock.lock();
            try {
                if (readNanos - nanos <= 0) {
                    readNanos = System.nanoTime();
                    inodes = read();
                }
                return inodes;
            } finally {
                lock.unlock();
            }
        }

        private Map<Connection, Long> read() {
            try (var rows = Files.lines(file)) {
                return rows.skip(1) // the header
                        .filter(row -> !row.contains(TIME_WAIT))
                        .map(row -> StringUtils.tokenizeToStringArray(row, " "))
                        .filter(row -> row.length > INODE_COLUMN && !row[INODE_COLUMN].equals("0"))
                        .collect(Collectors.toMap(
                                row -> new Connection(port(row[LOCAL_COLUMN]), port(row[REMOTE_COLUMN])),
                                row -> Long.parseLong(row[INODE_COLUMN]),
                                (first, _) -> first));
            } catch (IOException | UncheckedIOException _) {
                return Map.of();
            }
        }

        private static int port(String address) {
            return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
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
