package io.holdfast.raft.group;

import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.RoundTrips;
import io.holdfast.raft.ratis.PeerContacts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Derives the pacing of a group from the round trips to its members. */
final class GroupLinks {

    /** On a long link, this many entries or read rounds start in each round trip. */
    private static final int STARTS_PER_ROUND_TRIP = 8;

    /** A member that has been silent for this long is not expected to be part of the next majority. */
    private static final long SILENT_MILLIS = 2_000;

    private GroupLinks() {}

    /** The addresses of the other members. */
    static List<String> others(RaftServer.@Nullable Division here, PeerClients peerClients) {
        return here == null
                ? List.of()
                : here.getRaftConf().getCurrentPeers().stream()
                        .filter(peer -> !peer.getId().equals(here.getId()))
                        .map(peerClients::addressOf)
                        .toList();
    }

    /**
     * The time between the starts of overlapping entries or read rounds; zero if they should not overlap, because
     * this node reaches its leader and a majority without a long link.
     */
    static Duration pipelineInterval(
            RaftServer.@Nullable Division here, RoundTrips roundTrips, PeerDirectory peerDirectory) {
        if (here == null || !roundTrips.hasLongLinks()) {
            return Duration.ZERO;
        }
        var members = here.getRaftConf().getCurrentPeers();
        var leader = here.getInfo().getLeaderId();
        var silent = PeerContacts.of(here).stream()
                .filter(contact -> contact.millis() > SILENT_MILLIS)
                .map(PeerContacts.Contact::peer)
                .toList();
        var responding = new ArrayList<String>();
        for (var member : members) {
            var address = peerDirectory.addressOf(member);
            if (member.getId().equals(leader) && roundTrips.isLong(address)) {
                return roundTrips.to(address).dividedBy(STARTS_PER_ROUND_TRIP);
            }
            if (!member.getId().equals(here.getId())
                    && !silent.contains(member.getId().toString())) {
                responding.add(address);
            }
        }
        return roundTrips.toMajority(responding, members.size()).dividedBy(STARTS_PER_ROUND_TRIP);
    }
}
