package io.holdfast.raft.group;

import io.holdfast.raft.ratis.FailedElection;
import io.holdfast.raft.ratis.PeerContacts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election for a follower whose election timeout fails to fire. Ratis suspends the timeout while an append
 * is in progress, and never completes the appends that it drops when it installs a snapshot. A follower whose timeout
 * works becomes a candidate long before this class acts. It also ends a {@link FailedElection}.
 */
public final class SilentLeaderWatchdog {

    /** How long the leader may be silent, as a multiple of the maximum election timeout. */
    private static final int TIMEOUTS = 5;

    private static final int TICKS_MIN = 5;
    private static final Logger LOG = LoggerFactory.getLogger(SilentLeaderWatchdog.class);

    /**
     * The number of consecutive ticks that must find the leader silent. A single one could be caused by a pause of
     * this process.
     */
    private int silentTicks;

    /** Called about every second. */
    public void tick(LocalGroup group) {
        var here = group.division();
        if (here != null && here.getInfo().isCandidate()) {
            FailedElection.end(here);
        }
        if (here == null
                || !here.getInfo().isFollower()
                || !group.isMember()
                || here.getInfo().getLeaderId() == null) {
            silentTicks = 0;
            return;
        }
        long term = here.getInfo().getCurrentTerm();
        long silentMillis = PeerContacts.of(here).stream()
                .mapToLong(PeerContacts.Contact::millis)
                .min()
                .orElse(0);
        long timeoutMillis = here.properties().maxRpcTimeoutMs();
        silentTicks = silentMillis > timeoutMillis ? silentTicks + 1 : 0;
        if (silentTicks >= TICKS_MIN && silentMillis > TIMEOUTS * timeoutMillis) {
            silentTicks = 0;
            LOG.warn(
                    "the leader has been silent for {} ms: starting an election in group={}",
                    silentMillis,
                    group.name());
            // Ratis may hold its lock for a long time, for example while it installs a snapshot.
            Thread.ofVirtual().name("silent-leader").start(() -> group.standForElection(term));
        }
    }
}
