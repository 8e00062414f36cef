package io.holdfast.raft.membership;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.plan.LeaderSelection;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.ratis.PeerContacts;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leaders of the data groups evenly spread over the nodes. The leader of a group transfers leadership to the
 * preferred node once that node has been in contact and up to date for a while, and no connected member lags. The
 * coordination group's leader moves only to reach a leader region, because every client notices the change.
 */
public final class LeaderBalancer {

    static final long STEADY_MILLIS = 5_000;
    static final long COOLDOWN_MILLIS = 10_000;

    private static final long CONTACT_MILLIS_MAX = 1_000;

    /** A member that has been silent for this long counts as down, and does not delay a transfer. */
    private static final long AWAY_MILLIS = 5_000;

    /** A node that declined leadership does not count as a healthy member of its region for this long. */
    private static final long DECLINED_MILLIS = 30_000;

    private static final long LAG_MAX = 100;

    private final PeerDirectory peerDirectory;
    private final int dataGroups;
    private final LeadershipTransfer transfer;
    private final NodeRegistry nodeRegistry;
    private final Map<String, Long> steadySince = new HashMap<>();
    private final Map<String, Long> restUntil = new HashMap<>();
    private final Map<String, Long> declinedUntil = new ConcurrentHashMap<>();
    private final AtomicBoolean busy = new AtomicBoolean();

    LeaderBalancer(PeerDirectory peerDirectory, int dataGroups, LeadershipTransfer transfer, NodeRegistry nodeRegistry) {
        this.peerDirectory = peerDirectory;
        this.dataGroups = dataGroups;
        this.transfer = transfer;
        this.nodeRegistry = nodeRegistry;
    }

    /**
     * The preferred leader of the group among these nodes; null if there are none, and for the coordination group if
     * all are equally good.
     */
    public @Nullable String best(String group, List<String> nodes) {
        return new LeaderSelection(nodeRegistry.view(), dataGroups).preferred(LocalGroups.numberOf(group), nodes);
    }

    /** The nodes with a vote in the group, without those that are leaving the group or the cluster. */
    private List<String> nodes(LocalGroup group, RaftServer.Division here) {
        var assignedNodes = nodeRegistry.assignedNodes(group.name());
        return NodeRegistry.peers(here).stream()
                .map(PeerDirectory::nodeOf)
                .filter(node ->
                        !nodeRegistry.isLeaving(node) && (assignedNodes == null || assignedNodes.contains(node)))
                .toList();
    }

    /** Starts a leadership transfer if one is due; called for each group about every second with a monotonic time. */
    public void tick(LocalGroup group, long nowMillis) {
        var candidate = candidate(group, nowMillis);
        if (candidate == null) {
            steadySince.remove(group.name());
            return;
        }
        long since = steadySince.computeIfAbsent(group.name(), _ -> nowMillis);
        boolean isRested = nowMillis >= restUntil.getOrDefault(group.name(), Long.MIN_VALUE);
        if (nowMillis - since >= STEADY_MILLIS && isRested && busy.compareAndSet(false, true)) {
            restUntil.put(group.name(), nowMillis + COOLDOWN_MILLIS);
            steadySince.remove(group.name());
            Thread.ofVirtual().name("leader-spread").start(() -> handOver(group, candidate, nowMillis));
        }
    }

    /** The peer that should lead instead of this node, if it is ready and no member lags; otherwise null. */
    private @Nullable String candidate(LocalGroup group, long nowMillis) {
        var here = group.division();
        if (here == null || !group.leads()) {
            return null;
        }
        var responsive = PeerContacts.of(here).stream()
                .filter(contact -> contact.millis() < AWAY_MILLIS)
                .map(contact -> PeerDirectory.nodeOf(contact.peer()))
                .filter(node -> group.trustOf(node).permits(Duty.COUNT))
                .filter(node -> nowMillis >= declinedUntil.getOrDefault(node, Long.MIN_VALUE))
                .toList();
        var wanted = wanted(group.name(), nodes(group, here), responsive);
        return wanted == null
                        || wanted.equals(peerDirectory.self().node())
                        || !group.trustOf(wanted).permits(Duty.COUNT)
                ? null
                : candidate(here, wanted);
    }

    /**
     * The node that should lead a group which this node leads; null if it makes no difference. Within a region, the
     * leader waits for the preferred node; to reach a better region, any responsive member there will do.
     */
    private @Nullable String wanted(String group, List<String> members, List<String> responsive) {
        var self = peerDirectory.self().node();
        var healthy = members.stream()
                .filter(node -> node.equals(self) || responsive.contains(node))
                .toList();
        if (members.contains(self)
                && !nodeRegistry.topology().inLeaderRegion(healthy).contains(self)) {
            return best(group, healthy);
        }
        return LocalGroups.numberOf(group) < 0 ? null : best(group, members);
    }

    private static @Nullable String candidate(RaftServer.Division here, String wanted) {
        long committed = here.getRaftLog().getLastCommittedIndex();
        String candidate = null;
        for (var contact : PeerContacts.of(here)) {
            boolean isAlive = contact.millis() <= CONTACT_MILLIS_MAX;
            boolean isAway = contact.millis() >= AWAY_MILLIS;
            if (!isAway && (!isAlive || committed - contact.matchIndex() > LAG_MAX)) {
                return null;
            }
            if (isAlive && PeerDirectory.nodeOf(contact.peer()).equals(wanted)) {
                candidate = contact.peer();
            }
        }
        return candidate;
    }

    private void handOver(LocalGroup group, String peer, long nowMillis) {
        if (transfer.start(group, TransferReason.BALANCE, peer::equals).join() == LeadershipTransfer.Outcome.DECLINED) {
            declinedUntil.put(PeerDirectory.nodeOf(peer), nowMillis + DECLINED_MILLIS);
        }
        busy.set(false);
    }
}
