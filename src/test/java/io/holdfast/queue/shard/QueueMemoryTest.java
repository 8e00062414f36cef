package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static io.holdfast.queue.shard.QueueFixture.newMessage;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.testing.DiscardingKeyValueStore;
import io.holdfast.testing.Slow;
import io.holdfast.testing.UsedHeap;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Measures the heap use of a message, with a key-value store that discards everything. */
@Slow
@Isolated
class QueueMemoryTest {

    private static final int MESSAGES = 1_000_000;
    private static final int KEPT_OF = 25;

    private static QueueFixture fixture() {
        return new QueueFixture(new DiscardingKeyValueStore(), builder -> builder);
    }

    private static QueueFixture stageWith(NewMessage newMessage) {
        var fixture = fixture();
        for (int i = 0; i < MESSAGES / QueueLimits.BATCH_MAX; i++) {
            fixture.ask(new Send(JOBS, Collections.nCopies(QueueLimits.BATCH_MAX, newMessage)));
        }
        assertThat(fixture.machine().messageCount()).isEqualTo(MESSAGES);
        return fixture;
    }

    private static NewMessage expiring(int size) {
        return new NewMessage(null, null, 0, 0, 0, 86_400_000, new Payload(new byte[size]));
    }

    @Test
    void aMessageTakesAtMostAHundredBytesWhateverItsSize() {
        long bytes = UsedHeap.keptBy(() -> stageWith(expiring(20_000)));

        assertThat(bytes / (double) MESSAGES).isBetween(60.0, 100.0);
    }

    /** Messages without a group, priority, delay or time to live are paged out, except at the head of the queue. */
    @Test
    void aLongBacklogOfPlainMessagesTakesAlmostNoMemory() {
        long bytes = UsedHeap.keptBy(() -> {
            var fixture = stageWith(newMessage(null));
            assertThat(fixture.machine().heapBytes()).isLessThan(10L * MESSAGES);
            return fixture;
        });

        assertThat(bytes / (double) MESSAGES).isLessThan(10);
    }

    @Test
    void aFewRemainingMessagesTakeLittleMemory() {
        int left = MESSAGES / KEPT_OF;

        long bytes = UsedHeap.keptBy(() -> {
            var fixture = stageWith(expiring(3));
            for (int i = 0; i < MESSAGES / QueueLimits.BATCH_MAX; i++) {
                settleMost(fixture);
            }
            assertThat(fixture.machine().messageCount()).isEqualTo(left);
            return fixture;
        });

        assertThat(bytes / (double) left).isLessThan(250);
    }

    private static void settleMost(QueueFixture fixture) {
        var receive = new Receive(JOBS, QueueLimits.BATCH_MAX, QueueFixture.BYTES_MAX, 0, "", 1);
        var leases = ((Delivered) fixture.ask(receive)).leases();
        fixture.ask(new Settle(
                JOBS,
                leases.stream()
                        .map(lease -> QueueFixture.settlement(
                                lease, lease.message() % 1024 % KEPT_OF == 12 ? Verdict.BURY : Verdict.ACK, -1, null))
                        .toList()));
        fixture.happened();
    }

    @Test
    void messageInItsOwnGroupTakesAFewHundredBytesMore() {
        int many = 200_000;

        long bytes = UsedHeap.keptBy(() -> {
            var fixture = fixture();
            for (int i = 0; i < many; i++) {
                fixture.ask(new Send(JOBS, List.of(newMessage("customer-" + i))));
            }
            fixture.happened();
            return fixture;
        });

        assertThat(bytes / (double) many).isBetween(200.0, 400.0);
    }
}
