package io.holdfast.disk;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The term, the vote and the log index that a node retains for a group from which it was removed, after it has deleted
 * the group's other data. The node may join the group again under the same peer id, so it must preserve Raft's safety
 * rules: it rejects leaders of earlier terms, votes once a term, and does not vote at all until its log reaches beyond
 * this index.
 *
 * @param term the greater of the latest term it knew and the term in which its removal was confirmed
 * @param vote the peer it voted for in this term; empty if none
 * @param index the index of the committed configuration without this node; every entry that relied on its
 *     acknowledgement comes before it
 * @param isReturning whether the node has opened the group again and is still catching up
 */
public record FormerMembership(long term, String vote, long index, boolean isReturning) {

    /** The value in Ratis' metadata file when the node has not voted. */
    private static final String NO_VOTE = "";

    private static final String TERM = "term";
    private static final String VOTED_FOR = "votedFor";
    private static final String INDEX = "index";
    private static final String RETURNING = "returning";
    private static final String CURRENT = "current";

    /**
     * Reads term and vote of a group whose directory is about to be deleted.
     *
     * @param groupDirectory the group's directory; its log must be closed
     * @param confirmedTerm the term of the leader that confirmed the removal
     * @param confirmedIndex the index of the configuration without this node
     */
    public static FormerMembership of(Path groupDirectory, long confirmedTerm, long confirmedIndex) {
        var kept = new FormerMembership(confirmedTerm, NO_VOTE, confirmedIndex, false);
        return kept.withVoteOf(groupDirectory);
    }

    /** The same membership, updated with the term and the vote in the group's directory. */
    public FormerMembership withVoteOf(Path groupDirectory) {
        var file = new RaftMetadata(groupDirectory.resolve(CURRENT)).voteFile();
        if (!Files.exists(file)) {
            return new FormerMembership(term, vote, index, false);
        }
        var properties = read(file);
        long own = number(properties, TERM, file);
        return own < term
                ? new FormerMembership(term, vote, index, false)
                : new FormerMembership(own, properties.getProperty(VOTED_FOR, NO_VOTE), index, false);
    }

    /** This record, raised to the term and index at which a later leader confirmed the removal. */
    public FormerMembership until(long confirmedTerm, long confirmedIndex) {
        return new FormerMembership(
                Math.max(term, confirmedTerm),
                confirmedTerm > term ? NO_VOTE : vote,
                Math.max(index, confirmedIndex),
                isReturning);
    }

    public FormerMembership returning() {
        return new FormerMembership(term, vote, index, true);
    }

    /** Reads this file; null if it does not exist. @throws UnsafeStorageException if it cannot be read */
    public static @Nullable FormerMembership load(Path file) {
        if (!Files.exists(file)) {
            return null;
        }
        var properties = read(file);
        return new FormerMembership(
                number(properties, TERM, file),
                properties.getProperty(VOTED_FOR, NO_VOTE),
                number(properties, INDEX, file),
                Boolean.parseBoolean(properties.getProperty(RETURNING)));
    }

    /** Writes the file and forces it to disk. */
    public void store(Path file) {
        write(
                file,
                TERM + "=" + term + "\n" + VOTED_FOR + "=" + vote + "\n" + INDEX + "=" + index + "\n" + RETURNING + "="
                        + isReturning + "\n");
    }

    /** Creates a group directory that contains only the term and vote, for Ratis to open. */
    public void begin(Path groupDirectory) {
        try {
            var current = groupDirectory.resolve(CURRENT);
            Files.createDirectories(current);
            Files.createDirectories(groupDirectory.resolve("sm"));
            write(new RaftMetadata(current).voteFile(), TERM + "=" + term + "\n" + VOTED_FOR + "=" + vote + "\n");
            AtomicFile.forceDirectoryOf(current);
            AtomicFile.forceDirectoryOf(groupDirectory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + groupDirectory, e);
        }
    }

    /** Deletes the group's directory, its vote included. */
    public static void deleteGroup(Path groupDirectory) {
        try {
            FileTree.delete(groupDirectory);
            var above = groupDirectory.toAbsolutePath().getParent();
            if (above != null && Files.isDirectory(above)) {
                FileTree.forceFile(above);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + groupDirectory, e);
        }
    }

    /** Deletes this file, because the node is a member of the group again and has caught up. */
    public static void end(Path file) {
        try {
            Files.deleteIfExists(file);
            AtomicFile.forceDirectoryOf(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
        }
    }

    private static void write(Path file, String text) {
        try {
            AtomicFile.write(file, out -> out.write(text.getBytes(StandardCharsets.ISO_8859_1)));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    private static Properties read(Path file) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(Files.readString(file, StandardCharsets.ISO_8859_1)));
            return properties;
        } catch (IOException | IllegalArgumentException e) {
            throw unreadable(file, e);
        }
    }

    private static long number(Properties properties, String name, Path file) {
        try {
            return Long.parseLong(properties.getProperty(name, ""));
        } catch (NumberFormatException e) {
            throw unreadable(file, e);
        }
    }

    private static UnsafeStorageException unreadable(Path file, Exception cause) {
        return new UnsafeStorageException(
                file + " cannot be read (" + cause.getMessage() + "), so this node's term and vote are unknown; "
                        + RecoveryAdvice.aboutDirectoryOf(file),
                cause);
    }
}
