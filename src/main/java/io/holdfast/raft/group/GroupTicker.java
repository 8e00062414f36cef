package io.holdfast.raft.group;

import io.holdfast.raft.log.LeaderClock;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that runs the periodic work of all groups. With a thread for each group, an idle node would be busy
 * with wake-ups alone.
 */
public final class GroupTicker implements AutoCloseable {

    /** A node that leads nothing has no deadlines to keep. Less than a stride of the {@link LeaderClock}. */
    private static final long FOLLOWER_MILLIS = 200;

    private static final Logger LOG = LoggerFactory.getLogger(GroupTicker.class);

    private final Supplier<List<LocalGroup>> groups;
    private @Nullable Thread thread;

    public GroupTicker(Supplier<List<LocalGroup>> groups) {
        this.groups = groups;
    }

    public void start() {
        thread = Thread.ofPlatform().daemon().name("pulse").start(this::run);
    }

    private void run() {
        while (true) {
            try {
                Thread.sleep(leads() ? LeaderClock.LOOK_MILLIS : FOLLOWER_MILLIS);
            } catch (InterruptedException e) {
                return;
            }
            groups.get().forEach(GroupTicker::tick);
        }
    }

    private boolean leads() {
        return groups.get().stream().anyMatch(group -> group.leaderTasks().isLeading());
    }

    private static void tick(LocalGroup group) {
        try {
            group.tick();
        } catch (RuntimeException e) {
            LOG.warn("the periodic work of group={} failed and is repeated", group.name(), e);
        }
    }

    @Override
    public void close() {
        var started = thread;
        if (started != null) {
            started.interrupt();
        }
    }
}
