package io.holdfast.raft.membership;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.PeerState;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.runtime.ConnectionErrors;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pings every other node about once a second, whatever groups it is in, and classifies them as alive, suspect or
 * failed. Used for the status, and to choose live nodes for replicas and as replacements ({@link
 * MembershipMaintenance}). Elections do not depend on it, and a group's leader relies on the group's own traffic.
 */
public final class FailureDetector {

    static final long SUSPECT_MILLIS = 2_500;
    static final long FAILED_MILLIS = 5_000;

    /** A node that has never responded may still be starting, and is logged as failed only after this time. */
    static final long START_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.holdfast.story");
    private static final Logger HEARTBEATS = LoggerFactory.getLogger("io.holdfast.heartbeat");

    /**
     * When a node was first known and when it last answered.
     *
     * @param heard when it last answered; {@link #NEVER} if it has not
     */
    private record Contact(long since, long heard) {

        static final long NEVER = Long.MIN_VALUE;

        boolean isHeard() {
            return heard != NEVER;
        }
    }

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Map<String, Contact> marks = new ConcurrentHashMap<>();
    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private final Map<String, PeerState> loggedStates = new ConcurrentHashMap<>();
    private final Map<String, String> errors = new ConcurrentHashMap<>();
    private final LeaderHints leaderHints;
    private volatile long now;
    private volatile String leader = "";

    public FailureDetector(PeerDirectory peerDirectory, PeerClients peerClients, LeaderHints leaderHints) {
        this.peerDirectory = peerDirectory;
        this.leaderHints = leaderHints;
        this.peerClients = peerClients;
    }

    /**
     * Pings all other nodes, and logs changes of their states; called about every second with a monotonic time.
     *
     * @param ping sends the request; a running node responds with a {@link PeerResponse.Pong}
     */
    public void tick(long nowMillis, Function<ClusterNode, CompletableFuture<PeerResponse>> ping) {
        now = nowMillis;
        leaderHints.tick(nowMillis);
        var others = peerDirectory.others();
        for (var other : others) {
            marks.putIfAbsent(other.node(), new Contact(nowMillis, Contact.NEVER));
            logState(other.node(), nowMillis);
            if (!inFlight.contains(other.node())) {
                observe(other, ping.apply(other));
            }
        }
        var names = others.stream().map(ClusterNode::node).collect(Collectors.toSet());
        marks.keySet().retainAll(names);
        errors.keySet().retainAll(names);
        loggedStates.keySet().retainAll(names);
        peerClients
                .roundTrips()
                .retain(others.stream().map(ClusterNode::address).collect(Collectors.toSet()));
    }

    private void observe(ClusterNode other, CompletableFuture<PeerResponse> response) {
        inFlight.add(other.node());
        var unused = response.whenComplete((answer, failure) -> {
            errors.compute(other.node(), (_, _) -> failure == null ? null : ConnectionErrors.describe(failure));
            inFlight.remove(other.node());
            if (answer instanceof PeerResponse.Pong pong && pong.node().equals(other.node())) {
                heard(pong);
            } else if (answer != null) {
                onWrongNode(other, answer);
            }
        });
    }

    /**
     * Called when a node other than the expected one responds. Reconnects, because the host name may now resolve to a
     * different address, unless the responding node has replaced the expected one at this address in the registry.
     */
    private void onWrongNode(ClusterNode asked, PeerResponse answer) {
        var answering = answer instanceof PeerResponse.Pong pong ? peerDirectory.node(pong.node()) : null;
        if (answering == null || !answering.address().equals(asked.address())) {
            LOG.debug("node={} was not found at its address {}: {}", asked.node(), asked.address(), answer);
            peerClients.renew(asked.address());
        }
    }

    private void heard(PeerResponse.Pong pong) {
        HEARTBEATS.debug("from={} leader={}", pong.node(), pong.leader().isEmpty() ? "none" : pong.leader());
        marks.computeIfPresent(pong.node(), (_, mark) -> new Contact(mark.since(), now));
        leaderHints.heard(pong, now);
        if (!pong.leader().isEmpty()) {
            leader = pong.leader();
        }
    }

    private void logState(String node, long nowMillis) {
        var state = state(node, nowMillis);
        var mark = marks.get(node);
        if (state == PeerState.SUSPECT
                || mark == null
                || (!mark.isHeard() && nowMillis - mark.since() < START_MILLIS)) {
            return;
        }
        var before = loggedStates.put(node, state);
        if (state == PeerState.FAILED && before != PeerState.FAILED) {
            LOG.warn("node={} state=FAILED lastContactMillis={}", node, lastContactMillis(node));
        } else if (state == PeerState.ALIVE && before == PeerState.FAILED) {
            LOG.info("node={} state=ALIVE was=FAILED", node);
        } else if (before == null) {
            LOG.info("node={} state=ALIVE", node);
        }
    }

    /** Whether the peer is the current one of its node, and the node is alive. */
    public boolean isAlive(String peer) {
        var other = peerDirectory.node(PeerDirectory.nodeOf(peer));
        return other != null
                && other.peer().equals(peer)
                && !other.node().equals(peerDirectory.self().node())
                && state(other.node()) == PeerState.ALIVE;
    }

    boolean areAllAlive() {
        return peerDirectory.others().stream().map(ClusterNode::peer).allMatch(this::isAlive);
    }

    public PeerState state(String node) {
        return state(node, now);
    }

    private PeerState state(String node, long nowMillis) {
        var mark = marks.get(node);
        if (mark == null) {
            return PeerState.UNKNOWN;
        }
        long silent = nowMillis - (mark.isHeard() ? mark.heard() : mark.since());
        if (silent >= FAILED_MILLIS) {
            return PeerState.FAILED;
        }
        if (!mark.isHeard()) {
            return PeerState.UNKNOWN;
        }
        return silent < SUSPECT_MILLIS ? PeerState.ALIVE : PeerState.SUSPECT;
    }

    /** Why the latest ping of the node has failed; null if it has not. */
    @Nullable
    String lastError(String node) {
        return errors.get(node);
    }

    /** Milliseconds since the node last answered; -1 if it never has. */
    long lastContactMillis(String node) {
        var mark = marks.get(node);
        return mark == null || !mark.isHeard() ? -1 : now - mark.heard();
    }

    /** The leader of the coordination group according to the last answer that named one; null if none did. */
    @Nullable
    ClusterNode leader() {
        return peerDirectory.node(leader);
    }
}
