package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.Settlement.Verdict;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that deduplication ids are reserved on every path, and are freed without further sends. */
class IdReservationTest {

    private static final QueueSettings PENDING =
            pending(new QueueFixture.SettingsBuilder()).settings();

    private final QueueFixture queue = new QueueFixture(new InMemoryKeyValueStore(), new BacklogPaging.Size(10, 10));

    private static QueueFixture.SettingsBuilder pending(QueueFixture.SettingsBuilder builder) {
        builder.deduplicationMode = QueueSettings.DeduplicationMode.PENDING;
        return builder;
    }

    private SendOutcome send(String id) {
        return queue.sent(new NewMessage(null, id, 7, 0, 0, 0, Payload.NONE))
                .messages()
                .getFirst()
                .fate();
    }

    private void redrive() {
        queue.ask(new QueueCommand.Redrive(JOBS, "task", null, null, 0));
        queue.pass(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deadLetterIsRedrivenOnlyOnceItsIdIsFree(boolean isFromEarlierRelease) {
        if (isFromEarlierRelease) {
            queue.configure(IdReservationTest::pending);
        } else {
            queue.configure(PENDING);
        }
        send("x");
        queue.settle(queue.receiveOne(), Verdict.BURY);
        queue.configure(PENDING);
        assertThat(send("x")).isEqualTo(SendOutcome.SENT);

        redrive();
        var leases = queue.receive(10);
        assertThat(leases).hasSize(1);
        queue.ack(leases.getFirst());
        redrive();

        assertThat(queue.view().ready()).isEqualTo(1);
        assertThat(send("x")).isEqualTo(SendOutcome.DUPLICATE);
    }

    @Test
    void idsSurviveChangesOfTheMode() {
        queue.configure(QueueSettings.DEFAULT);
        int last = QueueLimits.DEADLINES_MAX + 500;
        IntStream.rangeClosed(0, last).forEach(i -> send("id-" + i));
        queue.ack(queue.receiveOne());

        queue.configure(PENDING);
        assertThat(send("id-" + last)).as("before its conversion").isEqualTo(SendOutcome.DUPLICATE);
        queue.pass(3_600_000);
        assertThat(send("id-500")).isEqualTo(SendOutcome.DUPLICATE);
        assertThat(send("id-0")).isEqualTo(SendOutcome.SENT);

        queue.configure(QueueSettings.DEFAULT);
        queue.reload();
        assertThat(send("id-0")).isEqualTo(SendOutcome.DUPLICATE);
    }

    @Test
    void idleQueueFreesExpiredIds() {
        queue.configure(QueueSettings.DEFAULT);
        for (int i = 0; i < 20_000; i++) {
            send("id-" + i);
            queue.ask(new QueueCommand.Purge(JOBS, List.of(MessageState.READY), 0, 0));
        }
        assertThat(queue.view().flow().deduplicationIds()).isEqualTo(20_000);

        queue.pass(QueueSettings.DEFAULT.deduplicationMillis() + 1_000);

        assertThat(queue.view().flow().deduplicationIds()).isZero();
        assertThat(queue.machine().heapBytes()).isLessThan(30_000);
        assertThat(queue.machine().nextDeadline()).isEmpty();
    }
}
