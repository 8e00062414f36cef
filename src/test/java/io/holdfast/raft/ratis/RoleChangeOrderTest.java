package io.holdfast.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The order of Ratis' steps in a change of leader, on which Holdfast relies. */
@Slow
@Concurrent
class RoleChangeOrderTest {

    private record InTerm(String server, long term) {}

    /** Returns the term of the first leader, after a second one has committed an entry. */
    private static long changeLeader(BareGroup group) throws IOException {
        var n1 = BareGroup.peer("n1", Ports.free());
        int port = Ports.free();
        var n2 = BareGroup.peer("n2", port);
        var first = group.start(n1, List.of(n1));
        var second = group.start(n2, port, List.of());
        group.append(first);
        group.join(first, n1, n2);
        group.awaitApplied(second, group.append(first));
        long term = group.replicaOf(first).getInfo().getCurrentTerm();

        group.transfer(first, second);
        group.awaitApplied(first, group.append(second));
        return term;
    }

    @Test
    void nothingIsSentOrAcknowledgedInATermBeforeItsLeaderIsAnnounced(@TempDir Path directory) throws IOException {
        Set<InTerm> announced = ConcurrentHashMap.newKeySet();
        Set<InTerm> active = ConcurrentHashMap.newKeySet();
        Set<InTerm> early = ConcurrentHashMap.newKeySet();
        var wiretap = new Wiretap(
                request -> {
                    if (request instanceof AppendEntriesRequestProto append) {
                        active.add(inTerm(append.getServerRequest().getRequestorId(), append.getLeaderTerm()));
                    }
                },
                (request, reply) -> {
                    if (reply instanceof AppendEntriesReplyProto appended
                            && appended.getServerReply().getSuccess()) {
                        long term = ((AppendEntriesRequestProto) request).getLeaderTerm();
                        active.add(inTerm(appended.getServerReply().getReplyId(), term));
                    }
                });
        var slowCallback = new BareGroup.Observer() {
            @Override
            public void leaderChanged(RaftServer.Division replica) {
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
                var now =
                        inTerm(replica.getId().toByteString(), replica.getInfo().getCurrentTerm());
                (active.contains(now) ? early : announced).add(now);
            }
        };
        try (var group = new BareGroup(directory, null).observed(slowCallback).intercepted(_ -> List.of(wiretap))) {
            changeLeader(group);

            Eventually.until(() -> active.size() >= 4);
            assertThat(early).isEmpty();
            assertThat(announced).containsAll(active);
        }
    }

    @Test
    void aLeaderGivesUpItsRoleBeforeItRaisesItsTerm(@TempDir Path directory) throws IOException {
        record State(boolean leads, long term) {}
        Queue<State> between = new ConcurrentLinkedQueue<>();
        var observer = new BareGroup.Observer() {
            @Override
            public void steppedDown(RaftServer.Division replica) {
                between.add(new State(
                        replica.getInfo().isLeaderReady(), replica.getInfo().getCurrentTerm()));
            }
        };
        try (var group = new BareGroup(directory, null).observed(observer)) {
            long term = changeLeader(group);

            assertThat(between.peek()).isEqualTo(new State(false, term));
        }
    }

    private static InTerm inTerm(ByteString server, long term) {
        return new InTerm(server.toStringUtf8(), term);
    }
}
