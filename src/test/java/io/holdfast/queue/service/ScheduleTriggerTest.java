package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.concurrent.PeriodicScheduler;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.ScheduleRefusal;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.ScheduleCommand;
import io.holdfast.queue.ScheduleDefinition;
import io.holdfast.queue.ScheduleDefinition.Timing;
import io.holdfast.queue.ScheduleId;
import io.holdfast.queue.ScheduleQuery;
import io.holdfast.queue.ScheduleRow;
import io.holdfast.queue.Shard;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.testing.Concurrent;
import io.holdfast.web.ReplicaDataGroups;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the trigger against one replica, with a simulated clock. */
@Concurrent
class ScheduleTriggerTest {

    private static final Timing EVERY_MINUTE = new Timing(null, 60_000, "UTC");
    private static final long HOUR = 3_600_000;

    private final ReplicaDataGroups.InMemory group = new ReplicaDataGroups(1, List.of(QueuePrimitive.QUEUES)).group(0);
    private final Shard jobs = queue("jobs");
    private long now = Instant.parse("2027-01-01T06:00:00Z").toEpochMilli();
    private final ScheduleTrigger trigger =
            new ScheduleTrigger(() -> List.of(group), () -> now, Runnable::run, new PeriodicScheduler());

    private Result submit(Command command) {
        return group.submit(new Request(null, 0, null, command)).result();
    }

    private Shard queue(String name) {
        var shard = new Shard(new QueueName(name), 0);
        submit(new QueueCommand.Configure(shard, 1, 1, QueueSettings.DEFAULT, FeatureBound.CURRENT));
        return shard;
    }

    private Result define(Shard shard, String name, Timing timing) {
        var payload = Envelope.of("text/plain", Map.of(), new byte[1]).toPayload();
        var definition = new ScheduleDefinition(
                timing, ScheduleDefinition.Overlap.ALLOW, HOUR, new NewMessage(null, null, 0, 0, 0, 0, payload));
        return submit(new ScheduleCommand.DefineSchedule(
                new ScheduleId(shard, name),
                definition,
                ScheduleCommand.Activity.UNCHANGED,
                now + 1,
                Command.ANY_VERSION,
                null));
    }

    private void pass(long millis) {
        now += millis;
        assertThat(trigger.tick()).isPositive();
    }

    private long ready(Shard shard) {
        return group.ask(new QueueQuery.OfShard(shard)).ready();
    }

    private ScheduleRow first() {
        return group.ask(new ScheduleQuery.ListSchedules(null, 1)).rows().getFirst();
    }

    @ParameterizedTest
    @CsvSource({
        "30 2 * * *, Europe/Berlin",
        "@daily, Africa/Cairo",
        "30 23 * * *, Africa/Cairo",
        "15 2 * * *, Australia/Lord_Howe",
        "45 1 * * *, Australia/Lord_Howe"
    })
    void dailyScheduleSends365MessagesInAYear(String cron, String zone) {
        define(jobs, "daily", new Timing(cron, 0, zone));

        for (int i = 0; i < 365 * 48; i++) {
            pass(HOUR / 2);
        }

        assertThat(ready(jobs)).isEqualTo(365);
        assertThat(first().status().history().skips().last()).isNull();
    }

    @Test
    void triggerSleepsUntilTheNextOccurrenceButAtMostASecond() {
        assertThat(trigger.tick()).hasSeconds(1);

        define(jobs, "often", EVERY_MINUTE);
        pass(1);
        now = first().status().wakesAt() - 700;

        assertThat(trigger.tick()).hasMillis(700);
    }

    @Test
    void afterALongOutageTheLatestOccurrenceIsSentAndTheOthersAreCounted() {
        define(jobs, "often", new Timing("* * * * * *", 0, "UTC"));

        pass(2 * HOUR);

        assertThat(ready(jobs)).isOne();
        assertThat(first().status().history().lastMessageAt()).isEqualTo(now);
        assertThat(first().status().history().skips().missed()).isEqualTo(7_199);
    }

    @Test
    void mostSchedulesOfAQueueFireInBoundedEntriesAndWriteNothingInBetween() {
        for (int i = 0; i < ScheduleDefinition.PER_QUEUE_MAX; i++) {
            define(jobs, "s" + i, EVERY_MINUTE);
        }
        assertThat(define(jobs, "more", EVERY_MINUTE))
                .isEqualTo(new QueueResult.ScheduleRefused(ScheduleRefusal.SCHEDULES_MAX));
        assertThat(define(jobs, "s0", EVERY_MINUTE)).isInstanceOf(QueueResult.ScheduleChanged.class);
        group.forget();

        pass(60_000);
        pass(59_999);

        assertThat(ready(jobs)).isEqualTo(10_000);
        assertThat(group.appended()).hasSize(20);
    }

    @Test
    void queueWithoutMemoryIsRetriedAndDoesNotBlockAnother() {
        var other = queue("other");
        define(jobs, "s", EVERY_MINUTE);
        define(other, "s", EVERY_MINUTE);
        // The entry of both queues is refused, and then that of one queue.
        group.failNext(() -> new NoRoomException(NoRoomException.Resource.MEMORY, "full"));
        group.failNext(() -> new NoRoomException(NoRoomException.Resource.MEMORY, "full"));

        pass(60_000);
        assertThat(ready(jobs) + ready(other)).isOne();

        pass(1_000);
        assertThat(List.of(ready(jobs), ready(other))).containsOnly(1L);
    }

    @Test
    void zoneThatTheLeaderLacksDoesNotBlockOtherSchedules() {
        define(jobs, "a", new Timing("* * * * *", 0, "Mars/Olympus"));
        define(jobs, "b", EVERY_MINUTE);

        pass(60_000);

        assertThat(ready(jobs)).isOne();
    }

    @Test
    void gaugesShowLatenessAndRepeatedSkips() {
        var meters = new SimpleMeterRegistry();
        var gauges = ScheduleConfiguration.gauges(meters, () -> Instant.ofEpochMilli(now));
        define(jobs, "s", EVERY_MINUTE);
        submit(new QueueCommand.Pause(jobs, true, false, 0));
        pass(60_000);
        pass(130_000);

        gauges.update(ScheduleOperations.scan(List.of(group), DataGroup::ask));

        assertThat(meters.get("holdfast.schedule.lateness").gauge().value()).isEqualTo(10);
        assertThat(meters.get("holdfast.schedules.skipping").gauge().value()).isEqualTo(1);
        var paused = meters.get("holdfast.schedule.occurrences").tags("queue", "jobs", "outcome", "queue-paused");
        assertThat(paused.gauge().value()).isEqualTo(2);
    }
}
