package io.holdfast.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.disk.SnapshotCopy;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotCopiesTest {

    @Test
    void copyIsDeletedFiveMinutesAfterItsLastRead(@TempDir Path directory) throws IOException {
        var snapshot = Files.writeString(directory.resolve("snapshot.1_1"), "state");
        var machine = mock(ReplicaStateMachine.class);
        when(machine.snapshotSince(anyLong(), anyLong())).thenReturn(snapshot);
        var group = mock(LocalGroup.class, RETURNS_DEEP_STUBS);
        var nanos = new AtomicLong();
        var root = directory.resolve("copies");
        var copies = new SnapshotCopies(root, _ -> machine, nanos::get, Duration.ofMillis(1));
        var active = ((PeerResponse.SnapshotCopied) copies.copy(group)).copy();
        var idle = ((PeerResponse.SnapshotCopied) copies.copy(group)).copy();
        var read = new PeerRequest.ReadSnapshot(active, SnapshotCopy.SNAPSHOT, 0);
        nanos.set(SnapshotCopies.IDLE.toNanos());
        assertThat(copies.read(read)).isInstanceOf(PeerResponse.SnapshotBytes.class);

        nanos.incrementAndGet();
        Eventually.until(() -> Files.notExists(root.resolve(idle)));
        assertThat(copies.read(read)).isInstanceOf(PeerResponse.SnapshotBytes.class);

        nanos.addAndGet(SnapshotCopies.IDLE.toNanos() + 1);
        Eventually.until(() -> Files.notExists(root.resolve(active)));
        assertThat(copies.read(read)).isInstanceOf(PeerResponse.Declined.class);
        assertThat(snapshot).hasContent("state");
    }
}
