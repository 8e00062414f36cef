package io.holdfast.raft.group;

import io.holdfast.raft.peer.PeerClients.Reach;
import io.holdfast.raft.ratis.RatisServer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/**
 * Resets Ratis' connection to a node that comes back, so that a candidate can ask it for its vote at once. Ratis'
 * channel to an unreachable node waits longer after each failure, up to two minutes, and only a leader cuts that short.
 * A candidate that needs this vote would wait as long, and the cluster with it.
 */
public final class PeerReconnector {

    private final Function<String, Reach> reach;
    private final Set<String> lost = new HashSet<>();

    /** @param reach says whether an address can be reached, and keeps trying to connect */
    public PeerReconnector(Function<String, Reach> reach) {
        this.reach = reach;
    }

    /** Reconnects to the nodes that came back; called several times a second. */
    public void tick(RatisServer ratisServer, List<LocalGroup> groups) {
        var others = new LinkedHashMap<RaftPeerId, RaftPeer>();
        boolean leads = false;
        for (var group : groups) {
            var here = group.division();
            if (here != null) {
                here.getRaftConf().getAllPeers().forEach(peer -> others.put(peer.getId(), peer));
                others.remove(here.getId());
                leads |= here.getInfo().isLeader();
            }
        }
        var back = back(others.values());
        if (leads) {
            // A leader retries all the time, and must not lose the channel on which it replicates; all groups share
            // one.
            return;
        }
        for (var peer : back) {
            // This closes the old channel, which takes a while.
            Thread.ofVirtual().name("reconnect " + peer.getId()).start(() -> ratisServer.reconnect(peer.getId()));
        }
    }

    /** The peers that were unreachable before and are connected now. */
    List<RaftPeer> back(Collection<RaftPeer> peers) {
        var back = new ArrayList<RaftPeer>();
        for (var peer : peers) {
            switch (reach.apply(peer.getAddress())) {
                case LOST -> lost.add(peer.getAddress());
                case CONNECTED -> {
                    if (lost.remove(peer.getAddress())) {
                        back.add(peer);
                    }
                }
                case OPEN -> {}
            }
        }
        return back;
    }
}
