package io.holdfast.raft.group;

import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.ratis.RatisServer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Changes the members of one group at its leader, one change at a time. */
public interface Reconfiguration {

    /** See {@link LocalGroup#admitPeer}. */
    PeerResponse admit(RatisServer ratisServer, LocalGroup group, PeerRequest.Admit asked);

    /** See {@link LocalGroup#removePeers}. */
    void removePeers(RatisServer ratisServer, LocalGroup group, Predicate<String> peers, BooleanSupplier isStillDue);
}
