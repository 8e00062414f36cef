package io.holdfast.raft.group;

import io.holdfast.raft.peer.PeerResponse;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Polls the members of a group for their terms in each {@link ReadIndex} round. The members of the previous majority
 * are polled first, and the others only after a short delay (hedged requests). Rounds may overlap.
 */
final class TermPoll {

    /** How often a round that is waiting checks whether this node still leads. */
    private static final long POLL_MILLIS = 50;

    private final Function<RaftPeer, CompletableFuture<PeerResponse>> ask;
    private final long hedgeMillis;
    private final long timeoutMillis;
    private volatile Set<String> lastMajority = Set.of();

    /** @param hedgeMillis how long to wait for the last majority before the others are asked */
    TermPoll(Function<RaftPeer, CompletableFuture<PeerResponse>> ask, long hedgeMillis, long timeoutMillis) {
        this.ask = ask;
        this.hedgeMillis = hedgeMillis;
        this.timeoutMillis = timeoutMillis;
    }

    /**
     * Returns whether a majority has agreed in time.
     *
     * @param isDeposed whether this node has stopped leading, which ends the wait
     */
    boolean run(TermQuorum quorum, Collection<RaftPeer> others, BooleanSupplier isDeposed) throws InterruptedException {
        var first = others.stream().filter(this::agreedLast).toList();
        ask(first, quorum);
        if (first.isEmpty() || !quorum.await(hedgeMillis)) {
            ask(others.stream().filter(peer -> !first.contains(peer)).toList(), quorum);
        }
        boolean agreed = await(quorum, isDeposed);
        lastMajority = agreed ? quorum.agreeing() : Set.of();
        return agreed;
    }

    private boolean await(TermQuorum quorum, BooleanSupplier isDeposed) throws InterruptedException {
        for (long left = timeoutMillis; left > 0; left -= POLL_MILLIS) {
            if (quorum.await(Math.min(left, POLL_MILLIS)) || quorum.isDecided() || isDeposed.getAsBoolean()) {
                break;
            }
        }
        return quorum.areEnough();
    }

    private boolean agreedLast(RaftPeer peer) {
        return lastMajority.contains(peer.getId().toString());
    }

    private void ask(Collection<RaftPeer> peers, TermQuorum quorum) {
        for (var peer : peers) {
            var unused = ask.apply(peer).thenAccept(quorum::count);
        }
    }
}
