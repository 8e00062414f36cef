package io.holdfast.raft.membership;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerRequest.AskLogEnd;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.LogEnd;
import io.holdfast.raft.ratis.RatisServer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Makes a restarted node vote only for candidates whose log is as recent as that of every other node. A committed entry
 * that an older disk has lost is still in another node's log, even if that node has restarted and no longer knows who
 * acknowledged it. The rule needs no end: it coincides with Raft's own once the local log has caught up.
 */
public final class PeerLogs {

    private static final long TIMEOUT_MILLIS = 2_000;
    private static final LogEnd NONE = new LogEnd(0, -1);

    private final PeerClients peerClients;
    private final List<LocalGroup> groups;

    /** The last entry of each node's log, by group and address. Guarded by this object. */
    private final Map<LocalGroup, Map<String, TermIndex>> ends = new HashMap<>();

    /** @param groups the replicas to which the rule applies */
    PeerLogs(PeerClients peerClients, List<LocalGroup> groups) {
        this.peerClients = peerClients;
        this.groups = groups;
    }

    /** This node's response. A replica that cannot be elected reports no log, or no candidate would qualify. */
    public static PeerResponse answer(@Nullable LocalGroup group) {
        if (group == null || !group.state().trust().levelAfterWaiting().permits(Duty.LEAD)) {
            return NONE;
        }
        var last = lastEntry(group);
        if (group.isInTransition()) {
            return new PeerResponse.Declined("this node is opening or closing the group");
        }
        return last == null ? NONE : new LogEnd(last.getTerm(), last.getIndex());
    }

    private static @Nullable TermIndex lastEntry(LocalGroup group) {
        var here = group.division();
        return here == null || !group.isMember() ? null : RatisServer.lastEntry(here);
    }

    /** Completes once the node has reported all its logs. */
    CompletableFuture<Void> ask(String address) {
        return CompletableFuture.allOf(groups.stream()
                .map(group -> peerClients
                        .ask(address, new AskLogEnd(group.name()), TIMEOUT_MILLIS)
                        .thenAccept(answer -> note(group, address, PeerClients.expect(LogEnd.class, answer))))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Entries that a node gains later cannot have been lost here, so only a shorter log changes the requirement. */
    private synchronized void note(LocalGroup group, String address, LogEnd end) {
        var byAddress = ends.computeIfAbsent(group, _ -> new HashMap<>());
        byAddress.merge(
                address,
                TermIndex.valueOf(end.term(), end.index()),
                (before, now) -> now.compareTo(before) < 0 ? now : before);
        group.state().trust().requireOfCandidates(Collections.max(byAddress.values()));
    }

    /**
     * Returns the addresses of the nodes whose logs a local replica has not caught up with, and asks them again in the
     * background: they may have lost these logs since.
     */
    List<String> askThoseAhead() {
        var ahead = ahead();
        for (var address : ahead) {
            var unused = ask(address);
        }
        return ahead;
    }

    private synchronized List<String> ahead() {
        return ends.entrySet().stream()
                .flatMap(byGroup -> {
                    var own = lastEntry(byGroup.getKey());
                    return byGroup.getValue().entrySet().stream()
                            .filter(other -> own != null && own.compareTo(other.getValue()) < 0)
                            .map(Map.Entry::getKey);
                })
                .distinct()
                .sorted()
                .toList();
    }
}
