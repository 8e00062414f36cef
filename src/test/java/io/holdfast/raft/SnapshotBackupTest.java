package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.RETURNS_DEEP_STUBS;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.holdfast.archive.ArchiveReader;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.raft.backup.SnapshotCopies;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeSetup;
import io.holdfast.raft.log.ReplicaStateMachine;
import io.holdfast.raft.peer.PeerRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotBackupTest {

    @TempDir
    private Path directory;

    @Test
    void snapshotOfSeveralPartsIsArchivedIntact() throws IOException {
        var snapshot = new byte[(1 << 20) + 1];
        new Random(1).nextBytes(snapshot);
        var backup = backupOf(Files.write(directory.resolve("snapshot.1_1"), snapshot));
        var file = directory.resolve("backup.tar");

        try (var archive = backup.take(System::currentTimeMillis);
                var out = Files.newOutputStream(file)) {
            archive.writeTo(out);
        }

        var files = new HashMap<String, byte[]>();
        ArchiveReader.read(file, (name, _, content) -> files.put(name, content.readAllBytes()));
        assertThat(files.get("coordination/snapshot")).isEqualTo(snapshot);
    }

    /** Returns the backup of a node whose only group has this snapshot. */
    private SnapshotBackup backupOf(Path snapshot) {
        var setup = mock(NodeSetup.class, RETURNS_DEEP_STUBS);
        when(setup.cluster().name()).thenReturn("test");
        when(setup.runtime()).thenReturn(NodeRuntime.PROCESS);
        var groups = mock(LocalGroups.class, RETURNS_DEEP_STUBS);
        var group = groups.named("coordination");
        when(group.isInService()).thenReturn(true);
        var machine = mock(ReplicaStateMachine.class);
        when(machine.snapshotSince(anyLong(), anyLong())).thenReturn(snapshot);
        var copies = new SnapshotCopies(directory.resolve("copies"), _ -> machine);
        return new SnapshotBackup(
                setup, () -> "id", groups, mock(RoutedDataGroups.class), () -> null, null, request -> switch (request) {
                    case PeerRequest.ReadSnapshot read -> copies.read(read);
                    case PeerRequest.DropSnapshot drop -> copies.drop(drop.copy());
                    default -> copies.copy(group);
                });
    }
}
