package io.holdfast.raft.ratis;

import io.holdfast.raft.storage.SnapshotStorage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Retains a snapshot for one follower until the follower has it, and the entries that were appended during the
 * transfer. If the leader purged those entries, it would have to send the next snapshot too, and under steady load the
 * follower would never catch up.
 *
 * <p>Only the appender's thread uses this class.
 */
final class SnapshotRetention {

    private static final long SILENCE_MILLIS_MAX = TimeUnit.SECONDS.toMillis(SnapshotTransfer.REPLY_SECONDS);

    private final @Nullable SnapshotStorage storage;
    private SnapshotStorage.@Nullable Sending sending;
    private long catchUpIndex;

    /** @param storage null if the group has another kind of state machine */
    SnapshotRetention(@Nullable SnapshotStorage storage) {
        this.storage = storage;
    }

    /** Called before a transfer. Releases the snapshot of an earlier one. */
    void retain(long snapshotIndex) {
        release();
        sending = storage == null ? null : storage.startSending(snapshotIndex);
    }

    /** Called when the transfer has succeeded, with the last index of the leader's log. */
    void installed(long lastIndex) {
        catchUpIndex = lastIndex;
    }

    /** Called between transfers. A follower that has failed must not postpone snapshots and backups indefinitely. */
    void followerReached(long matchIndex, long silenceMillis) {
        if (matchIndex >= catchUpIndex || silenceMillis >= SILENCE_MILLIS_MAX) {
            release();
        }
    }

    void release() {
        if (sending != null) {
            sending.close();
            sending = null;
        }
    }
}
