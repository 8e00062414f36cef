package io.holdfast.raft.group;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.TermConfirmation;
import io.holdfast.raft.peer.LeaderLinks;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Waits until this node's replica of a group has applied everything that was acknowledged before a read. */
final class ReadFreshness {

    private static final long RETRY_NANOS = 50_000_000;

    private final LocalGroup group;
    private final ReadIndex readIndex;
    private final LeaderLinks links;
    private final long intervalNanos;

    /** @param timeout how long a read may wait */
    ReadFreshness(LocalGroup group, ReadIndex readIndex, LeaderLinks links, Duration timeout) {
        this.group = group;
        this.readIndex = readIndex;
        this.links = links;
        this.intervalNanos = timeout.toNanos();
    }

    /** Returns once the replica is up to date. Keeps waiting during an election, until the timeout. */
    void await() {
        long deadline = System.nanoTime() + intervalNanos;
        var trust = group.state().trust();
        while (true) {
            trust.requireNotRevoked();
            links.require(group.name());
            try {
                group.state().awaitApplied(readIndex.confirm(), deadline);
                trust.requireToAnswer();
                return;
            } catch (NoLeaderException e) {
                if (deadline - System.nanoTime() < RETRY_NANOS) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** For the leader: returns once a majority has confirmed that it leads, and its replica is up to date. */
    void awaitConfirmed(@Nullable TermConfirmation asker) {
        group.state().awaitApplied(readIndex.confirmWith(asker), System.nanoTime() + intervalNanos);
    }
}
