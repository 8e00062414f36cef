package io.holdfast.raft.verify;

import io.holdfast.cluster.ClusterException;
import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Request;
import io.holdfast.raft.backup.BackupPace;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.storage.FullCheck;
import io.holdfast.session.SessionCommand;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the full checks of the groups that this node leads, and computes those of all its replicas, one at a time. */
final class FullCheckRunner {

    /** The pause after a check was proposed: its effect takes a round of comparisons to show. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Logger LOG = LoggerFactory.getLogger(FullCheckRunner.class);

    private final long intervalMillis;
    private final Map<String, Long> proposedNanos = new HashMap<>();
    private final AtomicBoolean isHashing = new AtomicBoolean();

    /** @param interval zero if checks are not to be started periodically */
    FullCheckRunner(Duration interval) {
        this.intervalMillis = interval.toMillis();
    }

    /** Called several times a second by one thread; never blocks. */
    void tick(ReplicaComparison replica) {
        proposeIfDue(replica);
        var check = replica.hashes().fullCheck();
        if (check != null && check.isPending() && isHashing.compareAndSet(false, true)) {
            // Not a virtual thread: it would hold a carrier while it reads the database.
            PlatformThreads.start("full-check", () -> hash(replica.group().name(), check));
        }
    }

    private void hash(String group, FullCheck check) {
        try {
            check.run(new BackupPace()::await);
            LOG.debug(
                    "full check group={} index={} hash={} millis={}",
                    group,
                    check.index(),
                    check.hex(),
                    check.ageMillis());
        } catch (RuntimeException e) {
            LOG.warn("the full check of group={} at index={} has failed", group, check.index(), e);
        } finally {
            isHashing.set(false);
        }
    }

    private void proposeIfDue(ReplicaComparison replica) {
        var group = replica.group();
        var proposed = proposedNanos.get(group.name());
        if (!group.takesRequests() || (proposed != null && System.nanoTime() - proposed < PAUSE_NANOS)) {
            return;
        }
        boolean restartsHash = replica.hasOtherOrigin();
        if (restartsHash || isDue(replica)) {
            proposedNanos.put(group.name(), System.nanoTime());
            Thread.ofVirtual().name("full-check-start").start(() -> propose(group, restartsHash));
        }
    }

    /** A check that outlasts the interval is not cancelled by the next. */
    private boolean isDue(ReplicaComparison replica) {
        var last = replica.hashes().fullCheck();
        return intervalMillis > 0
                && (last == null || !last.isPending())
                && replica.group().nowMillis() - replica.hashes().running().checkedMillis() >= intervalMillis;
    }

    private static void propose(LocalGroup group, boolean restartsHash) {
        try {
            var unused = group.submit(Request.unkeyed(new SessionCommand.VerifyReplicas(restartsHash)));
        } catch (ClusterException | FeatureMissingException e) {
            LOG.debug("the full check of group={} could not be started and will be retried", group.name(), e);
        }
    }
}
