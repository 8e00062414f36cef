package io.holdfast.raft.group;

import io.holdfast.raft.peer.PeerResponse;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Counts, for one ReadIndex round, which members are still in the leader's term. */
final class TermQuorum {

    private final long term;
    private final List<List<String>> configurations;
    private final Set<String> agreeing = new HashSet<>();
    private final CompletableFuture<Boolean> verdict = new CompletableFuture<>();

    /** @param configurations the members and, during a change, also the previous ones; each list needs a majority */
    TermQuorum(long term, List<List<String>> configurations, String self) {
        this.term = term;
        this.configurations = configurations;
        agree(self);
    }

    /**
     * Counts an answer. Answers of peers outside the configurations, such as the new peer of a wiped node, do not
     * count.
     */
    void count(PeerResponse answer) {
        if (answer instanceof PeerResponse.Term other) {
            if (other.term() > term) {
                verdict.complete(false);
            } else if (other.term() == term) {
                agree(other.peer());
            }
        }
    }

    private synchronized void agree(String peer) {
        if (verdict.isDone()) {
            return;
        }
        agreeing.add(peer);
        if (configurations.stream().allMatch(this::hasMajority)) {
            verdict.complete(true);
        }
    }

    private boolean hasMajority(List<String> members) {
        long agreed = members.stream().filter(agreeing::contains).count();
        return members.isEmpty() || agreed > members.size() / 2;
    }

    /** Whether a majority has agreed so far. */
    boolean areEnough() {
        return verdict.getNow(false);
    }

    /** Whether a majority has agreed, or a member is in a later term. */
    boolean isDecided() {
        return verdict.isDone();
    }

    /** The members that have agreed, up to the one that completed the majority. */
    synchronized Set<String> agreeing() {
        return Set.copyOf(agreeing);
    }

    boolean await(long timeoutMillis) throws InterruptedException {
        try {
            return verdict.get(timeoutMillis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            return false;
        }
    }
}
