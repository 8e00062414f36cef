package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Authority;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the socket transport with a two-member group, in which every election and commit needs both members. */
@Slow
@Concurrent
class SocketTransportTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTransportSupportsSnapshotsAppendsAndLeadershipTransfer(boolean tls, @TempDir Path directory)
            throws IOException {
        var authority = tls ? Authority.of(directory.resolve("certificates"), "n1", "n2") : null;
        int firstPort = Ports.free();
        int secondPort = Ports.free();
        var n1 = BareGroup.peer("n1", firstPort);
        var n2 = BareGroup.peer("n2", secondPort);
        try (var group = new BareGroup(directory, authority)) {
            var first = group.start(n1, firstPort, List.of(n1));
            var second = group.start(n2, secondPort, List.of());
            group.append(first);
            var snapshot =
                    SnapshotManagementRequest.newCreate(ClientId.randomId(), n1.getId(), group.id(), 0, 30_000, 1);
            assertThat(first.snapshotManagement(snapshot).isSuccess()).isTrue();

            group.join(first, n1, n2);

            group.awaitApplied(second, group.append(first));
            var joined = second.getDivision(group.id());
            assertThat(joined.getStateMachine().getLatestSnapshot().getFiles())
                    .singleElement()
                    .satisfies(file -> assertThat(file.getPath()).hasSize(BareGroup.SNAPSHOT_BYTES));

            group.transfer(first, second);
            group.awaitApplied(first, group.append(second));
        }
    }
}
