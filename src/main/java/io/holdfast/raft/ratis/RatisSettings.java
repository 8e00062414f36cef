package io.holdfast.raft.ratis;

import io.holdfast.raft.config.ConsensusProperties;
import io.holdfast.raft.config.ElectionTimeout;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Ratis' settings, each with the reason why it differs from the default. */
public final class RatisSettings {

    /** An entry is at most 4 MiB; the appender must hold a whole one, and the log must write it at once. */
    static final SizeInBytes APPENDER_BUFFER = SizeInBytes.valueOf("5MB");

    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf("6MB");

    /** Closed segments of the log that a group keeps in memory besides the open one, in case a follower needs them. */
    private static final int SEGMENTS_CACHED = 2;

    /** A group cannot evict its open segment and the one before it, so a small heap needs small segments. */
    private static final int SEGMENTS_PER_HEAP = 64;

    /** How long a leader that stepped down for lack of answers waits at least before its next candidacy. */
    private static final long STEP_DOWN_WAIT_MILLIS = 1_000;

    /** A single-node cluster keeps its leader through pauses shorter than this. */
    private static final long PAUSE_ALONE_MILLIS = 10_000;

    private RatisSettings() {}

    /**
     * Settings that are not in {@link ConsensusProperties}.
     *
     * @param segmentBytes the size of a log segment
     * @param isAlone whether this is a single-node cluster
     */
    public record Place(Path storage, long segmentBytes, long heapBytes, boolean isAlone) {}

    public static RaftProperties properties(ConsensusProperties tuning, Place place) {
        var settings = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(settings, List.of(place.storage().toFile()));
        RaftConfigKeys.Rpc.setType(settings, new SocketTransport());
        timing(settings, tuning.electionTimeout(Duration.ZERO), place.isAlone());
        log(settings, Math.min(place.segmentBytes(), place.heapBytes() / SEGMENTS_PER_HEAP), place.heapBytes());
        snapshots(settings);
        requireDurability(settings);
        return settings;
    }

    /** Sets the timeouts of elections. Ratis reads them when it opens a group; open groups keep theirs. */
    public static void timing(RaftProperties settings, ElectionTimeout timeout, boolean isAlone) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(settings, millis(timeout.min().toMillis()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(settings, millis(timeout.max().toMillis()));
        // Ten seconds by default: after a network partition heals, the cluster would wait that long for its leader to
        // stand again. It is also the pause after which a leader steps down, which in a single-node cluster would only
        // interrupt its clients. A pause that followers tolerate must not depose the leader either.
        long stepDownMillis = Math.max(
                isAlone ? PAUSE_ALONE_MILLIS : STEP_DOWN_WAIT_MILLIS,
                timeout.min().toMillis());
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(settings, millis(stepDownMillis));
        RaftServerConfigKeys.LeaderElection.setPreVote(settings, true);
        // By default, the server closes after a pause of a minute, as of a suspended machine. Raft tolerates any pause.
        RaftServerConfigKeys.setCloseThreshold(settings, TimeDuration.valueOf(3_650, TimeUnit.DAYS));
        // IdempotencyTable recognises repeated requests; Ratis' cache need only outlive its own retries, of which there
        // are none.
        RaftServerConfigKeys.RetryCache.setExpiryTime(settings, millis(5_000));
    }

    private static void log(RaftProperties settings, long segmentBytes, long heapBytes) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(settings, bytes(segmentBytes));
        RaftServerConfigKeys.Log.setPreallocatedSize(settings, bytes(Math.min(4L << 20, segmentBytes)));
        RaftServerConfigKeys.Log.setWriteBufferSize(settings, WRITE_BUFFER);
        // Ratis caches six segments per group by default.
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(settings, SEGMENTS_CACHED);
        // 200 MB by default. The logs of four groups take an eighth of the heap at most, or little more than the open
        // segments.
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(settings, bytes(heapBytes / 32));
        RaftServerConfigKeys.Log.setCorruptionPolicy(settings, CorruptionPolicy.EXCEPTION);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(settings, APPENDER_BUFFER);
        // On by default: an extra entry after each commit that only announces it, synced to disk by every member.
        // QuietLogAppender announces commits without one.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
        // On by default: while entries wait to be written, other entries that begin at the same index are treated as
        // duplicates and acknowledged without being written, even if there are more of them or they come from a later
        // leader.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(settings, false);
        // BackgroundSnapshots decides when and how far to purge: Ratis would keep a number of entries, however large
        // they are.
        RaftServerConfigKeys.Log.setPurgeGap(settings, 1);
        // The durable index is written after the log has been synced, see ReplicaStateMachine.flush.
        RaftServerConfigKeys.Log.StateMachineData.setSync(settings, false);
    }

    private static void snapshots(RaftProperties settings) {
        // BackgroundSnapshots takes the regular snapshots; Ratis only requests the one with which a group closes, and
        // only if this is on.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(settings, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(settings, Long.MAX_VALUE);
        // The data of a group that this node leaves is deleted at once.
        RaftServerConfigKeys.Snapshot.setTriggerWhenRemoveEnabled(settings, false);
        // 16 MB by default, which is the limit for a whole message. Several chunks are on the heap at a time, and on a
        // slow link each has to arrive within the time that SnapshotTransfer waits for a reply.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(settings, SizeInBytes.valueOf("256KB"));
    }

    /** Fails on any property that would let Ratis acknowledge entries before they are on disk. */
    private static void requireDurability(RaftProperties settings) {
        if (RaftServerConfigKeys.Log.useMemory(settings)
                || RaftServerConfigKeys.Log.unsafeFlushEnabled(settings)
                || RaftServerConfigKeys.Log.asyncFlushEnabled(settings)) {
            throw new IllegalStateException("the log must be forced to disk before an entry is acknowledged");
        }
    }

    private static TimeDuration millis(long value) {
        return TimeDuration.valueOf(value, TimeUnit.MILLISECONDS);
    }

    private static SizeInBytes bytes(long value) {
        return SizeInBytes.valueOf(value);
    }
}
