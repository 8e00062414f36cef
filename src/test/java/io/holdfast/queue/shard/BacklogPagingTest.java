package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static io.holdfast.queue.shard.QueueFixture.newMessage;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Cancel;
import io.holdfast.queue.QueueCommand.Configure;
import io.holdfast.queue.QueueCommand.Purge;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Redrive;
import io.holdfast.queue.QueueCommand.Reschedule;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Sent;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Rows;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import io.holdfast.testing.Slow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests paging with long backlogs, which {@link QueueModelTest} does not have. */
@Slow
@Randomized
class BacklogPagingTest {

    private static final int BATCH = QueueLimits.BATCH_MAX;
    private static final int STEPS = 3_000;
    private static final BacklogPaging.Size ALL_IN_MEMORY = new BacklogPaging.Size(Integer.MAX_VALUE / 2, 1);
    private static final List<Verdict> VERDICTS =
            List.of(Verdict.ACK, Verdict.ACK, Verdict.ACK, Verdict.UNSEEN, Verdict.RELEASE, Verdict.FAIL, Verdict.BURY);

    /** Two replicas: the first has everything in memory, the second pages out and is restarted from time to time. */
    private static final class Pair {

        private final InMemoryKeyValueStore storage = new InMemoryKeyValueStore();
        private final BacklogPaging.Size size;
        private final QueueMachine whole = new QueueMachine(new InMemoryKeyValueStore(), ALL_IN_MEMORY);
        private QueueMachine paged;
        private long sequence;
        private long now = 1;

        Pair(BacklogPaging.Size size) {
            this.size = size;
            this.paged = new QueueMachine(storage, size);
            ask(new Configure(JOBS, 1, 1, new QueueFixture.SettingsBuilder().settings()));
        }

        QueueResult ask(QueueCommand command) {
            now += 7;
            if (whole.nextDeadline().orElse(Long.MAX_VALUE) <= now) {
                var at = new Stamp(++sequence, now);
                assertThat(paged.timePassed(at)).isEqualTo(whole.timePassed(at));
            }
            var at = new Stamp(++sequence, now);
            var expected = whole.apply(at, command);
            assertThat(paged.apply(at, command)).isEqualTo(expected);
            assertThat(paged.nextDeadline()).isEqualTo(whole.nextDeadline());
            return expected.result();
        }

        void restart() {
            var rows = new Rows();
            paged.save(rows);
            var expected = new Rows();
            whole.save(expected);
            assertThat(rows).isEqualTo(expected);
            paged = new QueueMachine(storage, size);
            paged.load(rows.source(), QueuePrimitive.QUEUES.snapshotVersion());
        }
    }

    @Test
    void resultsDoNotDependOnWhatIsPagedOut() {
        Seeds.count(1).thorough(6).soak(300).forEach(seed -> {
            var seededRandom = new SeededRandom(seed);
            var pair = new Pair(
                    new BacklogPaging.Size(1_000 + seededRandom.below(4_000), 300 + seededRandom.below(1_500)));
            var numbers = new ArrayList<Long>();
            for (int step = 0; step < STEPS; step++) {
                int sends = step < STEPS / 3 ? 70 : 20;
                if (seededRandom.percent(sends)) {
                    send(pair, seededRandom, numbers);
                } else if (seededRandom.percent(90)) {
                    receiveAndSettle(pair, seededRandom);
                } else {
                    lookAfter(pair, seededRandom, numbers);
                }
            }
            pair.restart();
        });
    }

    private static void send(Pair pair, SeededRandom seededRandom, List<Long> numbers) {
        var newMessage = seededRandom.percent(90)
                ? newMessage(null)
                : newMessage(null, seededRandom.below(2), seededRandom.percent(50) ? seededRandom.below(5_000) : 0);
        var sent = (Sent) pair.ask(new Send(JOBS, Collections.nCopies(BATCH, newMessage)));
        numbers.add(sent.messages().get(seededRandom.below(BATCH)).message());
    }

