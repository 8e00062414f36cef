package io.holdfast.queue.service;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.NodeChannels;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.cluster.WallClock;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.concurrent.PeriodicTask;
import io.holdfast.concurrent.PeriodicWork;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.web.MonitoringProperties;
import io.holdfast.web.NamedGauges;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The clock, the trigger and the gauges of schedules. */
@Configuration(proxyBeanMethods = false)
class ScheduleConfiguration {

    @Bean
    WallClock majorityClock(CoordinationGroup coordinationGroup, NodeChannels channels, NodeRuntime runtime) {
        Supplier<List<String>> voters = () -> coordinationGroup.view().coordination().peers().stream()
                .map(peer -> peer.member().node())
                .distinct()
                .toList();
        return new MajorityClock(voters, channels.channel(NodeChannels.Channel.CLOCK), runtime.clock());
    }

    @Bean
    PeriodicTask scheduleTrigger(PeriodicScheduler scheduler, ShardRouter shardRouter, WallClock clock) {
        return new ScheduleTrigger(shardRouter::groups, clock, Thread::startVirtualThread, scheduler).task();
    }

    @Bean
    PeriodicTask scheduleMeters(
            PeriodicScheduler scheduler,
            CoordinationGroup coordinationGroup,
            ShardRouter shardRouter,
            MeterRegistry meters,
            MonitoringProperties monitoring,
            NodeRuntime runtime) {
        var gauges = gauges(meters, runtime.clock());
        return scheduler.task(PeriodicWork.SCHEDULE_METERS, () -> {
            var byQueue = ScheduleOperations.scan(
                    shardRouter.groups(), (group, query) -> group.leads() ? group.askLocal(query) : null);
            var labels = new QueueLabels(monitoring.queuesMax());
            var byLabel = new HashMap<String, List<ScheduleRow>>();
            for (var queue : QueueLabels.byPrecedence(coordinationGroup)) {
                var rows = byQueue.get(queue.queue().value());
                if (rows != null) {
                    var label =
                            labels.assign(queue, rows.stream().anyMatch(row -> needsAttention(row, runtime.clock())));
                    byLabel.computeIfAbsent(label, _ -> new ArrayList<>()).addAll(rows);
                }
            }
            gauges.updateTagged(byLabel);
        });
    }

    private static boolean needsAttention(ScheduleRow row, InstantSource clock) {
        return row.status().isSkipping()
                || latenessMillis(row, clock)
                        > PeriodicWork.SCHEDULE_METERS.period().toMillis();
    }

    static long latenessMillis(ScheduleRow row, InstantSource clock) {
        return row.status().paused()
                ? 0
                : Math.max(0, clock.millis() - row.status().due());
    }

    /** @param clock the node's own clock, which also reveals a delay that the clocks of other nodes cause */
    static NamedGauges<ScheduleRow> gauges(MeterRegistry meters, InstantSource clock) {
        var gauges = new NamedGauges<ScheduleRow>(meters, "queue");
        gauges.sum("holdfast.schedules", "Schedules in the shards that this node leads", null, _ -> 1);
        gauges.sum(
                "holdfast.schedules.skipping",
                "Active schedules that have skipped their last two occurrences",
                null,
                row -> row.status().isSkipping() ? 1 : 0);
        gauges.longest(
                "holdfast.schedule.lateness",
                "How long the most overdue occurrence has waited",
                row -> latenessMillis(row, clock));
        gauges.sums(
                "holdfast.schedule.occurrences",
                "Occurrences of the existing schedules, by outcome",
                "outcome",
                Map.of(
                        "sent", row -> row.status().history().sent(),
                        "overlap", row -> row.status().history().skips().overlap(),
                        "missed", row -> row.status().history().skips().missed(),
                        "queue-full", row -> row.status().history().skips().queueFull(),
                        "queue-paused", row -> row.status().history().skips().queuePaused()));
        return gauges;
    }
}
