package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static io.holdfast.queue.shard.QueueFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.ScheduleDefinition.Overlap;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.service.Envelope;
import io.holdfast.queue.service.OutgoingMessages;
import io.holdfast.testing.Concurrent;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The cases of {@code overlap: skip} that {@link QueueModelTest} does not reach: real envelopes and large backlogs. */
@Concurrent
class ScheduleRunsTest {

    private static final NewMessage MESSAGE =
            OutgoingMessages.of(Envelope.of("text/plain", Map.of("city", "Köln", "schedule", "nightly"), new byte[1]));

    private final QueueFixture queue = new QueueFixture();

    private void upgrade(int level) {
        queue.configure(new QueueFixture.SettingsBuilder().settings(), level);
    }

    private long run() {
        return queue.runSchedule(MESSAGE);
    }

    /** Leaves two dead letters and one message in flight, under the rules of the previous release. */
    private MessageLease failTwiceAndStartAgain() {
        upgrade(FeatureBound.SCHEDULES);
        queue.defineSchedule(Overlap.SKIP);
        for (int i = 0; i < 2; i++) {
            run();
            queue.settle(queue.receiveOne(), Verdict.BURY);
        }
        run();
        return queue.receiveOne();
    }

    private void redrive() {
        queue.ask(new QueueCommand.Redrive(JOBS, "task", null, null, 0));
        queue.pass(1);
    }

    @Test
    void attributeIsReadFromAnEnvelopeAndNeverFails() {
        var name = "aä€😀";
        var envelope = Envelope.of("text/plain", Map.of("a", "b", "schedule", name), new byte[0]);
        var payload = OutgoingMessages.of(envelope).payload().bytes();

        assertThat(ScheduleAttribute.of(payload)).isEqualTo(name);
        for (int length = 0; length < payload.length; length++) {
            assertThat(ScheduleAttribute.of(Arrays.copyOf(payload, length))).isNull();
        }
    }

    @Test
    void logOfThePreviousReleaseReplaysWithItsOverlap() {
        failTwiceAndStartAgain();
        redrive();

        assertThat(queue.receive(10)).hasSize(2);
    }

    @Test
    void deadLettersFromBeforeTheUpgradeDoNotOverlap() {
        var running = failTwiceAndStartAgain();
        upgrade(FeatureBound.SCHEDULE_RUNS);
        redrive();

        assertThat(queue.receive(10)).isEmpty();
        queue.reload();
        queue.ack(running);
        assertThat(queue.receive(10)).hasSize(1);
    }

    @Test
    void largeBacklogRunsInOrderAndDoesNotBlockOtherMessages() {
        upgrade(FeatureBound.SCHEDULE_RUNS);
        queue.defineSchedule(Overlap.ALLOW);
        var runs =
                LongStream.range(0, QueueLimits.SWEEP_MAX + 10).map(_ -> run()).toArray();
        long other = queue.send(QueueFixture.newMessage(null));
        queue.defineSchedule(Overlap.SKIP);

        var running = queue.receive(10);
        assertThat(numbers(queue.receive(10))).containsExactly(other);
        for (long expected : runs) {
            assertThat(numbers(running)).containsExactly(expected);
            queue.ack(running.getFirst());
            running = queue.receive(10);
        }
        assertThat(running).isEmpty();
    }
}
