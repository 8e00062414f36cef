package io.holdfast.raft.group;

import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.TermConfirmation;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Waits until this node's replica of a group has applied everything that was acknowledged before a read. */
final class ReadFreshness {

    private static final long ASK_AGAIN_NANOS = 50_000_000;

    private final LocalGroup group;
    private final ReadIndex readIndex;
    private final long patienceNanos;

    /** @param timeout how long a read may wait */
    ReadFreshness(LocalGroup group, ReadIndex readIndex, Duration timeout) {
        this.group = group;
        this.readIndex = readIndex;
        this.patienceNanos = timeout.toNanos();
    }

    /** Returns once the replica is up to date. Waits through an election, as long as there is time. */
    void await() {
        long deadline = System.nanoTime() + patienceNanos;
        while (true) {
            try {
                group.state().awaitApplied(readIndex.confirm(), deadline);
                return;
            } catch (NoLeaderException e) {
                if (deadline - System.nanoTime() < ASK_AGAIN_NANOS) {
                    throw e;
                }
                LockSupport.parkNanos(ASK_AGAIN_NANOS);
            }
        }
    }

    /** For the leader: returns once a majority has confirmed that it leads, and its replica is up to date. */
    void awaitConfirmed(@Nullable TermConfirmation asker) {
        long known = asker == null ? ReadIndex.UNCONFIRMED : readIndex.confirmedBy(asker);
        group.state()
                .awaitApplied(
                        known == ReadIndex.UNCONFIRMED ? readIndex.confirm() : known,
                        System.nanoTime() + patienceNanos);
    }
}
