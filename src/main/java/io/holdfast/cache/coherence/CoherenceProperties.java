package io.holdfast.cache.coherence;

import io.holdfast.cache.CacheLimits;
import io.holdfast.cache.protocol.HomeSettings;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration of the copies that nodes keep.
 *
 * @param nearBytes memory for copies on this node, shared by all data groups; with 0, this node keeps none. By
 *     default 64 MB, or an eighth of the heap if that is less
 * @param lease how long this node may serve its copies after renewing its lease
 * @param idle a node that has read nothing of a data group for this long lets its lease for that group expire
 * @param directoryLines maximum number of entries in a data group's directory of copies; 0 derives it from an eighth
 *     of the heap, shared by all data groups
 * @param uselessCopies after this many consecutive rounds of copies with fewer than two hits, no copies of an entry
 *     are granted
 * @param unshared how long grants are suspended once {@code uselessCopies} is reached
 */
@ConfigurationProperties("holdfast.cache")
record CoherenceProperties(
        @Nullable DataSize nearBytes,
        @DefaultValue("3s") Duration lease,
        @DefaultValue("60s") Duration idle,
        @DefaultValue("0") int directoryLines,
        @DefaultValue("8") int uselessCopies,
        @DefaultValue("1s") Duration unshared) {

    /**
     * The longest lease of a client. A node that starts must assume that clients of its previous process have such a
     * lease, so this value must never decrease.
     */
    static final long CLIENT_LEASE_MILLIS_MAX = 1_500;

    private static final long NEAR_BYTES_DEFAULT = 64L << 20;
    private static final int PART_FOR_COPIES = 8;

    private static final long RESEND_MILLIS = 250;
    private static final long SLACK_MILLIS = 100;

    /** Heap that a home needs for one directory entry with a key of 200 characters: 300 bytes, and the key. */
    private static final long LINE_BYTES = 500;

    private static final int PART_FOR_LINES = 8;
    private static final int LINES_MIN = 1_000;

    /** The assumed maximum clock drift between two nodes. */
    private static final long DRIFT_PERCENT = 1;

    CoherenceProperties {
        if (lease.toMillis() < 500 || lease.toMillis() > CacheLimits.LEASE_MILLIS_MAX) {
            throw new IllegalArgumentException(
                    "holdfast.cache.lease is " + lease + "; it must be between 500ms and 60s, for example 3s");
        }
        if ((nearBytes != null && nearBytes.isNegative()) || directoryLines < 0 || uselessCopies < 1) {
            throw new IllegalArgumentException(
                    "holdfast.cache.near-bytes and holdfast.cache.directory-lines must be at least 0, and"
                            + " holdfast.cache.useless-copies must be at least 1");
        }
    }

    /** These settings with the default memory for copies that suits the heap. */
    CoherenceProperties forHeap(long heapBytes) {
        var bytes = Objects.requireNonNullElse(
                nearBytes, DataSize.ofBytes(Math.min(NEAR_BYTES_DEFAULT, heapBytes / PART_FOR_COPIES)));
        return new CoherenceProperties(bytes, lease, idle, directoryLines, uselessCopies, unshared);
    }

    /** The memory for copies on this node. */
    long copyBytes() {
        return nearBytes == null ? NEAR_BYTES_DEFAULT : nearBytes.toBytes();
    }

    /**
     * Derives the settings of the homes on this node.
     *
     * @param heapBytes of this node
     * @param groups number of data groups; this node may become the leader of all of them
     */
    HomeSettings home(long heapBytes, int groups) {
        return new HomeSettings(
                lease.toMillis(),
                RESEND_MILLIS,
                directoryLines > 0 ? directoryLines : linesWithin(heapBytes / PART_FOR_LINES / groups),
                uselessCopies,
                unshared.toMillis());
    }

    /**
     * The lease of a client. It fits into the two thirds that remain of the node's lease when that is renewed, and ends
     * before a home would consider the waiting node unresponsive.
     */
    long clientLeaseMillis() {
        return Math.min(lease.toMillis() / 2, CLIENT_LEASE_MILLIS_MAX);
    }

    /** Memory for recording the copies that clients hold. */
    long clientDirectoryBytes() {
        return copyBytes() / 2;
    }

    private static int linesWithin(long bytes) {
        return Math.clamp(bytes / LINE_BYTES, LINES_MIN, Integer.MAX_VALUE);
    }

    /**
     * How long a home treats a lease of this duration as valid: longer than the node does, to allow for clock drift.
     */
    static long lengthened(long leaseMillis) {
        return leaseMillis + leaseMillis * 2 * DRIFT_PERCENT / 100 + SLACK_MILLIS;
    }

    /** The remaining lifetime of an entry, reduced to allow for clock drift between nodes. */
    static long shortened(long millis) {
        return millis == Long.MAX_VALUE ? millis : millis - millis * 2 * DRIFT_PERCENT / 100 - 1;
    }
}
