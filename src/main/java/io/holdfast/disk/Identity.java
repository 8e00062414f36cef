package io.holdfast.disk;

import io.holdfast.core.NodeFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The identity of the node that owns a data directory. It is written before the node votes for the first time, so a
 * node without this file knows that it has lost its state.
 *
 * @param node the node's configured name
 * @param birth the disk id: 128 random bits in hexadecimal, generated at the first start, so an empty disk means a new
 *     value
 * @param peer the id under which the node votes; empty until the cluster is formed or joined
 * @param clusterId the cluster id; empty until the cluster is formed or joined
 * @param dataGroups the number of data groups of the cluster; 0 until it is formed or joined
 * @param founders the {@code birth} of each founding member by node name; empty until the cluster is formed
 * @param removed whether the node was removed from the cluster, and so never votes again with this disk
 */
public record Identity(
        String node,
        String birth,
        String peer,
        String clusterId,
        int dataGroups,
        Map<String, String> founders,
        boolean removed) {

    private static final int BIRTH_BYTES = 16;
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(SerializationFeature.INDENT_OUTPUT)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    public Identity {
        founders = Collections.unmodifiableMap(new TreeMap<>(founders));
    }

    /** The identity of a node that has not been removed. */
    public Identity(
            String node, String birth, String peer, String clusterId, int dataGroups, Map<String, String> founders) {
        this(node, birth, peer, clusterId, dataGroups, founders, false);
    }

    /** The identity of the same node after its removal from the cluster, which is final. */
    public Identity asRemoved() {
        return new Identity(node, birth, peer, clusterId, dataGroups, founders, true);
    }

    /** Generates the identity of a node that starts for the first time. */
    public static Identity generate(String node) {
        var birth = new byte[BIRTH_BYTES];
        new SecureRandom().nextBytes(birth);
        return new Identity(node, HexFormat.of().formatHex(birth), "", "", 0, Map.of());
    }

    /** A short form of the cluster's id, to keep messages compact; 0 while the node belongs to no cluster. */
    public long clusterMark() {
        return clusterId.isEmpty() ? 0 : UUID.fromString(clusterId).getLeastSignificantBits();
    }

    /**
     * Reads the identity from this directory; null if there is none.
     *
     * @throws UnsafeStorageException if there is one that cannot be read
     */
    public static @Nullable Identity load(Path dataDir) {
        var file = dataDir.resolve(NodeFiles.IDENTITY);
        if (!Files.exists(file)) {
            return null;
        }
        try {
            Identity identity = JSON.readValue(Files.readAllBytes(file), Identity.class);
            if (identity != null) {
                return identity;
            }
            throw unreadable(file, dataDir, null);
        } catch (IOException | JacksonException e) {
            throw unreadable(file, dataDir, e);
        }
    }

    private static UnsafeStorageException unreadable(Path file, Path dataDir, @Nullable Exception cause) {
        var reason = cause == null ? "it is empty" : cause.getMessage();
        return new UnsafeStorageException(
                file + " cannot be read (" + reason + "); " + RecoveryAdvice.about(dataDir), cause);
    }

    /** Writes the file and forces it to disk. */
    public void store(Path dataDir) {
        try {
            Files.createDirectories(dataDir);
            var json = JSON.writeValueAsBytes(this);
            AtomicFile.write(dataDir.resolve(NodeFiles.IDENTITY), out -> out.write(json));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + dataDir.resolve(NodeFiles.IDENTITY), e);
        }
    }
}
