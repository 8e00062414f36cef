package io.holdfast.raft.group;

import io.holdfast.raft.ratis.PeerContacts;
import io.holdfast.raft.storage.SharedStorage;
import java.util.Optional;
import java.util.function.Function;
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

    private static final long HANDOVER_MILLIS = 3_000;
    private static final Logger LOG = LoggerFactory.getLogger(StalledLogDetector.class);

    private final SharedStorage sharedStorage;
    private final Function<LocalGroup, Optional<String>> successor;
    private long flushIndex;
    private boolean wasWaiting;

    /** A bit for each of the last 32 checks, set if the disk had stalled since the previous check. */
    private int stalls;

    /** @param successor chooses the next leader of a group */
    public StalledLogDetector(SharedStorage sharedStorage, Function<LocalGroup, Optional<String>> successor) {
        this.sharedStorage = sharedStorage;
        this.successor = successor;
    }

    /** Checks the group's log; called four times a second. */
    public void tick(LocalGroup group) {
        var here = group.division();
        if (here == null || !group.leads()) {
            stalls = 0;
            return;
        }
        var log = here.getRaftLog();
        long flushed = log.getFlushIndex();
        if (isStalled(flushed, flushed < log.getNextIndex() - 1 && isMajorityAhead(here, flushed))) {
            stalls = 0;
            sharedStorage.stalled();
            startHandOver(group);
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

    /** Not on a virtual thread: requests that wait for the same disk may hold all of their carriers. */
    void startHandOver(LocalGroup group) {
        Thread.ofPlatform().daemon().name("stalled-log").start(() -> handOver(group));
    }

    private void handOver(LocalGroup group) {
        successor.apply(group).ifPresent(next -> {
            LOG.warn("the disk is delaying commits: handing leadership of group={} to {}", group.name(), next);
            try {
                group.handOver(next, HANDOVER_MILLIS);
            } catch (RuntimeException e) {
                LOG.warn("leadership of group={} could not be handed to {}", group.name(), next, e);
            }
        });
    }
}
