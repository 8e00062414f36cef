package io.holdfast.queue.shard;

import static io.holdfast.queue.SettingsVariant.settings;
import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause.Directions;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.BlockedAge;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.ScheduleDefinition.Overlap;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.WaitReason;
import io.holdfast.testing.Concurrent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every reason for which a message waits unintentionally raises an age that an alert reads. */
@Concurrent
class WaitingAgeTest {

    private static final long WAIT = 20_000;
    private static final DeliveryRate ONE_A_MINUTE = DeliveryRate.of(1, 60_000);

    private final QueueFixture queue = new QueueFixture();

    @ParameterizedTest
    @EnumSource
    void everyReasonRaisesAnAge(WaitReason reason) throws IOException {
        queue.configure(settingsFor(reason));
        send(reason);
        long waiting = send(reason);
        cause(reason, queue.receiveOne()).run();

        queue.pass(WAIT);

        assertThat(queue.message(waiting).waiting().reason()).isEqualTo(reason);
        assertThat(alertedAge()).isEqualTo(WAIT);
    }

    @Test
    void lowPriorityAgesWhileItsGroupDelivers() throws IOException {
        queue.configure(settings().concurrency(2).build());
        queue.send(QueueFixture.newMessage("a", 1, 0));
        queue.pass(WAIT);
        queue.send(QueueFixture.newMessage("a", 9, 0));

        assertThat(alertedAge()).isEqualTo(WAIT);
    }

    @Test
    void delayOfASenderRaisesNoAge() throws IOException {
        queue.configure(settings().build());
        queue.send(QueueFixture.newMessage("a", 0, 2 * WAIT));
        queue.send("a");
        queue.pass(WAIT);

        assertThat(alertedAge()).isZero();
    }

    private long send(WaitReason reason) {
        if (reason != WaitReason.SCHEDULE_OVERLAP) {
            return queue.send("a");
        }
        queue.defineSchedule(Overlap.ALLOW);
        return queue.runSchedule(QueueFixture.newMessage(null));
    }

    private static QueueSettings settingsFor(WaitReason reason) {
        var base = new QueueFixture.SettingsBuilder();
        base.inFlightMax = 1;
        return switch (reason) {
            case PAUSED, GROUP_PAUSED, GROUP_ORDER, GROUP_DELAY, SCHEDULE_OVERLAP ->
                settings().build();
            case IN_FLIGHT_LIMIT -> settings().concurrency(8).of(base.settings());
            case RATE -> settings().rate(ONE_A_MINUTE).build();
            case GROUP_CONCURRENCY -> settings().concurrency(1).build();
            case GROUP_RATE -> settings().concurrency(8).groupRate(ONE_A_MINUTE).build();
        };
    }

    private Runnable cause(WaitReason reason, MessageLease first) {
        return switch (reason) {
            case IN_FLIGHT_LIMIT, GROUP_ORDER, GROUP_CONCURRENCY -> () -> {};
            case RATE, GROUP_RATE -> () -> queue.ack(first);
            case SCHEDULE_OVERLAP ->
                () -> {
                    queue.defineSchedule(Overlap.SKIP);
                    queue.receive(1);
                };
            case GROUP_DELAY ->
                () -> queue.settle(QueueFixture.settlement(first, Settlement.Verdict.FAIL, 2 * WAIT, null));
            case PAUSED, GROUP_PAUSED ->
                () -> {
                    queue.ack(first);
                    var group = reason == WaitReason.PAUSED ? null : first.group();
                    queue.ask(new QueueCommand.Pause(JOBS, false, true, 0, Directions.BOTH, group));
                };
        };
    }

    /** The highest age among the gauges that the alert rules mention. */
    private long alertedAge() throws IOException {
        var rules = Files.readString(Path.of("docker/prometheus/rules.yml"));
        var blocked = (BlockedAge) queue.machine().query(new QueueQuery.OldestBlocked(JOBS, ""), queue.now());
        return Math.max(
                rules.contains("holdfast_queue_oldest_ready_seconds")
                        ? queue.view().oldestReadyMillis()
                        : 0,
                rules.contains("holdfast_queue_oldest_blocked_seconds") ? blocked.millis() : 0);
    }
}
