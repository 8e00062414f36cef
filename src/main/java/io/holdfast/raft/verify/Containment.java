package io.holdfast.raft.verify;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.membership.LeaderBalancer;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.Divergence;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records final verdicts on disk, and gives up the leadership of local replicas that may not lead. */
final class Containment {

    private static final long HANDOVER_MILLIS = 2_000;
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Several exchanges of verdicts, so that all nodes drop their cached copies before a rebuild ends the verdict. */
    private static final long ANNOUNCEMENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger LOG = LoggerFactory.getLogger(Containment.class);

    private final DataDirectory data;
    private final LeaderBalancer leaderBalancer;

    /** The keys are weak, because a rebuild replaces the replica. */
    private final Map<LocalGroup, Long> recordedNanos = Collections.synchronizedMap(new WeakHashMap<>());

    private final Set<String> handingOver = ConcurrentHashMap.newKeySet();

    Containment(DataDirectory data, LeaderBalancer leaderBalancer) {
        this.data = data;
        this.leaderBalancer = leaderBalancer;
    }

    /** Called several times a second by one thread. */
    void tick(LocalGroup group) {
        var divergence = group.state().trust().divergence();
        if (divergence != null && !recordedNanos.containsKey(group)) {
            record(group, divergence);
            recordedNanos.put(group, System.nanoTime());
        }
        if (!group.state().trust().permits(Duty.LEAD)
                && LeaderPosition.of(group.division()) != null
                && handingOver.add(group.name())) {
            Thread.ofVirtual().name("diverged-handover").start(() -> handOver(group));
        }
    }

    /** Whether the replica has a final verdict, and the other nodes have had time to learn of it. */
    boolean isAnnounced(LocalGroup group) {
        var since = recordedNanos.get(group);
        return since != null && System.nanoTime() - since >= ANNOUNCEMENT_NANOS;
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
                    "leadership group={} of an out-of-service replica could not be handed over: {}",
                    group.name(),
                    e.getMessage());
            LockSupport.parkNanos(RETRY_NANOS);
        } finally {
            handingOver.remove(group.name());
        }
    }
}
