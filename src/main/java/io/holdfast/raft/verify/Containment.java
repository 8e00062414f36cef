package io.holdfast.raft.verify;

import io.holdfast.cluster.TrustLevel.Duty;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.membership.LeadershipTransfer;
import io.holdfast.raft.plan.TransferReason;
import io.holdfast.raft.ratis.LeaderPosition;
import io.holdfast.raft.storage.DataDirectory;
import io.holdfast.raft.storage.Divergence;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records final verdicts on disk, and gives up the leadership of local replicas that may not lead. */
final class Containment {

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Several exchanges of verdicts, so that all nodes drop their cached copies before a rebuild ends the verdict. */
    private static final long ANNOUNCEMENT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger LOG = LoggerFactory.getLogger(Containment.class);

    private final DataDirectory data;
    private final LeadershipTransfer leadershipTransfer;

    /** The keys are weak, because a rebuild replaces the replica. */
    private final Map<LocalGroup, Long> recordedNanos = Collections.synchronizedMap(new WeakHashMap<>());

    private final Map<String, Long> nextTransferNanos = new HashMap<>();

    Containment(DataDirectory data, LeadershipTransfer leadershipTransfer) {
        this.data = data;
        this.leadershipTransfer = leadershipTransfer;
    }

    /** Called several times a second by one thread. */
    void tick(LocalGroup group) {
        var divergence = group.state().trust().divergence();
        if (divergence != null && !recordedNanos.containsKey(group)) {
            record(group, divergence);
            recordedNanos.put(group, System.nanoTime());
        }
        if (!group.state().trust().permits(Duty.LEAD) && LeaderPosition.of(group.division()) != null) {
            handOver(group);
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
        long now = System.nanoTime();
        if (now - nextTransferNanos.getOrDefault(group.name(), now) >= 0) {
            nextTransferNanos.put(group.name(), now + RETRY_NANOS);
            var unused = leadershipTransfer.start(group, TransferReason.DISTRUST);
        }
    }
}
