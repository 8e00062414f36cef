package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class ElectionGateTest {

    private static final TimeDuration NEVER = TimeDuration.ONE_MINUTE.multiply(10);
    private static final long TIMEOUT_MILLIS = BareGroup.TIMEOUT.toMillis();

    private final CompletableFuture<Void> voteRequested = new CompletableFuture<>();
    private final CompletableFuture<Void> voteMayFail = new CompletableFuture<>();

    @Test
    void appendWaitsUntilTheElectionThreadHasEnded(@TempDir Path directory) throws IOException {
        try (var group = withoutElectionTimeout(directory).connectingWith(this::delayedSocket)) {
            var self = BareGroup.peer("n2", Ports.free());
            var server = group.start(self, List.of(BareGroup.peer("n1", Ports.free()), self));
            var replica = group.replicaOf(server);
            StreamObserver<AppendEntriesReplyProto> replies = mock();
            var requests = new ConsensusMethods(server, new CandidateTieBreak(), new ElectionGate(), new RoleThreads())
                    .appendEntries(replies);
            var entry = LogEntryProto.newBuilder().setTerm(1).setMetadataEntry(MetadataProto.newBuilder());
            requests.onNext(append(group, 1).addEntries(entry).build());
            verify(replies, timeout(TIMEOUT_MILLIS)).onNext(any());
            group.forceElection(server);
            assertThat(voteRequested).succeedsWithin(BareGroup.TIMEOUT);
            var election = ElectionGate.electionThreads(replica).getFirst();

            var leader = Thread.ofPlatform()
                    .start(() -> requests.onNext(append(group, 5).build()));
            try {
                Eventually.within(BareGroup.TIMEOUT, () -> replica.getInfo().getCurrentTerm() > 2 || isJoining(leader));

                assertThat(election.isAlive()).isTrue();
                assertThat(replica.getInfo().getCurrentTerm())
                        .as("the candidate's own term")
                        .isEqualTo(2);
            } finally {
                voteMayFail.complete(null);
            }
            verify(replies, timeout(TIMEOUT_MILLIS).times(2)).onNext(any());
            assertThat(election.isAlive()).isFalse();
            assertThat(replica.getInfo().getCurrentTerm()).isEqualTo(5);
        }
    }

    private static BareGroup withoutElectionTimeout(Path directory) {
        return new BareGroup(directory, null).tuned(settings -> {
            RaftServerConfigKeys.Rpc.setTimeoutMin(settings, NEVER);
            RaftServerConfigKeys.Rpc.setTimeoutMax(settings, NEVER.multiply(2));
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, NEVER);
            RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, NEVER.multiply(2));
        });
    }

    /** Holds the vote request, and with it the election thread. Its peer then refuses the connection. */
    private Socket delayedSocket() {
        voteRequested.complete(null);
        voteMayFail.join();
        return new Socket();
    }

    private static AppendEntriesRequestProto.Builder append(BareGroup group, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(group.header("n1", "n2"))
                .setLeaderTerm(term)
                .setLeaderCommit(-1);
    }

    private static boolean isJoining(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .anyMatch(frame -> frame.getClassName().equals(Thread.class.getName())
                        && frame.getMethodName().equals("join"));
    }
}
