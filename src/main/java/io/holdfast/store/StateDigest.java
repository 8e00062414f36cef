package io.holdfast.store;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * A 64-bit hash of the replicated state, by which replicas are compared. Index and term are left out, because they
 * depend on when a snapshot was taken and not on the state.
 */
final class StateDigest {

    private static final int BYTES = 8;

    /** A node of feature level 1 hashes that level, and its digests are compared with those of later versions. */
    private static final int FIRST_LEVEL = 1;

    private final MessageDigest digest;

    StateDigest(SnapshotHeader header) {
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
        digest.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES + Long.BYTES)
                .putLong(header.sequence())
                .putInt(FIRST_LEVEL)
                .putLong(header.millis())
                .flip());
    }

    void add(byte[] sectionHead, byte[] section) {
        digest.update(sectionHead);
        digest.update(section);
    }

    String hex() {
        return HexFormat.of().formatHex(digest.digest(), 0, BYTES);
    }
}
