package io.holdfast.raft;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.NotLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.raft.config.GroupProperties;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.LeaderCalls;
import io.holdfast.raft.peer.LeaderLinks;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Failed;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One request to the leader of its group, here or on another node. Retries until the deadline while the request cannot
 * have taken effect. After an ambiguous failure, retries only requests that can be recognised as a retry.
 */
final class LeaderRequest {

    private static final long PAUSE_NANOS = 20_000_000;

    /**
     * Shared by all requests to one group: how to find the leader and how to reach it.
     *
     * @param here this node's replica; null if it has none
     * @param hintedLeader the leader according to other nodes; null if none is named
     */
    record Dependencies(
            String group,
            Supplier<@Nullable LocalGroup> here,
            PeerDirectory members,
            Supplier<@Nullable ClusterNode> hintedLeader,
            LeaderLinks links,
            LeaderCalls leaderCalls,
            GroupProperties properties) {

        Dependencies by(LeaderCalls other) {
            return new Dependencies(group, here, members, hintedLeader, links, other, properties);
        }

        /**
         * The leader as far as this node knows; without a replica in service, according to other nodes; null if none is
         * known.
         */
        @Nullable
        ClusterNode leader() {
            var part = here.get();
            if (part != null && part.isInService()) {
                return part.leader();
            }
            // The replica of a non-member may know only a stale leader: the last one that contacted it.
            var reported = hintedLeader.get();
            return reported != null || part == null ? reported : part.leader();
        }
    }

    /**
     * The request, in the form for this node and in the form for another.
     *
     * @param isRecognised whether it may be repeated after its outcome was unknown
     * @param bytes the approximate size of the request
     * @param question builds the request to another node; its argument is true if an earlier attempt may have taken effect
     * @param answer the result in the other node's response; null if the response has none
     */
    record Task<A>(
            boolean isRecognised,
            int bytes,
            Local<A> local,
            Function<Boolean, PeerRequest> question,
            Function<PeerResponse, @Nullable A> answer) {}

    /** Executes the request on this node, which leads. */
    interface Local<A> {
        A run(LocalGroup group, boolean repeated);
    }

    private final Dependencies context;
    private final long deadlineNanos;
    private final long leaderWaitNanos;
    private long leaderSeenNanos = System.nanoTime();
    private @Nullable ClusterNode hint;
    private int asked;
    private boolean uncertain;

    /** The node that the previous attempt could not reach; null if it got a response. */
    private @Nullable ClusterNode unreachable;

    private @Nullable ClusterNode responder;

    LeaderRequest(Dependencies context, Duration time) {
        this.context = context;
        this.deadlineNanos = System.nanoTime() + time.toNanos();
        this.leaderWaitNanos = context.properties().leaderWait().toNanos();
    }

    /** Returns the result, or throws a cluster exception other than {@link NotLeaderException}. */
    <A> A run(Task<A> task) {
        while (true) {
            try {
                return attempt(task);
            } catch (OutcomeUnknownException e) {
                uncertain = true;
                if (!task.isRecognised() || !pause()) {
                    throw e;
                }
            } catch (OverloadedException | NoRoomException e) {
                if (!uncertain || !pause()) {
                    throw finalFailure(e);
                }
            } catch (NotLeaderException | NoLeaderException e) {
                if (!pause()) {
                    throw finalFailure(e);
                }
            }
        }
    }

    private ClusterException finalFailure(ClusterException last) {
        var reason = String.valueOf(last.getMessage());
        if (uncertain) {
            return new OutcomeUnknownException("not confirmed in time: " + reason);
        }
        return last instanceof OverloadedException || last instanceof NoRoomException
                ? last
                : new NoLeaderException(reason);
    }

    /**
     * Waits briefly before the next attempt; false if no time is left for one, there has been no leader for too long, or
     * the link to the leader is blocked.
     */
    private boolean pause() {
        long now = System.nanoTime();
        if (hint != null || context.leader() != null) {
            leaderSeenNanos = now;
        }
        boolean leaderless = now - leaderSeenNanos > leaderWaitNanos;
        boolean isBlocked = context.links().obstacle(context.group()) != null;
        if (now + PAUSE_NANOS - deadlineNanos > 0 || (leaderless && !uncertain) || isBlocked) {
            return false;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
        return !Thread.currentThread().isInterrupted();
    }

    private <A> A attempt(Task<A> task) {
        var here = context.here().get();
        if (here != null && here.leads()) {
            return task.local().run(here, uncertain);
        }
        context.links().require(context.group());
        var target = target(here);
        if (target == null) {
            throw new NoLeaderException(
                    "no leader of " + context.group() + " is known; an election may be in progress");
        }
        var question = task.question().apply(uncertain);
        PeerResponse answer;
        try {
            unreachable = null;
            answer = context.leaderCalls().ask(target, question, task.bytes(), deadlineNanos, changeOfLeader(target));
        } catch (NoLeaderException e) {
            unreachable = target;
            throw e;
        }
        var wanted = task.answer().apply(answer);
        if (wanted == null) {
            throw failure(answer, target);
        }
        responder = target;
        return wanted;
    }

    /** Whether an attempt had an unknown outcome, and so may still be applied. */
    boolean isUncertain() {
        return uncertain;
    }

    /** The leader that returned the result; null if it was this node. */
    @Nullable
    ClusterNode responder() {
        return responder;
    }

    /**
     * The node to ask: the presumed leader; if this node has no replica and knows of no reachable leader, each of the
     * other nodes in turn. The members learn of a new leader before this node does.
     */
    private @Nullable ClusterNode target(@Nullable LocalGroup here) {
        var hinted = hint;
        hint = null;
        if (hinted != null) {
            return hinted;
        }
        var leader = context.leader();
        if ((leader != null && !leader.equals(unreachable)) || (here != null && here.isInService())) {
            return leader == null || isSelf(leader.node()) ? null : leader;
        }
        var others = context.members().others();
        return others.isEmpty() ? null : others.get(asked++ % others.size());
    }

    private boolean isSelf(String node) {
        return context.members().self().node().equals(node);
    }

    /** Whether this node has learned, after this call, that another node leads. */
    private BooleanSupplier changeOfLeader(ClusterNode target) {
        var before = context.leader();
        return () -> {
            var now = context.leader();
            return now != null
                    && !now.node().equals(target.node())
                    && (before == null || !now.node().equals(before.node()));
        };
    }

    private ClusterException failure(PeerResponse answer, ClusterNode target) {
        return switch (answer) {
            case Failed failed -> {
                if (!isSelf(failed.leader()) && !failed.leader().equals(target.node())) {
                    hint = context.members().node(failed.leader());
                }
                yield switch (failed.condition()) {
                    case NOT_LEADER, NO_LEADER -> new NoLeaderException(failed.reason());
                    case OVERLOADED -> new OverloadedException(failed.reason());
                    case OUTCOME_UNKNOWN -> new OutcomeUnknownException(failed.reason());
                    case NO_MEMORY -> new NoRoomException(NoRoomException.Resource.MEMORY, failed.reason());
                    case NO_DISK -> new NoRoomException(NoRoomException.Resource.DISK, failed.reason());
                };
            }
            case PeerResponse.Declined declined -> new NoLeaderException(declined.reason());
            default -> new OutcomeUnknownException("node " + target.node() + " sent an unexpected response");
        };
    }
}
