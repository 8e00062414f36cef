package io.holdfast.raft.group;

import io.holdfast.raft.peer.PeerResponse;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Asks the members of a group for their terms, in one {@link ReadIndex} round after the other. Those that made the last
 * majority are asked first, and the others only if that takes longer than a moment (hedged requests). For one thread.
 */
final class TermPoll {

    private final Function<RaftPeer, CompletableFuture<PeerResponse>> ask;
    private final long hedgeMillis;
    private final long timeoutMillis;
    private Set<String> lastMajority = Set.of();

    /** @param hedgeMillis how long the last majority has before the others are asked */
    TermPoll(Function<RaftPeer, CompletableFuture<PeerResponse>> ask, long hedgeMillis, long timeoutMillis) {
        this.ask = ask;
        this.hedgeMillis = hedgeMillis;
        this.timeoutMillis = timeoutMillis;
    }

    /** Returns whether a majority has agreed in time. */
    boolean run(TermQuorum quorum, Collection<RaftPeer> others) throws InterruptedException {
        var first = others.stream().filter(this::agreedLast).toList();
        ask(first, quorum);
        if (first.isEmpty() || !quorum.await(hedgeMillis)) {
            ask(others.stream().filter(peer -> !agreedLast(peer)).toList(), quorum);
        }
        boolean agreed = quorum.await(timeoutMillis);
        lastMajority = agreed ? quorum.agreeing() : Set.of();
        return agreed;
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
