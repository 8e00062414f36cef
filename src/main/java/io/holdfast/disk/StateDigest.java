package io.holdfast.disk;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.HexFormat;
import org.apache.commons.codec.digest.DigestUtils;

/**
 * A 64-bit hash of the replicated state, by which replicas are compared. Index and term are left out, because they
 * depend on when a snapshot was taken and not on the state.
 */
final class StateDigest {

    private static final int BYTES = 8;

    /** A node of feature level 1 hashes that level, and its digests are compared with those of later versions. */
    private static final int FIRST_LEVEL = 1;

    private final MessageDigest digest = DigestUtils.getSha256Digest();

    StateDigest(SnapshotHeader header) {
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
