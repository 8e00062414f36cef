package io.holdfast.raft.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Records when greetings last passed between this node and each peer, in either direction. An irreversible step waits
 * for new ones, because {@link LinkSurvey} confirms a blocked link only after several seconds.
 */
final class LinkEvidence {

    /** Two rounds of greetings, and a margin for a long link. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Map<String, Long> outgoingNanos = new HashMap<>();
    private final Map<String, Long> incomingNanos = new HashMap<>();

    /** Records that the peer has answered a greeting that this node sent at the given time. */
    synchronized void answered(String peer, long sentNanos) {
        record(outgoingNanos, peer, sentNanos);
    }

    /** Records that a greeting arrived at the given time, on a connection that the peer has opened. */
    synchronized void greeted(String peer, long arrivedNanos) {
        record(incomingNanos, peer, arrivedNanos);
    }

    private void record(Map<String, Long> times, String peer, long nanos) {
        times.values().removeIf(earlier -> nanos - earlier > TIMEOUT.toNanos());
        times.merge(peer, nanos, (one, other) -> one - other > 0 ? one : other);
        notifyAll();
    }

    /**
     * Waits until greetings have passed in both directions between this node and a majority of the peers.
     *
     * @param self this node's peer id, which needs no greeting
     * @param sinceNanos the time after which greetings count, and from which the {@link #TIMEOUT} runs
     * @return false after the timeout or an interrupt
     */
    synchronized boolean awaitMajority(String self, Collection<String> peers, long sinceNanos) {
        while (2 * countConnected(self, peers, sinceNanos) <= peers.size()) {
            long left = sinceNanos + TIMEOUT.toNanos() - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    private long countConnected(String self, Collection<String> peers, long sinceNanos) {
        return peers.stream()
                .filter(peer -> peer.equals(self)
                        || (outgoingNanos.getOrDefault(peer, sinceNanos) - sinceNanos > 0
                                && incomingNanos.getOrDefault(peer, sinceNanos) - sinceNanos > 0))
                .count();
    }
}
