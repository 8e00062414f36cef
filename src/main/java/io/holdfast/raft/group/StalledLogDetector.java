package io.holdfast.raft.group;

import io.holdfast.raft.ratis.PeerContacts;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a leader whose disk is stalled or slow. Ratis commits only entries that the leader
 * itself has synced, so all requests would wait for that disk even though the other members form a majority.
 */
public final class StalledLogDetector {

    /** The stall threshold: the disk has delayed commits for 2 of the last 8 seconds. */
    static final int STALLS_MAX = 8;

    private static final Logger LOG = LoggerFactory.getLogger(StalledLogDetector.class);

    private long flushIndex;
    private boolean wasWaiting;

    /** A bit for each of the last 32 checks, set if the disk had stalled since the previous check. */
    private int stalls;

    /**
     * Checks the group's log; called four times a second.
     *
     * @param onStall starts the leadership transfer
     */
    public void tick(LocalGroup group, Runnable onStall) {
        var here = group.division();
        if (here == null || !group.leads()) {
            stalls = 0;
            return;
        }
        var log = here.getRaftLog();
        long flushed = log.getFlushIndex();
        if (isStalled(flushed, flushed < log.getNextIndex() - 1 && isMajorityAhead(here, flushed))) {
            stalls = 0;
            LOG.warn("the disk is delaying commits: handing over leadership of group={}", group.name());
            onStall.run();
        }
    }

    /**
     * Whether the other members are making progress and form a majority without this node, which cannot even vote now.
     */
    private static boolean isMajorityAhead(RaftServer.Division here, long flushed) {
        long ahead = PeerContacts.ofMembers(here).stream()
                .filter(contact ->
                        contact.millis() < ReplicationWatchdog.CONTACT_MILLIS_MAX && contact.matchIndex() > flushed)
                .count();
        return ahead * 2 > here.getRaftConf().getCurrentPeers().size();
    }

    /**
     * Whether too many recent checks found that the disk had written nothing.
     *
     * @param isWaiting whether a commit waits for this disk alone
     */
    boolean isStalled(long flushed, boolean isWaiting) {
        stalls = (stalls << 1) | (wasWaiting && isWaiting && flushed == flushIndex ? 1 : 0);
        flushIndex = flushed;
        wasWaiting = isWaiting;
        return Integer.bitCount(stalls) >= STALLS_MAX;
    }
}
