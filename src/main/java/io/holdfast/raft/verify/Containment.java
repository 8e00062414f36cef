package io.holdfast.raft.verify;

import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.membership.LeaderBalancer;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.Divergence;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps this node's diverged replicas out of service: records the verdict on disk, and gives up their leadership. */
final class Containment {

    private static final long HANDOVER_MILLIS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(Containment.class);

    private final DataDirectory data;
    private final LeaderBalancer leaderBalancer;
    private final Set<LocalGroup> recorded = new HashSet<>();
    private final Set<String> handingOver = ConcurrentHashMap.newKeySet();

    Containment(DataDirectory data, LeaderBalancer leaderBalancer) {
        this.data = data;
        this.leaderBalancer = leaderBalancer;
    }

    /** Called several times a second by one thread. */
    void tick(LocalGroup group) {
        var divergence = group.state().trust().divergence();
        if (divergence == null) {
            return;
        }
        if (recorded.add(group)) {
            record(group, divergence);
        }
        // A diverged replica keeps its vote, and so can be elected again.
        if (LeaderPosition.of(group.division()) != null && handingOver.add(group.name())) {
            Thread.ofVirtual().name("diverged-handover").start(() -> handOver(group));
        }
    }

    private void record(LocalGroup group, Divergence divergence) {
        LOG.error(
                "verdict={} group={}: {}. This replica is out of service",
                divergence.verdict(),
                group.name(),
                divergence.evidence());
        group.state().feed().close();
        group.state().topicWaiters().wakeAll();
        try {
            data.store(group.name(), divergence);
        } catch (IOException e) {
            LOG.error(
                    "{} cannot be written, so the verdict will be lost on restart",
                    data.divergenceFile(group.name()),
                    e);
        }
    }

    private void handOver(LocalGroup group) {
        try {
            leaderBalancer.successor(group).ifPresent(successor -> group.handOver(successor, HANDOVER_MILLIS));
        } catch (RuntimeException e) {
            LOG.warn(
                    "leadership group={} of a diverged replica could not be handed over: {}",
                    group.name(),
                    e.getMessage());
        } finally {
            handingOver.remove(group.name());
        }
    }
}
