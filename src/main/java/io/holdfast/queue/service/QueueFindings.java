package io.holdfast.queue.service;

import static io.holdfast.diagnosis.Phrases.duration;

import io.holdfast.cluster.CoordinationGroup;
import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NodeRuntime;
import io.holdfast.diagnosis.DiagnosisProperties;
import io.holdfast.diagnosis.Finding;
import io.holdfast.diagnosis.FindingCode;
import io.holdfast.diagnosis.FindingSource;
import io.holdfast.diagnosis.FindingSubject;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery.Groups;
import io.holdfast.queue.QueueQueryResult.GroupView;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.ScheduleHistory.SkipReason;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.catalog.QueueDefinition;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.springframework.stereotype.Component;

/** Examines the shards and schedules in the data groups that this node leads. */
@Component
final class QueueFindings implements FindingSource {

    private final CoordinationGroup coordinationGroup;
    private final ShardRouter shardRouter;
    private final DiagnosisProperties thresholds;
    private final InstantSource clock;
    private final Map<Shard, ExpiryHistory> expiries = new HashMap<>();

    QueueFindings(
            CoordinationGroup coordinationGroup,
            ShardRouter shardRouter,
            DiagnosisProperties thresholds,
            NodeRuntime runtime) {
        this.coordinationGroup = coordinationGroup;
        this.shardRouter = shardRouter;
        this.thresholds = thresholds;
        clock = runtime.clock();
    }

    @Override
    public List<Finding> findings() {
        var led = shardRouter.groups().stream().filter(DataGroup::leads).toList();
        if (led.isEmpty()) {
            expiries.clear();
            return List.of();
        }
        var findings = new ArrayList<Finding>();
        var examined = new HashSet<Shard>();
        for (var queue : coordinationGroup.readLocal(
                QueueCatalogPrimitive.CATALOG, (catalog, _) -> catalog.list("", null, Integer.MAX_VALUE))) {
            for (var shard : ShardRouter.of(queue)) {
                if (led.contains(shardRouter.groupOf(queue, shard))) {
                    examined.add(shard);
                    findings.addAll(ofShard(queue, shard));
                }
            }
        }
        expiries.keySet().retainAll(examined);
        for (var rows : ScheduleOperations.scan(led, DataGroup::askLocal).values()) {
            for (var row : rows) {
                long lateness = ScheduleConfiguration.latenessMillis(row, clock);
                ofSchedule(row, lateness, thresholds.scheduleLateness().toMillis())
                        .ifPresent(findings::add);
            }
        }
        return findings;
    }

    private List<Finding> ofShard(QueueDefinition queue, Shard shard) {
        var figures = ShardFigures.readLocal(shardRouter, queue, shard);
        if (figures == null || !figures.belongsTo(queue)) {
            return List.of();
        }
        var facts = new ShardFindings.Facts(
                queue.queue().value(),
                queue.settings(),
                shard.number(),
                figures.view(),
                figures.usedPercent(),
                figures.oldestBlockedMillis(),
                onlyExpires(shard, figures.view()),
                selection -> groups(shardRouter.groupOf(queue, shard), shard, selection));
        return ShardFindings.of(facts, thresholds.messageWait().toMillis());
    }

    private boolean onlyExpires(Shard shard, ShardView view) {
        long now = System.nanoTime();
        var observed = new ExpiryHistory(
                view.birth(), view.counts().delivered(), view.counts().expired(), now);
        return expiries.merge(shard, observed, ExpiryHistory::then).onlyExpires(thresholds.messageWait(), now);
    }

    /** Reads all pages for the largest groups of each, and otherwise stops after one page's worth of groups. */
    private static List<GroupView> groups(DataGroup group, Shard shard, Groups.Selection selection) {
        var found = new ArrayList<GroupView>();
        var after = "";
        do {
            var page = group.askLocal(new Groups(shard, after, QueueLimits.PAGE_MAX, selection));
            if (page == null) {
                break;
            }
            found.addAll(page.groups());
            after = page.next();
        } while (!after.isEmpty() && (selection == Groups.Selection.LARGEST || found.size() < QueueLimits.PAGE_MAX));
        return found;
    }

    static Optional<Finding> ofSchedule(ScheduleRow row, long latenessMillis, long latenessMillisMax) {
        var status = row.status();
        if (!status.isSkipping() && latenessMillis <= latenessMillisMax) {
            return Optional.empty();
        }
        var queue = row.id().shard().queue().value();
        var subject = FindingSubject.queue(queue).withSchedule(row.id().name());
        var schedule = "The schedule %s of the queue %s ".formatted(row.id().name(), queue);
        if (status.isSkipping()) {
            long skips = status.history().consecutiveSkips();
            var reason = Objects.requireNonNullElse(status.history().skips().last(), SkipReason.MISSED);
            return Optional.of(new Finding(
                            FindingCode.SCHEDULE_SKIPPING,
                            subject,
                            schedule + "has skipped its last " + skips + " occurrences.",
                            remedy(reason) + " The next occurrence that is sent, or a manual run, ends this finding.")
                    .withWeight(skips));
        }
        var blocked = status.blocked();
        return Optional.of(new Finding(
                        FindingCode.SCHEDULE_LATE,
                        subject,
                        schedule + "is " + duration(latenessMillis) + " late.",
                        blocked == null ? "Synchronize the clocks of the nodes." : remedy(blocked))
                .withWeight(latenessMillis));
    }

    static String remedy(SkipReason reason) {
        return switch (reason) {
            case OVERLAP -> "Its previous message is unfinished: start or fix the consumer, or stop a job that hangs.";
            case MISSED ->
                "The cluster was unavailable until the next occurrence, or for longer than catchUp: run the schedule if"
                        + " the job is still needed.";
            case QUEUE_FULL ->
                "The queue or the message's group is full, or the nodes lack memory or disk space: consume or purge"
                        + " messages.";
            case QUEUE_PAUSED -> "Sending to the queue or to the message's group is paused: resume it.";
        };
    }
}
