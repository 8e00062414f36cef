package io.holdfast.queue.redis;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.QueueMirrorControl;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.redis.RedisCalls;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the mirror, in one thread of the node. It first checks which cluster owns the mirror. The queues of another
 * cluster are not changed until an operator restores or discards them; otherwise a new, empty cluster would delete the
 * backup from which it is to be restored.
 */
final class MirrorWorker implements QueueMirrorControl {

    private static final Logger LOG = LoggerFactory.getLogger(MirrorWorker.class);
    /** Prefix of the mirror's owner id while the owning cluster is restoring another cluster's queues. */
    private static final String RESTORING = "restoring:";

    private final CoordinationGroup coordinationGroup;
    private final MirrorStore store;
    private final QueueMirror mirror;
    private final Supplier<QueueRestore> restores;
    private final Duration interval;

    /** The last known Redis run id; only used by the worker thread. */
    private String incarnation = "";

    private final AtomicReference<@Nullable QueueRestore> restore = new AtomicReference<>();
    private volatile State state = State.OFF;
    private volatile String owner = "";
    private volatile boolean isReplica;

    MirrorWorker(
            CoordinationGroup coordinationGroup,
            MirrorStore store,
            QueueMirror mirror,
            Supplier<QueueRestore> restores,
            MirrorProperties properties) {
        this.coordinationGroup = coordinationGroup;
        this.store = store;
        this.mirror = mirror;
        this.restores = restores;
        this.interval = properties.interval();
    }

    /** Runs one {@link #tick}, and returns the pause before the next. */
    Duration run() {
        try {
            return tick() ? Duration.ZERO : interval;
        } catch (MirrorStore.Unreachable e) {
            isReplica = RedisCalls.isFromReplica(e);
            become(State.UNREACHABLE, owner, String.valueOf(e.getMessage()));
            return PeriodicWork.QUEUE_MIRROR.period();
        }
    }

    private String self() {
        return coordinationGroup.view().clusterId();
    }

    /**
     * Checks the owner of the mirror, and updates the mirror if this cluster owns it. Returns whether more work is
     * pending.
     */
    boolean tick() {
        var self = self();
        if (self.isEmpty()) {
            return false;
        }
        var seen = store.incarnation();
        isReplica = false;
        var found = store.owner();
        if (found.isEmpty() && store.claim(self)) {
            LOG.info("mirror: started cluster={}", self);
            mirror.forget();
            found = self;
        }
        if (!found.equals(self)) {
            become(found.equals(RESTORING + self) ? State.RESTORING : State.FOREIGN, found, "");
            mirror.forget();
            return false;
        }
        if (!seen.equals(incarnation)) {
            // Redis may have lost data when it was restarted.
            mirror.forget();
            incarnation = seen;
        }
        boolean unfinished = false;
        try {
            unfinished = mirror.round();
        } catch (ClusterException e) {
            LOG.debug("mirror: update failed: {}", e.getMessage());
        }
        become(State.KEEPING, found, "");
        return unfinished;
    }

    private void become(State next, String whose, String why) {
        if (state != next) {
            switch (next) {
                case UNREACHABLE -> LOG.warn("mirror: Redis is unavailable; queues work without it: {}", why);
                case FOREIGN ->
                    LOG.warn(
                            "mirror: contains the queues of another cluster and will not be updated cluster={};"
                                    + " run ./holdfast restore, or discard it",
                            whose);
                case KEEPING, INCOMPLETE, RESTORING, OFF -> LOG.info("mirror: {} cluster={}", next, whose);
            }
        }
        state = next;
        owner = whose;
    }

    @Override
    public View view() {
        var last = restore.get();
        var current = state;
        return new View(
                current == State.KEEPING && !mirror.isComplete() ? State.INCOMPLETE : current,
                isReplica,
                owner.startsWith(RESTORING) ? owner.substring(RESTORING.length()) : owner,
                mirror.added.sum(),
                mirror.removed.sum(),
                last == null ? null : last.restored());
    }

    @Override
    public @Nullable Refusal restore() {
        var running = restore.get();
        if (running != null && isInProgress(running)) {
            return Refusal.UNDER_WAY;
        }
        var next = restores.get();
        try {
            var self = self();
            var found = store.owner();
            if (found.isEmpty() || found.equals(self)) {
                return Refusal.NOTHING_LEFT;
            }
            boolean again = found.equals(RESTORING + self);
            if (!again && !mirror.hasNoQueues()) {
                return Refusal.NOT_EMPTY;
            }
            if (!restore.compareAndSet(running, next)) {
                return Refusal.UNDER_WAY;
            }
            if (!again) {
                store.forgetProgress();
            }
            store.own(RESTORING + self);
            become(State.RESTORING, RESTORING + self, "");
            Thread.ofVirtual().name("queue-restore").start(() -> carryOut(next, self));
            return null;
        } catch (MirrorStore.Unreachable _) {
            restore.compareAndSet(next, running);
            return Refusal.UNREACHABLE;
        }
    }

    private static boolean isInProgress(QueueRestore restore) {
        var restored = restore.restored();
        return !restored.done() && restored.failure().isEmpty();
    }

    private void carryOut(QueueRestore next, String self) {
        next.run();
        var restored = next.restored();
        if (!restored.done()) {
            LOG.warn("mirror: restore ended early: {}", restored.failure());
            return;
        }
        LOG.info(
                "mirror: restored queues={} messages={} refused={} expired={}",
                restored.queues(),
                restored.messages(),
                restored.refused(),
                restored.expired());
        if (!restored.missing().isEmpty()) {
            LOG.warn("mirror: was incomplete; missing: {}", String.join(", ", restored.missing()));
        }
        try {
            store.own(self);
            store.forgetProgress();
        } catch (MirrorStore.Unreachable e) {
            LOG.warn(
                    "mirror: restored, but not marked as complete in Redis; restore again when Redis is back: {}",
                    e.getMessage());
        }
    }

    @Override
    public @Nullable Refusal discard() {
        try {
            var self = self();
            var found = store.owner();
            if (found.isEmpty() || found.equals(self)) {
                return Refusal.NOTHING_LEFT;
            }
            var running = restore.get();
            if (running != null && isInProgress(running)) {
                return Refusal.UNDER_WAY;
            }
            store.clear();
            return null;
        } catch (MirrorStore.Unreachable _) {
            return Refusal.UNREACHABLE;
        }
    }
}