    private static void receiveAndSettle(Pair pair, SeededRandom seededRandom) {
        var receive = new Receive(JOBS, BATCH, QueueFixture.BYTES_MAX, 1_000, "", 1);
        var leases = ((Delivered) pair.ask(receive)).leases();
        var settlements = leases.stream()
                .filter(_ -> seededRandom.percent(98))
                .map(lease -> QueueFixture.settlement(
                        lease,
                        seededRandom.percent(90) ? Verdict.ACK : seededRandom.pick(VERDICTS),
                        Settlement.BY_QUEUE,
                        null))
                .toList();
        if (!settlements.isEmpty()) {
            pair.ask(new Settle(JOBS, settlements));
        }
    }

    private static void lookAfter(Pair pair, SeededRandom seededRandom, List<Long> numbers) {
        long number = numbers.isEmpty() ? 1 : seededRandom.pick(numbers);
        switch (seededRandom.below(5)) {
            case 0 -> pair.ask(new Cancel(JOBS, number));
            case 1 -> pair.ask(new Reschedule(JOBS, number, seededRandom.below(3_000), -1));
            case 2 -> pair.ask(new Redrive(JOBS, "task", null, null, 0));
            case 3 -> pair.ask(new Purge(JOBS, List.of(MessageState.READY), 0, number));
            default -> pair.restart();
        }
    }

    /** During recovery, dead letters are scattered among many paged-out messages, so that sparse chunks are emptied. */
    @Test
    void pagesMayBeLargerThanTheResidentPart() {
        var pair = new Pair(new BacklogPaging.Size(100, 5_000));
        int batches = 60;
        for (int i = 0; i < batches; i++) {
            pair.ask(new Send(JOBS, Collections.nCopies(BATCH, newMessage(null))));
        }
        var received = new ArrayList<List<MessageLease>>();
        for (int i = 0; i < batches; i++) {
            var receive = new Receive(JOBS, BATCH, QueueFixture.BYTES_MAX, 1_000_000, "", 1);
            received.add(((Delivered) pair.ask(receive)).leases());
        }
        for (var leases : received) {
            pair.ask(new Settle(
                    JOBS,
                    leases.stream()
                            .filter(lease -> lease.message() % 40 != 1)
                            .map(lease -> QueueFixture.settlement(
                                    lease,
                                    lease.message() % 40 == 0 ? Verdict.BURY : Verdict.UNSEEN,
                                    Settlement.BY_QUEUE,
                                    null))
                            .toList()));
        }

        pair.restart();

        pair.ask(new Redrive(JOBS, "task", null, null, 0));
        pair.ask(new Purge(JOBS, List.of(MessageState.values()), 0, 0));
        pair.restart();
    }

    /** New messages arrive meanwhile, and the backlog goes through many more pages than exist at any time. */
    @Test
    void aLongBacklogIsDeliveredInOrder() {
        var fixture = new QueueFixture(new InMemoryKeyValueStore(), new BacklogPaging.Size(2_000, 900));
        int backlog = 500;
        int late = 2_500;
        for (int i = 0; i < backlog; i++) {
            send(fixture);
        }

        long last = 0;
        for (int i = 0; i < backlog + late; i++) {
            var leases = fixture.receive(BATCH);
            assertThat(leases).hasSize(BATCH);
            for (var lease : leases) {
                assertThat(lease.message()).isGreaterThan(last);
                last = lease.message();
            }
            if (i < late) {
                send(fixture);
            }
            fixture.ask(new Settle(
                    JOBS,
                    leases.stream()
                            .map(lease -> QueueFixture.settlement(lease, Verdict.ACK, Settlement.BY_QUEUE, null))
                            .toList()));
        }

        assertThat(fixture.machine().messageCount()).isZero();
    }

    private static void send(QueueFixture fixture) {
        fixture.ask(new Send(JOBS, Collections.nCopies(BATCH, newMessage(null))));
    }
}
