package io.holdfast.raft.membership;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.LedGroup;
import io.holdfast.raft.plan.LedGroup.Peer;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Copies the state of a leader from Ratis. */
final class LedGroups {

    private LedGroups() {}

    /** Returns null unless this node is the group's Raft leader. The replica may be out of service. */
    static @Nullable LedGroup of(LocalGroup group) {
        var here = group.division();
        var position = LeaderPosition.of(here);
        if (here == null || position == null) {
            return null;
        }
        var self = here.getId().toString();
        var contacts = PeerContacts.ofMembers(here);
        var voting = NodeRegistry.peers(here);
        var after = LeaderPosition.of(here);
        // A follower's contacts, or those of another configuration, would misrepresent the majority.
        if (after == null
                || after.term() != position.term()
                || after.configuration().getLogEntryIndex()
                        != position.configuration().getLogEntryIndex()) {
            return null;
        }
        var peers = Stream.concat(
                        Stream.of(new PeerContacts.Contact(self, 0, position.commitIndex())), contacts.stream())
                .map(contact -> new Peer(
                        contact.peer(),
                        contact.millis(),
                        contact.matchIndex(),
                        group.trustOf(PeerDirectory.nodeOf(contact.peer()))))
                .toList();
        return new LedGroup(
                LocalGroups.numberOf(group.name()),
                PeerDirectory.nodeOf(self),
                position.commitIndex(),
                peers.stream().filter(peer -> voting.contains(peer.id())).toList(),
                peers.stream().filter(peer -> !voting.contains(peer.id())).toList());
    }
}
