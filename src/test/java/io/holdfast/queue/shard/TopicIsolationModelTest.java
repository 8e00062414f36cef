package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.QueueSettings.DeduplicationMode;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.queue.Subscription.WhenFull;
import io.holdfast.queue.TopicName;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Applies the same random commands to two machines, one of which has additional subscribers. */
@Randomized
class TopicIsolationModelTest {

    private static final Seeds SEEDS = Seeds.count(40).thorough(200).soak(100_000);
    private static final int MOVES = 120;
    private static final Payload SMALL = new Payload(new byte[3]);
    private static final Payload LARGE = new Payload(new byte[QueueLimits.PAYLOAD_BYTES_MAX]);

    @Test
    void addingASubscriberThatSkipsOrDoesNotMatchChangesNothingForAnyoneElse() {
        SEEDS.forEach(seed -> new Comparison(seed, FeatureBound.ISOLATION).run());
    }

    @Test
    void comparisonDetectsTheInterferenceOfLevel6() {
        SEEDS.assertDetects("interference", 200, seed -> {
            try {
                new Comparison(seed, FeatureBound.TOPICS).run();
                return false;
            } catch (AssertionError _) {
                return true;
            }
        });
    }

    private static final class Comparison {

        private final QueueMachine plain = new QueueMachine(new InMemoryKeyValueStore());
        private final QueueMachine watched = new QueueMachine(new InMemoryKeyValueStore());
        private final List<Shard> shared = new ArrayList<>();
        private final List<Shard> all = new ArrayList<>();
        private final SeededRandom random;
        private final int level;
        private long sequence;
        private long now;

        Comparison(long seed, int level) {
            this.random = new SeededRandom(seed);
            this.level = level;
        }

        void run() {
            for (int left = 1 + random.below(4); left > 0; left--) {
                subscribe(true);
            }
            // A crowd reaches the limit on the size of all copies.
            for (int left = random.percent(10) ? 200 : 1; left > 0; left--) {
                subscribe(false);
            }
            for (int i = 0; i < MOVES; i++) {
                move(random.pick(random.percent(80) ? shared : all));
                for (var shard : shared) {
                    var query = new QueueQuery.OfShard(shard);
                    assertThat(watched.query(query, now)).isEqualTo(plain.query(query, now));
                }
            }
        }

        private void move(Shard shard) {
            switch (random.below(12)) {
                case 0 -> subscribe(false);
                case 1 -> apply(new QueueCommand.Pause(shard, random.percent(30), false, 0));
                case 2 -> {
                    now += random.below(40_000);
                    var at = new Stamp(++sequence, now);
                    plain.timePassed(at);
                    watched.timePassed(at);
                }
                case 3, 4, 5, 6 -> consume(shard);
                default -> publish();
            }
        }

        private void subscribe(boolean isShared) {
            var shard = new Shard(new QueueName(random.below(10) + "-" + all.size()), 0);
            all.add(shard);
            if (isShared) {
                shared.add(shard);
            }
            var base = new QueueFixture.SettingsBuilder();
            base.messagesMax = random.pick(List.of(1, 4, 1_000));
            base.bytesMax = random.percent(20) ? 10 : base.bytesMax;
            base.deduplicationMode = random.pick(List.of(DeduplicationMode.values()));
            var whenFull = random.pick(List.of(WhenFull.values()));
            var pattern = isShared || whenFull == WhenFull.SKIP ? random.pick(List.of("#", "#", "a.*", "b")) : "other";
            var settings =
                    SettingsVariant.settings().topic("t", whenFull, pattern).of(base.settings());
            apply(new QueueCommand.Configure(shard, all.size(), 1, settings, level));
        }

        private void consume(Shard shard) {
            var receive = new QueueCommand.Receive(shard, 100, QueueFixture.BYTES_MAX, 0, "worker", sequence);
            if (apply(receive) instanceof Delivered(var leases) && !leases.isEmpty()) {
                var acks = leases.stream()
                        .map(lease -> QueueFixture.settlement(lease, Verdict.ACK, Settlement.BY_QUEUE, null));
                apply(new QueueCommand.Settle(shard, acks.toList()));
            }
        }

        private QueueResult apply(QueueCommand command) {
            var at = new Stamp(++sequence, now);
            var result = watched.apply(at, command, level).result();
            if (shared.contains(command.shard())) {
                assertThat(result).isEqualTo(plain.apply(at, command, level).result());
            }
            return result;
        }

        private void publish() {
            boolean isLarge = random.percent(10);
            var entries = IntStream.range(0, isLarge ? 2 : random.pick(List.of(1, 1, 2, 3, 5, 40)))
                    .mapToObj(_ -> entry(isLarge ? LARGE : SMALL))
                    .toList();
            var withoutRoom = all.stream().filter(_ -> random.percent(10)).map(Shard::queue);
            var command = new PublishCommand(new TopicName("t"), entries, 0, withoutRoom.toList());
            var at = new Stamp(++sequence, now);
            assertThat(verdicts(watched.apply(at, command, level).result()))
                    .isEqualTo(verdicts(plain.apply(at, command, level).result()));
        }

        private PublishCommand.Entry entry(Payload payload) {
            var group = random.percent(50) ? "g" + random.below(2) : null;
            var id = random.percent(50) ? "id" + random.below(6) : null;
            var message = new NewMessage(group, id, random.below(2), 0, 0, 0, payload);
            return new PublishCommand.Entry(random.pick(List.of("", "a.b", "b")), message, false);
        }

        /** The result for the publisher, apart from the description of the copies. */
        private static List<String> verdicts(QueueResult result) {
            return result instanceof Published(var messages)
                    ? messages.stream()
                            .map(each -> each.refusedBy() == null ? "accepted" : each.toString())
                            .toList()
                    : List.of(result.toString());
        }
    }
}
