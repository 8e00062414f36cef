package io.holdfast.process;

import static io.holdfast.diagnosis.FindingCode.QUEUE_BACKLOG_OLD;
import static io.holdfast.diagnosis.FindingCode.SCHEDULE_LATE;
import static io.holdfast.diagnosis.FindingCode.SCHEDULE_SKIPPING;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.diagnosis.FindingCode;
import io.holdfast.harness.ProcessCluster;
import io.holdfast.harness.WallClocks;
import io.holdfast.testing.Eventually;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** Causes and repairs the findings about schedules. */
final class ScheduleScenarios {

    private static final String NAME = "report";

    private ScheduleScenarios() {}

    static void skippingForOverlap(ScenarioQueue queue) {
        queue.define(Map.of());
        schedule(queue, Map.of("every", "1s"));
        awaitFinding(queue, SCHEDULE_SKIPPING, "start or fix the consumer");

        queue.consumeUntilGone(SCHEDULE_SKIPPING);
    }

    static void skippingForFullGroup(ScenarioQueue queue) {
        queue.define(Map.of("groupMessagesMax", 1));
        schedule(queue, Map.of("every", "1s", "overlap", "allow"));
        awaitFinding(queue, SCHEDULE_SKIPPING, "group is full");

        queue.consumeUntilGone(SCHEDULE_SKIPPING);
    }

    static void skippingForPausedGroup(ScenarioQueue queue) {
        queue.define(Map.of());
        queue.user().post(queue.path() + "/pause", Map.of("group", "acme", "send", true));
        schedule(queue, Map.of("every", "1s", "overlap", "allow"));
        awaitFinding(queue, SCHEDULE_SKIPPING, "group is paused: resume it");

        queue.user().run("queue", "resume", queue.name(), "--group", "acme");
        queue.awaitGone(SCHEDULE_SKIPPING);
    }

    /** The schedule is reported as late for two periods, and then as skipping, so the period is long. */
    static void lateForPausedQueue(ScenarioQueue queue) {
        queue.define(Map.of());
        queue.user().post(queue.path() + "/pause", Map.of("send", true));
        Eventually.until(() -> scheduleHourlyFromNow(queue), "each definition arrived after its first occurrence");
        awaitFinding(queue, SCHEDULE_LATE, "is paused: resume it");

        queue.user().run("queue", "resume", queue.name());
        queue.awaitGone(SCHEDULE_LATE);
        assertThat(queue.user().get(path(queue)).path("sent").asLong()).isPositive();
    }

    /** Returns whether the first occurrence is a few seconds from now, rather than an hour later. */
    private static boolean scheduleHourlyFromNow(ScenarioQueue queue) {
        var first = OffsetDateTime.now(ZoneOffset.UTC).plusSeconds(5).truncatedTo(ChronoUnit.SECONDS);
        var cron = "%d %d * * * *".formatted(first.getSecond(), first.getMinute());
        var defined = schedule(queue, Map.of("cron", cron, "overlap", "allow"));
        return OffsetDateTime.parse(defined.at("/next/0").asString()).isEqual(first);
    }

    static void runBehindEarlierRun(ScenarioQueue queue) {
        queue.define(Map.of("groupConcurrency", 2));
        schedule(queue, Map.of("every", "1h", "paused", true, "overlap", "allow"));
        queue.user().post(path(queue) + "/run", Map.of());
        queue.user().post(path(queue) + "/run", Map.of());
        schedule(queue, Map.of("every", "1h", "overlap", "skip"));
        var first = queue.receive();
        try (var _ = queue.consumer()) {
            queue.awaitFinding(QUEUE_BACKLOG_OLD, "An earlier run of its schedule is unfinished");
            queue.fail(first, "0s");
            queue.awaitGone(QUEUE_BACKLOG_OLD);
        }
    }

    /** Changes the clocks of the nodes. A jump of all clocks has the same effect on a schedule as an outage. */
    static void lateAndMissedForClocks(ProcessCluster cluster, ScenarioQueue queue) {
        queue.define(Map.of());
        schedule(queue, Map.of("every", "1h", "catchUp", "1m", "overlap", "allow"));
        var now = Instant.now();
        var ahead = Duration.between(now, now.truncatedTo(ChronoUnit.HOURS).plus(Duration.ofMinutes(210)));
        var leader =
                queue.user().get(queue.path() + "/stats").at("/shards/0/leader").asString();

        WallClocks.set(cluster, leader, ahead);
        awaitFinding(queue, SCHEDULE_LATE, "Synchronize the clocks");
        WallClocks.set(cluster, leader, Duration.ZERO);
        queue.awaitGone(SCHEDULE_LATE);

        cluster.names().forEach(node -> WallClocks.set(cluster, node, ahead));
        awaitFinding(queue, SCHEDULE_SKIPPING, "run the schedule");
        queue.user().run("schedule", "run", queue.name(), NAME);
        queue.awaitGone(SCHEDULE_SKIPPING);
        cluster.names().forEach(node -> WallClocks.set(cluster, node, Duration.ZERO));
    }

    private static JsonNode schedule(ScenarioQueue queue, Map<String, ?> timing) {
        var settings = new HashMap<String, Object>(timing);
        settings.put("message", Map.of("body", 1, "group", "acme"));
        return queue.user().put(path(queue), settings);
    }

    private static String path(ScenarioQueue queue) {
        return queue.path() + "/schedules/" + NAME;
    }

    private static void awaitFinding(ScenarioQueue queue, FindingCode code, String remedy) {
        assertThat(queue.awaitFinding(code, remedy)
                        .json()
                        .at("/subject/schedule")
                        .asString())
                .isEqualTo(NAME);
    }
}
