package io.holdfast.raft.membership;

import io.holdfast.disk.Identity;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalGroups;
import io.holdfast.raft.group.LocalGroups.Prepared;
import io.holdfast.raft.group.NodeRegistry;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest.Part;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Admission;
import io.holdfast.raft.peer.PeerResponse.Stage;
import io.holdfast.raft.ratis.RatisServer;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.protocol.RaftPeer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins one data group when this node is assigned a replica, and leaves it when the assignment ends. The group's
 * leader decides both; this node's copy of the node registry only tells it when to ask.
 *
 * <p>A founder opens the group with the other founders. Any other node opens it without members, once the leader has
 * confirmed that this peer is not in the group, and catches up before it is added. When the assignment ends, the node
 * closes the group and deletes its data. A diverged replica is rebuilt by leaving the group and joining it again.
 */
public final class DataGroupMembership {

    private static final long RETRY_MILLIS = 250;
    private static final long POLL_MILLIS = 500;

    /** A member that has no contact with a leader for this long may have been removed while it was down. */
    private static final long LEADERLESS_MILLIS = 3_000;

    /**
     * A group that closed unexpectedly is considered broken if no leader has confirmed this node's removal after this
     * time and this many requests.
     */
    private static final long CLOSED_MILLIS_MAX = 30_000;

    private static final int CLOSED_REQUESTS_MIN = 3;

    private static final Logger LOG = LoggerFactory.getLogger(DataGroupMembership.class);

    private final String name;
    private final Identity identity;
    private final Dependencies context;
    private long leaderMillis = now();
    private long openMillis = now();
    private int unanswered;
    private volatile boolean broken;
    /** The leader's confirmation of this node's removal; null unless this node is leaving the group. */
    private @Nullable Admission unfinished;

    private String loggedReason = "";

    /**
     * The parts of the node that this class uses.
     *
     * @param leaving whether this node is shutting down, or was removed
     * @param mayHoldData whether this node is a voter or a registered data node; data groups admit no others
     * @param isCoordinated whether this node is up to date with the coordination group
     * @param mayRebuild whether the replica has diverged and may be discarded now
     */
    public record Dependencies(
            LocalGroups groups,
            PeerDirectory members,
            NodeRegistry nodeRegistry,
            AdmissionRequests admissions,
            BooleanSupplier leaving,
            BooleanSupplier mayHoldData,
            BooleanSupplier isCoordinated,
            Predicate<LocalGroup> mayRebuild) {}

    DataGroupMembership(String name, Identity identity, Dependencies context) {
        this.name = name;
        this.identity = identity;
        this.context = context;
    }

    private static long now() {
        return System.nanoTime() / 1_000_000;
    }

    private boolean isFounder() {
        return identity.peer().equals(identity.node());
    }

    boolean isOf(String group) {
        return name.equals(group);
    }

    /**
     * Whether the local replica closed unexpectedly while this node is still a member. The node cannot continue in
     * that case.
     */
    boolean isBroken() {
        return broken;
    }

    /** Runs until this node leaves. Failures are retried. */
    void live(RatisServer ratisServer, Prepared prepared) {
        boolean isFounding = prepared.isNew() && isFounder();
        while (!context.leaving().getAsBoolean()) {
            try {
                if (isFounding) {
                    found(ratisServer, prepared.group());
                    isFounding = false;
                }
                pause(tick(ratisServer));
            } catch (RuntimeException e) {
                logReason(String.valueOf(e.getMessage()));
                pause(RETRY_MILLIS);
            }
        }
    }

    private void found(RatisServer ratisServer, LocalGroup group) {
        List<RaftPeer> founders = identity.founders().keySet().stream()
                .map(context.members()::founder)
                .toList();
        context.groups().create(ratisServer, group, founders);
    }

    private LocalGroup group() {
        var group = context.groups().named(name);
        if (group == null) {
            throw new IllegalStateException("there is no group " + name);
        }
        return group;
    }

    /** Runs the next step, and returns how many milliseconds to wait until the next call. */
    private long tick(RatisServer ratisServer) {
        var group = group();
        var confirmed = unfinished;
        if (confirmed != null) {
            leave(ratisServer, group, confirmed);
            return RETRY_MILLIS;
        }
        var here = group.division();
        if (here == null) {
            return enter(ratisServer, group);
        }
        if (!here.getInfo().isAlive()) {
            return checkClosed(ratisServer, group);
        }
        openMillis = now();
        unanswered = 0;
        if (context.mayRebuild().test(group)) {
            return withdraw(ratisServer, group);
        }
        if (here.getInfo().getLeaderId() != null) {
            leaderMillis = now();
        }
        return isSettled(group)
                ? POLL_MILLIS
                : ask(ratisServer, group, here.getInfo().getCurrentTerm());
    }

