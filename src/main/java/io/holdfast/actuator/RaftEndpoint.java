package io.holdfast.actuator;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.holdfast.cluster.ClusterView;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.PeerState;
import io.holdfast.cluster.PeerView;
import io.holdfast.cluster.RaftGroupView;
import io.holdfast.cluster.RaftRole;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.stereotype.Component;

/** {@code /actuator/raft}: the role, the log position and the peers of this node in each of its Raft groups. */
@Endpoint(id = "raft")
@Component
class RaftEndpoint {

    record NodeState(String node, String clusterId, List<GroupState> groups) {}

    /**
     * @param leader null if none is known
     * @param lag null while this node does not hear from its leader
     * @param stateDigest a hash of the state at {@code digestIndex}; equal on all nodes
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record GroupState(
            String group,
            String peer,
            RaftRole role,
            boolean ready,
            long term,
            @JsonInclude @Nullable String leader,
            long commitIndex,
            long appliedIndex,
            long snapshotIndex,
            @Nullable Long lag,
            long sequence,
            @Nullable String stateDigest,
            @Nullable Long digestIndex,
            List<PeerRow> peers) {

        static GroupState of(RaftGroupView group, ClusterView cluster) {
            var leader = group.leader();
            boolean digested = !group.stateDigest().isEmpty();
            return new GroupState(
                    group.group(),
                    group.peer(),
                    group.role(),
                    group.ready() && !group.isCutOff(),
                    group.term(),
                    leader == null ? null : leader.node(),
                    group.commitIndex(),
                    group.appliedIndex(),
                    group.snapshotIndex(),
                    group.isCutOff() ? null : group.lag(),
                    group.sequence(),
                    digested ? group.stateDigest() : null,
                    digested ? group.digestIndex() : null,
                    group.peers().stream()
                            .map(peer -> PeerRow.of(peer, cluster))
                            .toList());
        }
    }

    /** A member of the group. Only the leader knows its log position and its last contact. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record PeerRow(
            String node,
            String peer,
            String address,
            @Nullable Long matchIndex,
            @Nullable Long lastContactMillis,
            PeerState state) {

        static PeerRow of(PeerView peer, ClusterView cluster) {
            return new PeerRow(
                    peer.member().node(),
                    peer.member().peer(),
                    peer.member().address(),
                    known(peer.matchIndex()),
                    known(peer.lastContactMillis()),
                    cluster.statusOf(peer.member()).state());
        }

        private static @Nullable Long known(long value) {
            return value < 0 ? null : value;
        }
    }

    private final CoordinationGroup coordinationGroup;

    RaftEndpoint(CoordinationGroup coordinationGroup) {
        this.coordinationGroup = coordinationGroup;
    }

    @ReadOperation
    NodeState raft() {
        var view = coordinationGroup.view();
        return new NodeState(
                view.node(),
                view.clusterId(),
                view.groups().stream().map(group -> GroupState.of(group, view)).toList());
    }
}
