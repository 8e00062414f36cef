package io.holdfast.raft.ratis;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** When this node last heard from other members of a group: the leader from all of them, a follower from its leader. */
public final class PeerContacts {

    /**
     * The last contact with a peer.
     *
     * @param millis how long ago the peer last answered or sent something
     * @param matchIndex how much of the log the peer has; -1 if this node does not lead
     */
    public record Contact(String peer, long millis, long matchIndex) {}

    private PeerContacts() {}

    public static List<Contact> of(RaftServer.Division here) {
        var contacts = new ArrayList<Contact>();
        var info = here.getInfo();
        // Ratis lists followers and their indexes in separate calls. They belong together only if neither the term
        // nor the configuration has changed in between. The indexes come first: a contact is no older than its index.
        long term = info.getCurrentTerm();
        var configuration = here.getRaftConf();
        var matches = info.getFollowerMatchIndices();
        var role = info.getRoleInfoProto();
        if (role.hasLeaderInfo()) {
            var followers = role.getLeaderInfo().getFollowerInfoList();
            boolean belongTogether = term == info.getCurrentTerm()
                    && configuration.getLogEntryIndex() == here.getRaftConf().getLogEntryIndex();
            for (int i = 0; i < followers.size(); i++) {
                boolean isKnown = belongTogether && matches != null && matches.length == followers.size();
                contacts.add(contact(followers.get(i), isKnown ? matches[i] : -1));
            }
        } else if (role.hasFollowerInfo() && role.getFollowerInfo().hasLeaderInfo()) {
            contacts.add(contact(role.getFollowerInfo().getLeaderInfo(), -1));
        }
        return contacts;
    }

    /**
     * Whether this node heard from the leader so recently that it would not stand for election yet; always true on the
     * leader.
     */
    public static boolean hearsLeader(RaftServer.@Nullable Division here) {
        return here == null
                || here.getInfo().isLeader()
                || of(here).stream()
                        .allMatch(
                                contact -> contact.millis() <= here.properties().minRpcTimeoutMs());
    }

    /** For the leader: the contacts with all members of the group, including those that it sends nothing to. */
    public static List<Contact> ofMembers(RaftServer.Division here) {
        var contacts = of(here);
        for (var peer : here.getRaftConf().getCurrentPeers()) {
            var name = peer.getId().toString();
            if (!peer.getId().equals(here.getId())
                    && contacts.stream().noneMatch(contact -> contact.peer().equals(name))) {
                contacts.add(new Contact(name, Long.MAX_VALUE, -1));
            }
        }
        return contacts;
    }

    private static Contact contact(ServerRpcProto rpc, long matchIndex) {
        return new Contact(rpc.getId().getId().toStringUtf8(), rpc.getLastRpcElapsedTimeMs(), matchIndex);
    }
}
