package io.holdfast.raft;

import io.holdfast.cluster.ShutdownPhases;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.group.LocalNode;
import io.holdfast.raft.health.HandoverPolicy;
import io.holdfast.raft.membership.LeadershipTransfer;
import io.holdfast.raft.plan.TransferReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.springframework.context.SmartLifecycle;

/** Starts the Raft node before the web server, stops it after the web server, and runs its periodic work in between. */
final class NodeLifecycle implements SmartLifecycle {

    private final Runnable onStart;
    private final Runnable onStop;
    private final PeriodicScheduler scheduler;
    private final BooleanSupplier hasEnded;
    private final Map<PeriodicWork, Runnable> work;
    private final List<PeriodicTask> tasks = new CopyOnWriteArrayList<>();

    private volatile boolean running;

    /** @param hasEnded see {@link ExitCheck#hasEnded} */
    NodeLifecycle(
            Runnable onStart,
            Runnable onStop,
            PeriodicScheduler scheduler,
            BooleanSupplier hasEnded,
            Map<PeriodicWork, Runnable> work) {
        this.onStart = onStart;
        this.onStop = onStop;
        this.scheduler = scheduler;
        this.hasEnded = hasEnded;
        this.work = work;
    }

    @Override
    public void start() {
        try {
            onStart.run();
        } catch (RuntimeException e) {
            // Spring stops only what has started.
            onStop.run();
            throw e;
        }
        running = true;
        schedule(PeriodicWork.EXIT, this::checkExit);
        work.forEach(this::schedule);
    }

    private void schedule(PeriodicWork kind, Runnable round) {
        var task = scheduler.task(kind, round);
        tasks.add(task);
        task.startAfter(PeriodicWork.REGISTRY.period());
    }

    private void checkExit() {
        if (hasEnded.getAsBoolean()) {
            tasks.forEach(PeriodicTask::finish);
        }
    }

    @Override
    public void stop() {
        running = false;
        tasks.forEach(PeriodicTask::stop);
        onStop.run();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Starts before the web server, which has the second-highest phase. */
    @Override
    public int getPhase() {
        return 0;
    }

    /**
     * Transfers leadership of each group as one of the first steps of the shutdown: closing Ratis does not, and the
     * cluster would have to wait for elections. Requests that wait on this node are then released, so that clients go
     * to another node.
     */
    static final class Handover implements SmartLifecycle {

        private final LocalNode local;
        private final HandoverPolicy policy;
        private final LeadershipTransfer transfer;
        private final NodeParticipation participation;
        private volatile boolean running;

        Handover(LocalNode local, HandoverPolicy policy, LeadershipTransfer transfer, NodeParticipation participation) {
            this.local = local;
            this.policy = policy;
            this.transfer = transfer;
            this.participation = participation;
        }

        @Override
        public void start() {
            running = true;
        }

        @Override
        public void stop() {
            running = false;
            policy.resign();
            var handovers = local.groups().stream()
                    .filter(LocalGroup::leads)
                    .map(this::handOver)
                    .toArray(CompletableFuture<?>[]::new);
            CompletableFuture.allOf(handovers).join();
            participation.leave();
            for (var group : local.groups()) {
                group.state().topicWaiters().wakeAll();
                group.state().feed().close();
            }
        }

        /** A transfer that is already in progress may fail, so another one follows it. */
        private CompletableFuture<LeadershipTransfer.Outcome> handOver(LocalGroup group) {
            return transfer.start(group, TransferReason.SHUTDOWN)
                    .thenCompose(outcome -> outcome == LeadershipTransfer.Outcome.BUSY
                            ? transfer.start(group, TransferReason.SHUTDOWN)
                            : CompletableFuture.completedFuture(outcome));
        }

        @Override
        public boolean isRunning() {
            return running;
        }

        @Override
        public int getPhase() {
            return ShutdownPhases.LEAD;
        }
    }
}
