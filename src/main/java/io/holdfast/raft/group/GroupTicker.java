package io.holdfast.raft.group;

import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.raft.log.LeaderClock;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that runs the periodic work of all groups. With a thread for each group, an idle node would be busy
 * with wake-ups alone.
 */
public final class GroupTicker implements AutoCloseable {

    /**
     * A node that leads no group has no deadlines, so it ticks less often. Shorter than the maximum step of the {@link
     * LeaderClock}.
     */
    private static final Duration FOLLOWER_PAUSE = Duration.ofMillis(200);

    private static final Duration LEADER_PAUSE = Duration.ofMillis(LeaderClock.TICK_MILLIS);
    private static final Logger LOG = LoggerFactory.getLogger(GroupTicker.class);

    private final Supplier<List<LocalGroup>> groups;
    private final PeriodicTask task = PeriodicTask.selfPaced("pulse", LEADER_PAUSE, this::tickAll);

    public GroupTicker(Supplier<List<LocalGroup>> groups) {
        this.groups = groups;
    }

    public void start() {
        task.startAfter(pause());
    }

    private Duration tickAll() {
        groups.get().forEach(GroupTicker::tick);
        return pause();
    }

    private Duration pause() {
        return leads() ? LEADER_PAUSE : FOLLOWER_PAUSE;
    }

    private boolean leads() {
        return groups.get().stream().anyMatch(group -> group.leaderTasks().isLeading());
    }

    private static void tick(LocalGroup group) {
        try {
            group.tick();
        } catch (RuntimeException e) {
            LOG.warn("the periodic work of group={} failed and will be retried", group.name(), e);
        }
    }

    @Override
    public void close() {
        task.stop();
    }
}
