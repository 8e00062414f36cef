package io.holdfast.disk;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The two metadata files beside the log: one with the term and the vote, one with the group's last configuration.
 * Ratis silently ignores a missing file, which would violate Raft's safety rules, and names no remedy for a damaged
 * one, so both are checked here.
 */
final class RaftMetadata {

    private static final String VOTE = "raft-meta";
    private static final String CONFIGURATION = "raft-meta.conf";

    private final Path directory;

    RaftMetadata(Path directory) {
        this.directory = directory;
    }

    Path voteFile() {
        return directory.resolve(VOTE);
    }

    Path configurationFile() {
        return directory.resolve(CONFIGURATION);
    }

    /** Whether Ratis would consider the directory new. */
    boolean isUnused() throws IOException {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try (var files = Files.list(directory)) {
            return files.allMatch(file -> file.endsWith(VOTE + AtomicFile.TEMPORARY));
        }
    }

    private Properties readVote() throws IOException {
        var properties = new Properties();
        properties.load(new StringReader(Files.readString(voteFile(), StandardCharsets.ISO_8859_1)));
        return properties;
    }

    /** The term in an intact vote file; 0 if there is no file. */
    long term() throws IOException {
        return Files.exists(voteFile()) ? Long.parseLong(readVote().getProperty("term", "0")) : 0;
    }

    /** Describes the damage to the vote file, given the last term in the log; null if there is none. */
    @Nullable
    String voteDamage(long lastTerm) throws IOException {
        if (!Files.exists(voteFile())) {
            return "it is missing";
        }
        try {
            var properties = readVote();
            long term = Long.parseLong(properties.getProperty("term", ""));
            if (term < 0 || properties.getProperty("votedFor") == null) {
                return "it lacks the term or the vote";
            }
            return term < lastTerm ? "it records term " + term + ", but the log has entries of term " + lastTerm : null;
        } catch (IllegalArgumentException e) {
            return "it is corrupt: " + e.getMessage();
        }
    }

    /**
     * Whether the file is empty because the disk was full when it was last written. The configuration is then in the
     * log as well.
     */
    boolean isConfigurationEmpty() throws IOException {
        return Files.exists(configurationFile()) && Files.size(configurationFile()) == 0;
    }

    /**
     * Describes the damage to the configuration file; null if there is none. The file may be missing as long as the
     * log still has its first entry.
     */
    @Nullable
    String configurationDamage(boolean mayBeMissing) throws IOException {
        if (!Files.exists(configurationFile())) {
            return mayBeMissing ? null : "it is missing";
        }
        var entry = SegmentScan.parse(ByteBuffer.wrap(Files.readAllBytes(configurationFile())));
        return entry != null && entry.hasConfigurationEntry() ? null : "it is corrupt";
    }
}
