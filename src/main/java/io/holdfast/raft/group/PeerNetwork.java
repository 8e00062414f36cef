package io.holdfast.raft.group;

import io.holdfast.core.FeatureBound;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerMessages;
import io.holdfast.raft.peer.PeerMessenger;
import io.holdfast.raft.peer.UpgradeAgreement;
import io.holdfast.wire.Codec;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The stage of a node's assembly that creates its connections to other nodes.
 *
 * @param featureLevel the level that the codec may write, which {@link UpgradeAgreement} raises
 */
public record PeerNetwork(
        AtomicInteger featureLevel,
        Codec codec,
        PeerMessages messages,
        PeerClients clients,
        LeaderCalls leaderCalls,
        PeerMessenger messenger) {

    public static PeerNetwork of(NodeSetup setup, LocalNode local, ExecutorService threads) {
        var featureLevel = new AtomicInteger(FeatureBound.FIRST);
        var codec = new Codec(setup.primitives(), featureLevel::get);
        var messages = new PeerMessages(codec);
        var clients = new PeerClients(
                messages, setup.tls(), () -> local.identity().clusterMark(), setup.members()::addressOf);
        return new PeerNetwork(
                featureLevel,
                codec,
                messages,
                clients,
                new LeaderCalls(clients),
                new PeerMessenger(setup.members(), clients, threads));
    }
}
