package io.holdfast.raft.peer;

import java.util.List;

/**
 * What a node states about itself to the other nodes, about once a second.
 *
 * @param cluster the configured name of its cluster
 * @param restoredFrom the id of the cluster whose backup this node has restored; empty if there is none
 * @param address its configured peer address
 * @param leaderless the groups in which no leader has reached it for several seconds, whether it is a member or not
 * @param knownAddresses the addresses that other nodes have announced to it; empty while all of them have leaders
 */
public record GreetingMessage(
        String cluster,
        String clusterId,
        String restoredFrom,
        String peer,
        String address,
        List<String> leaderless,
        List<String> knownAddresses) {

    public String node() {
        return PeerDirectory.nodeOf(peer);
    }
}