    /** Whether there is nothing to ask the leader: membership and assignment agree, as far as this node knows. */
    private boolean isSettled(LocalGroup group) {
        var assignedNodes = context.nodeRegistry().assignedNodes(name);
        if (!group.isMember()) {
            return false;
        }
        return assignedNodes == null
                || (assignedNodes.contains(identity.node()) && now() - leaderMillis < LEADERLESS_MILLIS)
                || context.nodeRegistry().isLeaving(identity.node());
    }

    private long enter(RatisServer ratisServer, LocalGroup group) {
        if (!context.mayHoldData().getAsBoolean() || !context.nodeRegistry().isAssigned(name, identity.node())) {
            return POLL_MILLIS;
        }
        var answer = admission(Part.NOTHING, 0);
        if (answer != null && answer.stage() == Stage.ADDED && context.groups().isFormerMember(name)) {
            // The node stopped after it was added again, but before it had caught up.
            answer = admission(Part.DISCARDED, 0);
        }
        boolean isConfirmed =
                answer != null && (answer.term() > 0 || !context.groups().isFormerMember(name));
        boolean mayOpen = answer != null && (answer.stage() == Stage.REMOVED || answer.stage() == Stage.ADDED);
        if (answer != null && isConfirmed && mayOpen) {
            context.groups().open(ratisServer, group, answer);
            leaderMillis = now();
        }
        return RETRY_MILLIS;
    }

    /** The replica keeps its data and its vote until the other members have committed its removal. */
    private long withdraw(RatisServer ratisServer, LocalGroup group) {
        var answer = admission(Part.DISCARDED, 0);
        if (answer != null && answer.term() > 0) {
            leave(ratisServer, group, answer);
        }
        return RETRY_MILLIS;
    }

    private long ask(RatisServer ratisServer, LocalGroup group, long term) {
        boolean wasMember = group.isMember();
        var answer = admission(Part.OPEN, term);
        if (answer != null && answer.stage() == Stage.ADDED) {
            if (!wasMember) {
                tellJoined();
            }
            return POLL_MILLIS;
        }
        if (answer != null && answer.stage() == Stage.ELSEWHERE && answer.term() > 0) {
            leave(ratisServer, group, answer);
        }
        return RETRY_MILLIS;
    }

    /**
     * Called when the group has closed by itself. Ratis closes it when the leader tells a candidate that it is not a
     * member, and when something is broken. This node's copy of the node registry does not tell which: the node may
     * have been away when the group was moved.
     */
    private long checkClosed(RatisServer ratisServer, LocalGroup group) {
        if (!context.isCoordinated().getAsBoolean()) {
            openMillis = now();
        }
        var answer = admission(Part.CLOSED, 0);
        unanswered++;
        boolean isOut = answer != null && answer.stage() != Stage.ADDED;
        if (answer != null && isOut && answer.term() > 0) {
            leave(ratisServer, group, answer);
        } else if ((answer != null && !isOut)
                || (unanswered >= CLOSED_REQUESTS_MIN && now() - openMillis > CLOSED_MILLIS_MAX)) {
            broken = true;
        }
        return RETRY_MILLIS;
    }

    /** @param confirmed the leader's answer, confirmed by a majority */
    private void leave(RatisServer ratisServer, LocalGroup group, Admission confirmed) {
        unfinished = confirmed;
        LOG.info(
                "membership group={} left peer={} term={} index={}: deleting the local replica",
                name,
                identity.peer(),
                confirmed.term(),
                confirmed.index());
        if (group.division() != null) {
            ratisServer.close(group.id());
        }
        if (context.leaving().getAsBoolean() || Thread.currentThread().isInterrupted()) {
            // The wait for the group to close may have been interrupted. The next start retries.
            return;
        }
        context.groups().deleteReplica(group, confirmed.term(), confirmed.index());
        unfinished = null;
        loggedReason = "";
    }

    /** The leader's answer; null if no leader was found, or it declines. */
    private @Nullable Admission admission(Part part, long term) {
        return switch (context.admissions().ask(name, identity, part, term)) {
            case Admission admission -> admission;
            case PeerResponse.Declined declined -> {
                logReason(declined.reason());
                yield null;
            }
            default -> null;
        };
    }

    private void tellJoined() {
        LOG.info(
                "joined node={} peer={} cluster={} group={}",
                identity.node(),
                identity.peer(),
                identity.clusterId(),
                name);
        loggedReason = "";
    }

    private void logReason(String reason) {
        if (!reason.equals(loggedReason)) {
            loggedReason = reason;
            LOG.info("waiting to join group={}: {}", name, reason);
        }
    }

    private static void pause(long millis) {
        try {
            // All groups of an idle node wake up together.
            Thread.sleep(millis == POLL_MILLIS ? millis - Math.floorMod(now(), millis) : millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
