package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import io.holdfast.testing.ThreadLimit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
class RoleThreadsTest {

    /** The first append that is not marked as initializing makes a new peer a follower. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void appendAtTheLimitDamagesOnlyAReplicaThatChangesItsRole(boolean changesRole, @TempDir Path directory)
            throws IOException {
        try (var group = new BareGroup(directory, null)) {
            int port = Ports.free();
            var server = group.start(BareGroup.peer("n2", port), port, List.of());
            var threads = new RoleThreads();
            StreamObserver<AppendEntriesReplyProto> replies = mock();
            var requests = new ConsensusMethods(server, new CandidateTieBreak(), new ElectionGate(), threads)
                    .appendEntries(replies);
            var append = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(group.header("n1", "n2"))
                    .setLeaderTerm(1)
                    .setLeaderCommit(-1)
                    .setInitializing(!changesRole)
                    .build();

            try (var _ = new ThreadLimit()) {
                requests.onNext(append);
            }

            verify(replies).onError(any());
            assertThat(threads.hasFailed()).isEqualTo(changesRole);
        }
    }
}
