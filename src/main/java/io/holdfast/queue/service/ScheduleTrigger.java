package io.holdfast.queue.service;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.WallClock;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.core.FeatureMissingException;
import io.holdfast.core.Request;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleCommand.Firing;
import io.holdfast.queue.ScheduleCommand.Plan;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleQuery.DueSchedules;
import io.holdfast.queue.ScheduleRow;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fires the due schedules of the data groups that this node leads. It keeps no state that a new leader would need. */
final class ScheduleTrigger {

    /** The longest time until a new schedule or a new leadership is noticed, or a failed firing is retried. */
    private static final Duration PRECISION = PeriodicWork.SCHEDULE_TRIGGER.period();

    /** The longest time until a jump of the wall clock is noticed. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(ScheduleTrigger.class);

    /** Schedules with the same key have the same plan. */
    private record PlanKey(ScheduleDefinition.Timing timing, long due, long catchUpMillis) {}

    private final Supplier<List<DataGroup>> groups;
    private final WallClock clock;
    private final Executor executor;
    private final Set<String> busyGroups = ConcurrentHashMap.newKeySet();
    private final PeriodicTask task;
    private final Runnable wakeUp;

    /** @param executor runs each group separately, so that one without a majority does not delay the others */
    ScheduleTrigger(Supplier<List<DataGroup>> groups, WallClock clock, Executor executor, PeriodicScheduler scheduler) {
        this.groups = groups;
        this.clock = clock;
        this.executor = executor;
        this.task = scheduler.selfPaced(PeriodicWork.SCHEDULE_TRIGGER, this::tick);
        this.wakeUp = () -> task.runWithin(PRECISION);
    }

    PeriodicTask task() {
        return task;
    }

    /** Starts to fire what is due, and returns the time until the next call. */
    Duration tick() {
        long pause = PAUSE_MAX.toMillis();
        for (var group : groups.get()) {
            group.onLeaderProgress(wakeUp);
            var page = group.leads() ? group.askLocal(new DueSchedules(0)) : null;
            var first = page == null ? null : page.next();
            if (first == null || first.status().paused()) {
                continue;
            }
            long remaining = first.status().wakesAt() - clock.millis();
            pause = Math.min(pause, remaining > 0 ? remaining : PRECISION.toMillis());
            if (remaining <= 0 && busyGroups.add(group.name())) {
                executor.execute(() -> fireAll(group));
            }
        }
        return Duration.ofMillis(pause);
    }

    private void fireAll(DataGroup group) {
        try {
            while (group.leads()) {
                long now = clock.millis();
                var due = group.askLocal(new DueSchedules(now));
                if (due == null || due.rows().isEmpty()) {
                    return;
                }
                var plans = new HashMap<PlanKey, Plan>();
                submit(
                        group,
                        due.rows().stream().map(row -> firing(row, now, plans)).toList());
            }
        } catch (ClusterException | FeatureMissingException e) {
            LOG.debug("the schedules of {} will be retried: {}", group.name(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.warn("the schedules of {} failed and will be retried", group.name(), e);
        } finally {
            busyGroups.remove(group.name());
        }
    }

    private static Firing firing(ScheduleRow row, long now, Map<PlanKey, Plan> plans) {
        var definition = row.definition();
        long due = row.status().due();
        var plan = plans.computeIfAbsent(
                new PlanKey(definition.timing(), due, definition.catchUpMillis()), key -> plan(key, now));
        var message = plan.occurrence() == 0
                ? null
                : ScheduleMessages.of(
                        row, Instant.ofEpochMilli(plan.occurrence()).toString());
        return new Firing(row.id(), row.status().version(), due, plan, message);
    }

    private static Plan plan(PlanKey key, long now) {
        try {
            return new ScheduleCalendar(key.timing()).plan(key.due(), now, key.catchUpMillis());
        } catch (DateTimeException e) {
            LOG.warn("cannot evaluate a schedule; update the time zone data of this JDK: {}", e.getMessage());
            return new Plan(0, 0, 0, key.due(), now + ScheduleCalendar.RETRY_MILLIS_MAX);
        }
    }

    /** A queue that has used its share of the memory is treated as full, and does not block the other queues. */
    private static void submit(DataGroup group, List<Firing> firings) {
        try {
            propose(group, firings);
        } catch (NoRoomException _) {
            var refused = new ArrayList<Firing>();
            var byShard = firings.stream()
                    .collect(Collectors.groupingBy(firing -> firing.id().shard()));
            for (var ofShard : byShard.values()) {
                try {
                    propose(group, ofShard);
                } catch (NoRoomException _) {
                    ofShard.forEach(firing -> refused.add(firing.withoutMessage()));
                }
            }
            propose(group, refused);
        }
    }

    private static void propose(DataGroup group, List<Firing> firings) {
        group.submitOwn(Request.unkeyed(new ScheduleCommand.FireSchedules(firings)));
    }
}
