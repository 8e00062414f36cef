package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.storage.SnapshotStorage;
import org.junit.jupiter.api.Test;

class SnapshotRetentionTest {

    private final SnapshotStorage storage = new SnapshotStorage(false);
    private final SnapshotRetention retention = new SnapshotRetention(storage);

    @Test
    void snapshotIsRetainedUntilTheFollowerHasTheEntriesAppendedDuringTheTransfer() {
        retention.retain(100);
        retention.installed(250);

        retention.followerReached(249, 0);
        assertThat(storage.isSending()).isTrue();

        retention.followerReached(250, 0);
        assertThat(storage.isSending()).isFalse();
    }

    @Test
    void snapshotIsReleasedWhenTheFollowerStopsResponding() {
        retention.retain(100);
        retention.installed(250);

        retention.followerReached(100, 29_000);
        assertThat(storage.isSending()).isTrue();

        retention.followerReached(100, 30_000);
        assertThat(storage.isSending()).isFalse();
    }

    @Test
    void newTransferReleasesTheEarlierSnapshot() {
        retention.retain(100);
        retention.retain(200);
        retention.release();

        assertThat(storage.isSending()).isFalse();
    }

    @Test
    void snapshotForTwoFollowersIsRetainedUntilBothHaveFinished() {
        var other = new SnapshotRetention(storage);
        retention.retain(100);
        other.retain(100);

        retention.release();
        assertThat(storage.isSending()).isTrue();

        other.release();
        assertThat(storage.isSending()).isFalse();
    }
}
