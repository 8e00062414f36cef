package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.core.Redistribution.OldGroup;
import io.holdfast.core.Stamp;
import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand.Configure;
import io.holdfast.queue.QueueCommand.Pause;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueQueryResult.Messages;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Shard;
import io.holdfast.queue.TopicName;
import io.holdfast.testing.InMemoryGroups;
import io.holdfast.testing.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests redistribution across several groups with different clocks; {@link QueueModelTest} covers a single group. */
class ShardRedistributionTest {

    private static final QueueName JOBS = new QueueName("jobs");
    private static final int SHARDS = 4;
    private static final long DELAY_MILLIS = 5_000;

    /**
     * A data group of the cluster that was backed up. It holds the queue's even or odd shards, under the ids 1 and 2.
     */
    private static final class Old {

        private final InMemoryKeyValueStore store = new InMemoryKeyValueStore();
        private final QueueMachine machine = new QueueMachine(store);
        private final long millis;
        private long sequence;

        private Old(int parity, long millis) {
            this.millis = millis;
            for (int number = parity; number < SHARDS; number += 2) {
                apply(new Configure(new Shard(JOBS, number), 1, 1, QueueSettings.DEFAULT));
            }
            for (int number = parity; number < SHARDS; number += 2) {
                var shard = new Shard(JOBS, number);
                apply(new Send(shard, List.of(message(number, 0, "first"), message(number, DELAY_MILLIS, "second"))));
                apply(new Receive(shard, 1, 1 << 20, 1_000, "worker", 7));
                apply(new Pause(shard, true, false, 2_000));
            }
        }

        private QueueResult apply(io.holdfast.queue.QueueCommand command) {
            return machine.apply(at(), command).result();
        }

        private Stamp at() {
            return new Stamp(++sequence, millis);
        }

        private static NewMessage message(int number, long delayMillis, String id) {
            return new NewMessage(null, id, number, 0, delayMillis, 60_000, new Payload(new byte[] {(byte) number}));
        }
    }

    private static List<MessageView> messages(QueueMachine machine, int number, long millis) {
        var peek = new QueueQuery.Peek(new Shard(JOBS, number), null, null, 0, 10, true);
        return ((Messages) machine.query(peek, millis)).messages();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 8})
    void shardsMoveToTheirGroupsAndKeepRemainingTimes(int count) {
        var olds = List.of(new Old(0, 1_000_000), new Old(1, 50));
        var last = new Stamp(100, 1_000_000);
        var groups = InMemoryGroups.of(count, last);
        var redistribution = new ShardRedistribution(groups);

        for (var old : olds) {
            var rows = new Rows();
            old.machine.save(rows);
            redistribution.add(
                    new OldGroup(new Stamp(old.sequence, old.millis), last.millis() - old.millis, old.store),
                    rows.source(),
                    1);
        }

        var machines = new ArrayList<QueueMachine>();
        for (int group = 0; group < count; group++) {
            var rows = new Rows();
            redistribution.save(group, rows);
            var machine = new QueueMachine(groups.store(group));
            machine.load(rows.source(), 1);
            machines.add(machine);
        }
        for (int number = 0; number < SHARDS; number++) {
            var old = olds.get(number % 2);
            var machine = machines.get(groups.groupOf(JOBS.value(), number));
            var shard = new Shard(JOBS, number);
            assertThat(messages(machine, number, last.millis()))
                    .hasSize(2)
                    .isEqualTo(messages(old.machine, number, old.millis))
                    .extracting(MessageView::state)
                    .containsExactly(MessageState.IN_FLIGHT, MessageState.DELAYED);
            assertThat(machine.query(new QueueQuery.OfShard(shard), last.millis()))
                    .isEqualTo(old.machine.query(new QueueQuery.OfShard(shard), old.millis));
            assertThat(machine.apply(
                                    new Stamp(200, last.millis()),
                                    new Send(shard, List.of(Old.message(number, 0, "first"))))
                            .result())
                    .as("a deduplication id of the old cluster, while sending is paused")
                    .isEqualTo(old.apply(new Send(shard, List.of(Old.message(number, 0, "first")))));
        }
        assertThat(machines.stream().mapToInt(QueueMachine::shardCount).sum()).isEqualTo(SHARDS);
    }

    @Test
    void subscriptionsStayTogetherAndRatesKeepTheirRemainingTime() {
        var rate = DeliveryRate.of(1, 10_000);
        var settings = SettingsVariant.settings()
                .topic("t")
                .concurrency(5)
                .rate(rate)
                .groupRate(rate)
                .build();
        var publish = new PublishCommand(
                new TopicName("t"), List.of(new PublishCommand.Entry("", QueueFixture.newMessage("g"), false)), 0);
        var current = new QueueFixture();
        var shards = Stream.of("a", "b", "c", "d")
                .map(name -> new Shard(new QueueName(name), 0))
                .toList();
        shards.forEach(shard -> current.ask(new Configure(shard, 2, 2, settings, FeatureBound.CURRENT)));
        current.ask(publish);
        var receive = new Receive(shards.getFirst(), 5, 1 << 20, 0, "", 7);
        current.ask(receive);
        var outdated = new QueueFixture();
        outdated.ask(new Configure(shards.getFirst(), 1, 1, settings));
        var groups = InMemoryGroups.of(8, new Stamp(100, 500_000));
        var redistribution = new ShardRedistribution(groups);

        for (var old : List.of(current, outdated)) {
            var rows = new Rows();
            old.machine().save(rows);
            redistribution.add(
                    new OldGroup(new Stamp(old.sequence(), 0), 500_000, old.keyValueStore()), rows.source(), 1);
        }

        int group = groups.groupOf("t", 0);
        var moved = new Rows();
        redistribution.save(group, moved);
        var machine = new QueueMachine(groups.store(group));
        machine.load(moved.source(), 1);
        var published =
                (Published) machine.apply(new Stamp(101, 500_000), publish).result();
        assertThat(published.messages().getFirst().queues()).isEqualTo(4);
        assertThat(machine.nextDeadline()).hasValue(510_000);
        machine.timePassed(new Stamp(102, 510_000));
        assertThat(machine.apply(new Stamp(103, 510_000), receive).result().parts())
                .isEqualTo(1);
    }
}
