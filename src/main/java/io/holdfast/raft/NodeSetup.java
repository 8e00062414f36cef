package io.holdfast.raft;

import io.holdfast.cluster.LeaderResponder;
import io.holdfast.core.Primitive;
import java.util.List;

/** The node's configuration, and the primitives and leader responders that run in its groups. */
record NodeSetup(
        NodeProperties node,
        ClusterProperties cluster,
        ConsensusProperties tuning,
        GroupProperties groups,
        PeerDirectory members,
        PeerTls tls,
        List<Primitive<?, ?>> primitives,
        List<LeaderResponder> responders) {}
