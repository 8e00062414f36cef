package io.holdfast.raft.plan;

import io.holdfast.cluster.TrustLevel;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.ReplicationWatchdog;
import io.holdfast.raft.peer.PeerDirectory;
import java.util.List;

/**
 * An immutable view of a group, as its leader sees it.
 *
 * @param number the number of the data group, or {@link #COORDINATION}
 * @param leader the leader's node
 * @param members the voting members, including the leader
 * @param newcomers the peers that are catching up before they are added
 */
public record LedGroup(int number, String leader, long commitIndex, List<Peer> members, List<Peer> newcomers) {

    public static final int COORDINATION = -1;

    /** A peer that lags by no more than this many entries is up to date. */
    private static final long LAG_MAX = 100;

    /**
     * One replica of the group.
     *
     * @param silentMillis the time since its last response; {@link #UNCONTACTED} if the leader sends it nothing
     * @param matchIndex the last entry that it has acknowledged to this leader; -1 if there is none
     */
    public record Peer(String id, long silentMillis, long matchIndex, TrustLevel trust) {

        public static final long UNCONTACTED = Long.MAX_VALUE;

        public String node() {
            return PeerDirectory.nodeOf(id);
        }

        /**
         * A new leader reports a short silence even for a dead follower. Requiring an acknowledgement prevents a removal
         * that leaves the majority to that follower.
         */
        boolean isInContact() {
            return matchIndex >= 0 && silentMillis < ReplicationWatchdog.CONTACT_MILLIS_MAX;
        }
    }

    public String name() {
        return isCoordination() ? LocalGroups.COORDINATION : LocalGroups.dataGroup(number);
    }

    /** The nodes of the voting members. */
    List<String> nodes() {
        return members.stream().map(Peer::node).toList();
    }

    boolean isCoordination() {
        return number == COORDINATION;
    }

    boolean isLeader(Peer peer) {
        return peer.node().equals(leader);
    }

    boolean lags(Peer peer) {
        return commitIndex - peer.matchIndex() > LAG_MAX;
    }

    /** Whether more than half of the other members are in contact. */
    boolean hasMajorityWithout(Peer removed) {
        long inContact = members.stream()
                .filter(peer -> !peer.equals(removed) && peer.isInContact())
                .count();
        return inContact > (members.size() - 1) / 2;
    }
}
