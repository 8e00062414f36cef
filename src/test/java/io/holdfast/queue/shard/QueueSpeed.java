package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;

import io.holdfast.core.Payload;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.testing.DiscardingKeyValueStore;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/**
 * Measures the processor time to send, receive and ack a message behind a backlog, with a key-value store that costs
 * nothing. It is a program and not a test, because results on a busy machine mean nothing.
 */
final class QueueSpeed {

    private static final int MESSAGES = 300_000;
    private static final int ROUNDS = 5;
    private static final int GROUPS = 1_000;
    private static final List<Integer> DEPTHS = List.of(0, 1_000_000);
    private static final Payload PAYLOAD = new Payload(new byte[100]);

    private QueueSpeed() {}

    public static void main(String[] arguments) {
        for (int depth : DEPTHS) {
            tell("alone", depth, 1, _ -> new NewMessage(null, null, 0, 0, 0, 0, PAYLOAD));
            tell("alone, ten at a time", depth, 10, _ -> new NewMessage(null, null, 0, 0, 0, 0, PAYLOAD));
            tell("in a group", depth, 1, i -> new NewMessage("group-" + i % GROUPS, null, 0, 0, 0, 0, PAYLOAD));
            tell(
                    "with an id",
                    depth,
                    1,
                    i -> new NewMessage(null, "0123456789012345678901234567-" + i, i, 0, 0, 0, PAYLOAD));
        }
    }

    private static void tell(String kind, int depth, int batch, LongFunction<NewMessage> newMessages) {
        var fixture = new QueueFixture(new DiscardingKeyValueStore(), builder -> {
            builder.deduplication = 1_000;
            return builder;
        });
        long sent = 0;
        for (; sent < depth; sent++) {
            fixture.ask(new Send(JOBS, List.of(newMessages.apply(sent))));
            fixture.passUnseen(1);
        }
        long nanos = 0;
        for (int round = 0; round < ROUNDS; round++) {
            long begun = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            for (int i = 0; i < MESSAGES; i += batch, sent += batch) {
                live(
                        fixture,
                        LongStream.range(sent, sent + batch)
                                .mapToObj(newMessages)
                                .toList());
            }
            nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - begun;
        }
        System.out.printf("%s, %,d before it: %d nanoseconds a message%n", kind, depth, nanos / MESSAGES);
    }

    private static void live(QueueFixture fixture, List<NewMessage> newMessages) {
        fixture.passUnseen(1);
        fixture.ask(new Send(JOBS, newMessages));
        var delivered =
                (Delivered) fixture.ask(new Receive(JOBS, newMessages.size(), QueueFixture.BYTES_MAX, 0, "", 7));
        fixture.ask(new Settle(
                JOBS,
                delivered.leases().stream()
                        .map(lease -> QueueFixture.settlement(lease, Verdict.ACK, Settlement.BY_QUEUE, null))
                        .toList()));
        fixture.happened();
    }
}
