package io.holdfast.raft.ratis;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/**
 * Avoids split votes on long links. Two candidates whose pre-votes cross would grant them to each other, and then each
 * vote for itself. The one with the lower id therefore pauses until the other's vote request has had time to arrive. To
 * Ratis, the pause is only a slow reply.
 */
final class CandidateTieBreak {

    private static final int ROUND_TRIPS = 2;

    /** When this node last granted a pre-vote to a higher id, by group. */
    private final Map<RaftGroupIdProto, Long> grantedNanos = new ConcurrentHashMap<>();

    /** Records this node's reply to another candidate. */
    void answered(RequestVoteRequestProto request, RequestVoteReplyProto reply, long nowNanos) {
        var header = request.getServerRequest();
        boolean isHigher = header.getRequestorId()
                        .toStringUtf8()
                        .compareTo(header.getReplyId().toStringUtf8())
                > 0;
        if (request.getPreVote() && reply.getServerReply().getSuccess() && isHigher) {
            grantedNanos.put(header.getRaftGroupId(), nowNanos);
        }
    }

    /** How long this node holds back the reply to its own request. */
    Duration pause(RequestVoteRequestProto own, Duration roundTrip, long nowNanos) {
        var granted = grantedNanos.get(own.getServerRequest().getRaftGroupId());
        return granted == null || !own.getPreVote()
                ? Duration.ZERO
                : Duration.ofNanos(Math.max(0, granted - nowNanos + ROUND_TRIPS * roundTrip.toNanos()));
    }
}
