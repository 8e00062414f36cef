package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static io.holdfast.queue.shard.QueueFixture.VISIBILITY;
import static io.holdfast.queue.shard.QueueFixture.numbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Settlement.Verdict;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests each rule of feature level 4 together with the earlier behaviour, which old logs need to replay unchanged. */
class RevisedRulesTest {

    private static final long DAY = 86_400_000;

    private static QueueFixture fixture(boolean revised, Consumer<QueueFixture.SettingsBuilder> settings) {
        return new QueueFixture(builder -> with(builder, revised, settings));
    }

    private static QueueFixture.SettingsBuilder with(
            QueueFixture.SettingsBuilder builder, boolean revised, Consumer<QueueFixture.SettingsBuilder> settings) {
        builder.level = revised ? FeatureBound.REVISED_RULES : FeatureBound.FIRST;
        builder.backoff = 0;
        settings.accept(builder);
        return builder;
    }

    @ParameterizedTest
    @CsvSource({"false, 1, 3", "false, 2, 3", "true, 1, 1", "true, 2, 1"})
    void consumerCrashCountsAsAFailureOnlyForTheFirstMessage(boolean revised, int failuresMax, int dead) {
        var fixture = fixture(revised, builder -> builder.failuresMax = failuresMax);
        IntStream.range(0, 3).forEach(_ -> fixture.send("a"));

        for (int i = 0; i < failuresMax; i++) {
            fixture.receive(10);
            fixture.pass(VISIBILITY);
        }

        assertThat(fixture.view().dead()).isEqualTo(dead);
        assertThat(fixture.receive(10)).hasSize(3 - dead).allMatch(lease -> lease.failures() == 0);
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "true, 1"})
    void messagesReleasedBehindAFailingMessageKeepTheirAttempts(boolean revised, int dead) {
        var fixture = fixture(revised, builder -> builder.attemptsMax = builder.failuresMax);
        IntStream.range(0, 3).forEach(_ -> fixture.send("a"));

        for (int i = 0; i < 3; i++) {
            var batch = fixture.receive(10);
            fixture.fail(batch.getFirst());
            batch.stream().skip(1).forEach(lease -> fixture.settle(lease, Verdict.RELEASE));
        }

        assertThat(fixture.view().dead()).isEqualTo(dead);
    }

    @ParameterizedTest
    @CsvSource({"false, 0, 1", "true, 1, 0"})
    void aNewRetentionAppliesToExistingDeadLetters(boolean revised, int afterRaising, int afterLowering) {
        assertThat(deadAfterChange(revised, 2_000, DAY)).isEqualTo(afterRaising);
        assertThat(deadAfterChange(revised, 0, 2_000)).isEqualTo(afterLowering);
    }

    /** The message is dead-lettered under the original rules, as before an upgrade. */
    private static long deadAfterChange(boolean revised, long before, long after) {
        var fixture = fixture(false, builder -> builder.dead = before);
        fixture.send((String) null);
        fixture.settle(fixture.receiveOne(), Verdict.BURY);
        fixture.configure(builder -> with(builder, revised, changed -> changed.dead = after));
        fixture.pass(3_000);
        assertThat(fixture.view().counts().deadExpired())
                .isEqualTo(revised ? 1 - fixture.view().dead() : 0);
        return fixture.view().dead();
    }

    @ParameterizedTest
    @CsvSource({"false, STALE", "true, DONE"})
    void aLateAcknowledgementRemovesTheDeadLetter(boolean revised, SettleOutcome expected) {
        var fixture = fixture(revised, builder -> builder.failuresMax = 1);
        fixture.send((String) null);
        var lease = fixture.receiveOne();
        fixture.pass(VISIBILITY);

        assertThat(fixture.settle(lease, Verdict.EXTEND)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.ack(lease)).isEqualTo(expected);
    }

    @Test
    void redriveFiltersByLastFailureAndRestartsThePerMessageTtl() {
        var fixture = fixture(true, builder -> builder.failuresMax = 1);
        long number = fixture.send(new NewMessage(null, null, 0, 0, 0, 10_000, new Payload(new byte[1])));
        fixture.settle(QueueFixture.settlement(fixture.receiveOne(), Verdict.FAIL, 0, "db timeout"));

        fixture.ask(new QueueCommand.Redrive(JOBS, "task", null, "db", 0));
        fixture.pass(0);

        assertThat(fixture.message(number).ttlRemainingMillis()).isEqualTo(10_000);
        assertThat(fixture.view().lastRedrive().progress().redriven()).isEqualTo(1);
    }

    @Test
    void shardsShareTheRateOfARedrive() {
        var fixture = fixture(true, builder -> builder.shards = 4);
        IntStream.range(0, 10).forEach(_ -> fixture.send((String) null));
        fixture.receive(10).forEach(lease -> fixture.settle(lease, Verdict.BURY));

        fixture.ask(new QueueCommand.Redrive(JOBS, "task", null, null, 1, 4));
        IntStream.range(0, 79).forEach(_ -> fixture.pass(100));

        assertThat(fixture.view().ready()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"4, 4", "10, 4", "7, 3", "20000, 64"})
    void perShardLimitsAddUpToTheQueueLimit(long limit, int shards) {
        var builder = new QueueFixture.SettingsBuilder();
        builder.shards = shards;

        assertThat(IntStream.range(0, shards)
                        .mapToLong(shard -> builder.settings().share(limit, shard))
                        .sum())
                .isEqualTo(limit);
    }

    @Test
    void deduplicationIdIsReservedWhileItsMessageIsPending() {
        var fixture = fixture(true, builder -> builder.deduplicationMode = QueueSettings.DeduplicationMode.PENDING);
        var job = new NewMessage(null, "job", 7, 0, 0, 0, new Payload(new byte[1]));
        long first = fixture.send(job);
        fixture.pass(DAY);
        var lease = fixture.receiveOne();
        assertThat(fixture.send(job)).as("in flight").isEqualTo(first);

        fixture.ack(lease);
        long second = fixture.send(job);
        fixture.ask(new QueueCommand.Cancel(JOBS, second));
        long third = fixture.send(job);
        fixture.settle(fixture.receiveOne(), Verdict.BURY);
        long fourth = fixture.send(job);
        fixture.ask(new QueueCommand.Cancel(JOBS, third));

        assertThat(List.of(first, second, third, fourth)).doesNotHaveDuplicates();
        assertThat(fixture.send(job)).as("after the dead letter has gone").isEqualTo(fourth);
        assertThat(numbers(fixture.receive(10))).containsExactly(fourth);
    }
}
