package io.holdfast.security.apikey.web;

import io.holdfast.cluster.NodeDirectory;
import io.holdfast.security.apikey.ApiKeyId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Records in the data directory which admin keys were configured while a cluster had an admin. Such a key may have been
 * revoked, which leaves no trace in the replicated state.
 */
final class UsedAdminKeys {

    private final Path directory;
    private final Path file;

    UsedAdminKeys(Path directory) {
        this.directory = directory;
        this.file = directory.resolve("used-admin-keys");
    }

    boolean contains(String clusterId, ApiKeyId key) {
        try {
            return Files.exists(file)
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains(line(clusterId, key));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** Records the key, if the node has a data directory. */
    void add(String clusterId, ApiKeyId key) {
        try {
            if (NodeDirectory.hasData(directory) && !contains(clusterId, key)) {
                Files.writeString(
                        file,
                        line(clusterId, key),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND,
                        StandardOpenOption.SYNC);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot update " + file, e);
        }
    }

    private static String line(String clusterId, ApiKeyId key) {
        return clusterId + ' ' + key + '\n';
    }
}
