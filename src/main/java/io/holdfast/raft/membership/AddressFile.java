package io.holdfast.raft.membership;

import io.holdfast.disk.AtomicFile;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.transport.PeerAddress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the announced addresses of other nodes across restarts. After a crash, the registry's latest changes are applied
 * only once there is a leader, whose election needs these addresses.
 */
final class AddressFile {

    private static final Logger LOG = LoggerFactory.getLogger(AddressFile.class);

    private final Path file;
    private final PeerDirectory peerDirectory;
    private Map<String, String> stored = Map.of();
    private boolean hasWarned;

    AddressFile(Path dataDir, PeerDirectory peerDirectory) {
        this.file = dataDir.resolve("peer-addresses");
        this.peerDirectory = peerDirectory;
    }

    void load() {
        try {
            for (var line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                var fields = line.split("/", 2);
                var address = fields[fields.length - 1];
                PeerAddress.parse(address);
                peerDirectory.announce(fields[0], address);
            }
            stored = peerDirectory.announcements();
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "{} cannot be read, so the other nodes are sought at their earlier addresses: {}",
                    file,
                    e.toString());
        }
    }

    /** Writes the file if an address has changed. */
    void update() {
        var current = peerDirectory.announcements();
        if (current.equals(stored)) {
            return;
        }
        var text = new StringBuilder();
        current.forEach((peer, address) -> text.append(peer + "/" + address + "\n"));
        try {
            AtomicFile.write(file, out -> out.write(text.toString().getBytes(StandardCharsets.UTF_8)));
            stored = current;
            hasWarned = false;
        } catch (IOException e) {
            if (!hasWarned) {
                LOG.warn("cannot write {}; retrying: {}", file, e.toString());
            }
            hasWarned = true;
        }
    }
}
