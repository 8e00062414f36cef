package io.holdfast.raft.ratis;

import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ratis' election thread ends if it cannot store its vote, and leaves a candidate that has no election timeout. */
public final class FailedElection {

    private static final Logger LOG = LoggerFactory.getLogger(FailedElection.class);

    private FailedElection() {}

    /** Makes such a candidate a follower again, by requesting its vote for itself. May wait for the disk. */
    public static void end(RaftServer.Division replica) {
        // A replica becomes a candidate and starts the thread under this lock.
        synchronized (replica) {
            var info = replica.getInfo();
            if (!info.isCandidate() || !ElectionGate.electionThreads(replica).isEmpty()) {
                return;
            }
            var self = replica.getId().toByteString();
            var group = replica.getMemberId().getGroupId().toByteString();
            var request = RequestVoteRequestProto.newBuilder()
                    .setServerRequest(RaftRpcRequestProto.newBuilder()
                            .setRequestorId(self)
                            .setReplyId(self)
                            .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(group)))
                    .setCandidateTerm(info.getCurrentTerm());
            try {
                replica.getRaftServer().requestVote(request.build());
            } catch (IOException e) {
                LOG.debug("{} could not end its failed election", replica.getMemberId(), e);
            }
        }
    }
}
