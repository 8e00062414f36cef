package io.holdfast.raft.peer;

import io.holdfast.cluster.ClusterNode;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.raft.peer.PeerClients.UnsentException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Calls to the leaders of groups on other nodes, with a limit on the amount in flight. */
public final class LeaderCalls {

    /**
     * The unit in which the size of in-flight requests is counted, so that the limit admits many small requests or a
     * few large ones.
     */
    public static final int PIECE_BYTES = 8 * 1_024;

    public static final int PIECES_MAX = 4_096;

    /** The limit for this node's own requests, such as lease renewals. */
    private static final int OWN_PIECES_MAX = 512;

    private final PeerClients peerClients;
    private final int piecesMax;
    private final Semaphore room;
    private final @Nullable LeaderCalls own;
    private volatile boolean closed;

    public LeaderCalls(PeerClients peerClients) {
        this(peerClients, PIECES_MAX, new LeaderCalls(peerClients, OWN_PIECES_MAX, null));
    }

    private LeaderCalls(PeerClients peerClients, int piecesMax, @Nullable LeaderCalls own) {
        this.peerClients = peerClients;
        this.piecesMax = piecesMax;
        this.room = new Semaphore(piecesMax);
        this.own = own;
    }

    /** Calls for this node's own requests. They have their own limit, so that clients' requests cannot use it up. */
    public LeaderCalls own() {
        return own == null ? this : own;
    }

    /**
     * Sends the request and returns the node's response, whatever it is.
     *
     * @param bytes the approximate size of the request
     * @param deposed whether to stop waiting, because another node leads now
     * @throws NoLeaderException nothing was changed: the request has not left this node
     * @throws OverloadedException nothing was changed: too much is in flight
     * @throws OutcomeUnknownException the request was sent, and there is no response
     */
    public PeerResponse ask(
            ClusterNode clusterNode, PeerRequest request, int bytes, long deadlineNanos, BooleanSupplier deposed) {
        if (closed) {
            throw new NoLeaderException("this node was removed from the cluster");
        }
        int pieces = Math.min(1 + bytes / PIECE_BYTES, piecesMax);
        if (!room.tryAcquire(pieces)) {
            throw new OverloadedException("too many requests to other nodes are in flight");
        }
        long millis = Math.max(1, (deadlineNanos - System.nanoTime()) / 1_000_000);
        var answer = peerClients.ask(clusterNode.address(), request, millis, deposed);
        var unused = answer.whenComplete((_, _) -> room.release(pieces));
        try {
            // No separate timeout is set, because a timer would cost two extra thread wake-ups per request.
            return answer.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof UnsentException) {
                throw new NoLeaderException("node " + clusterNode.node() + " cannot be reached");
            }
            throw new OutcomeUnknownException("node " + clusterNode.node()
                    + (e.getCause() instanceof TimeoutException ? " did not respond in time" : " did not respond"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted while the request was in flight");
        }
    }

    /** Makes all subsequent calls fail. */
    public void close() {
        closed = true;
        if (own != null) {
            own.close();
        }
    }
}
