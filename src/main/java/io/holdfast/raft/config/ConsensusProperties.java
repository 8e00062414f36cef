package io.holdfast.raft.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Tuning of Raft. The defaults suit a local network.
 *
 * @param electionTimeoutMin a follower that has no contact with a leader for about this long starts an election;
 *     if this and the maximum are null, both follow the measured round trips
 * @param readTimeout how long a read waits for a majority to confirm it before it is refused
 * @param snapshotThreshold log entries between snapshots
 * @param snapshotSize maximum bytes of log between snapshots: what has to be applied again after a crash
 * @param purgeGap minimum number of log entries purged at once, unless they take much space
 * @param logSize bytes of log that all groups of a node keep together; null for a default based on the volume's size
 * @param diskReserve bytes of the volume that are kept free; null for a default based on the volume's size
 */
@ConfigurationProperties("holdfast.raft")
public record ConsensusProperties(
        @Nullable Duration electionTimeoutMin,
        @Nullable Duration electionTimeoutMax,
        @DefaultValue("2s") Duration readTimeout,
        @DefaultValue("50000") int snapshotThreshold,
        @DefaultValue("256MB") DataSize snapshotSize,
        @DefaultValue("8MB") DataSize segmentSize,
        @DefaultValue("1024") int purgeGap,
        @Nullable DataSize logSize,
        @Nullable DataSize diskReserve) {

    static final DataSize SNAPSHOT_SIZE_MIN = DataSize.ofMegabytes(1);
    public static final DataSize SEGMENT_MIN = DataSize.ofKilobytes(64);
    static final DataSize LOG_SIZE_MIN = DataSize.ofMegabytes(2);

    public ConsensusProperties {
        var unused = configured(electionTimeoutMin, electionTimeoutMax);
        if (readTimeout.toMillis() < 100) {
            throw new ConfigurationRefusedException("holdfast.raft.read-timeout must be at least 100ms");
        }
        if (snapshotThreshold < 100 || purgeGap < 1) {
            throw new ConfigurationRefusedException(
                    "holdfast.raft.snapshot-threshold must be at least 100 and holdfast.raft.purge-gap at least 1");
        }
        if (snapshotSize.compareTo(SNAPSHOT_SIZE_MIN) < 0) {
            throw new ConfigurationRefusedException(
                    "holdfast.raft.snapshot-size must be at least " + SNAPSHOT_SIZE_MIN);
        }
        if (segmentSize.compareTo(SEGMENT_MIN) < 0) {
            throw new ConfigurationRefusedException("holdfast.raft.segment-size must be at least " + SEGMENT_MIN);
        }
        if (logSize != null && logSize.compareTo(LOG_SIZE_MIN) < 0) {
            throw new ConfigurationRefusedException("holdfast.raft.log-size is " + logSize
                    + "; use at least 2MB, or omit it to derive the size from the volume");
        }
        if (diskReserve != null && diskReserve.isNegative()) {
            throw new ConfigurationRefusedException("holdfast.raft.disk-reserve is " + diskReserve
                    + "; use a size, for example 512MB, or 0 for no reserve");
        }
    }

    public boolean hasElectionTimeout() {
        return electionTimeoutMin != null || electionTimeoutMax != null;
    }

    /** The configured election timeout, or else the one that suits this round trip. */
    public ElectionTimeout electionTimeout(Duration roundTrip) {
        return hasElectionTimeout()
                ? configured(electionTimeoutMin, electionTimeoutMax)
                : ElectionTimeout.of(roundTrip);
    }

    private static ElectionTimeout configured(@Nullable Duration min, @Nullable Duration max) {
        return new ElectionTimeout(
                min == null ? ElectionTimeout.LOCAL.min() : min, max == null ? ElectionTimeout.LOCAL.max() : max);
    }
}
