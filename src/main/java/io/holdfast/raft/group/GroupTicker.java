package io.holdfast.raft.group;

import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.raft.log.LeaderClock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/** Runs the timers of all groups, and sleeps until their next deadline. */
public final class GroupTicker implements AutoCloseable {

    /** A node that leads no group has no deadlines. Shorter than the maximum step of the {@link LeaderClock}. */
    private static final long FOLLOWER_PAUSE_MILLIS = 200;

    /** Half of the maximum step of the {@link LeaderClock}, so that a late wake-up loses no time. */
    private static final long LEADER_PAUSE_MILLIS_MAX = 125;

    /** A deadline may be noticed this late, so that deadlines in close succession share one log entry. */
    private static final Duration PRECISION = PeriodicWork.GROUP_TIMERS.period();

    private final Supplier<List<LocalGroup>> groups;
    private final PeriodicTask task;
    private final Runnable wakeUp;

    public GroupTicker(Supplier<List<LocalGroup>> groups, PeriodicScheduler scheduler) {
        this.groups = groups;
        this.task = scheduler.selfPaced(PeriodicWork.GROUP_TIMERS, this::tickAll);
        this.wakeUp = () -> task.runWithin(PRECISION);
    }

    public void start() {
        task.startAfter(PRECISION);
    }

    private Duration tickAll() {
        var all = groups.get();
        PeriodicTask.forEach(PeriodicWork.GROUP_TIMERS, all, LocalGroup::tick);
        long pauseMillis = FOLLOWER_PAUSE_MILLIS;
        for (var group : all) {
            if (group.leaderTasks().isLeading()) {
                group.leaderTasks().onLeaderProgress(wakeUp);
                long remaining = group.leaderTasks().millisUntilDeadline();
                pauseMillis =
                        Math.min(pauseMillis, Math.clamp(remaining, PRECISION.toMillis(), LEADER_PAUSE_MILLIS_MAX));
            }
        }
        return Duration.ofMillis(pauseMillis);
    }

    @Override
    public void close() {
        task.stop();
    }
}
