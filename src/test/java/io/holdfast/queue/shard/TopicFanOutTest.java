package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessagingCommand;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.ShardView;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Publication;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Shard;
import io.holdfast.queue.Subscription.WhenFull;
import io.holdfast.queue.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the limits and the growth of publications. */
class TopicFanOutTest {

    private final QueueMachine machine = new QueueMachine(new InMemoryKeyValueStore());
    private long sequence;

    private QueueResult apply(MessagingCommand command, int level) {
        return machine.apply(new Stamp(++sequence, 0), command, level).result();
    }

    private static Shard shard(String name) {
        return new Shard(new QueueName(name), 0);
    }

    private void subscribe(String prefix, int count, WhenFull whenFull, String pattern) {
        var settings = SettingsVariant.settings().topic("t", whenFull, pattern).build();
        int level = FeatureBound.CURRENT;
        for (int i = 0; i < count; i++) {
            apply(new QueueCommand.Configure(shard(prefix + i), sequence + 1, 1, settings, level), level);
        }
    }

    private static PublishCommand batch(int count, int bytes, @Nullable String id) {
        var message = new NewMessage(null, id, 0, 0, 0, 0, new Payload(new byte[bytes]));
        var entry = new PublishCommand.Entry("a", message, false);
        return new PublishCommand(new TopicName("t"), Collections.nCopies(count, entry), 0);
    }

    private Publication publish(PublishCommand command) {
        return ((Published) apply(command, FeatureBound.ISOLATION)).messages().getLast();
    }

    private long skipped(String queue) {
        return ((ShardView) machine.query(new QueueQuery.OfShard(shard(queue)), 0))
                .counts()
                .skipped();
    }

    @Test
    void fullBatchAndLargestMessageFitAllPermanentSubscriptionsFromLevel7() {
        subscribe("q", QueueLimits.SUBSCRIPTIONS_MAX, WhenFull.REJECT, "#");

        for (var command : List.of(batch(100, 10, null), batch(1, QueueLimits.PAYLOAD_BYTES_MAX, null))) {
            assertThat(apply(command, FeatureBound.TOPICS)).isInstanceOf(QueueResult.TooManyCopies.class);
            assertThat(publish(command).queues()).isEqualTo(QueueLimits.SUBSCRIPTIONS_MAX);
        }
    }

    @Test
    void newestSubscribersSkipCopiesBeyondTheLimit() {
        subscribe("old", 99, WhenFull.SKIP, "#");
        subscribe("new", 1, WhenFull.SKIP, "#");
        subscribe("required", 1, WhenFull.REJECT, "#");

        assertThat(publish(batch(1, QueueLimits.PAYLOAD_BYTES_MAX, null)).queues())
                .isEqualTo(100);
        assertThat(skipped("new0")).isOne();
    }

    @Test
    void onlyASubscriberThatSkipsCanBeLeftOut() {
        subscribe("tap", 1, WhenFull.SKIP, "#");
        var command = batch(1, 1, null).skipping(List.of(LimitConsumer.queue("tap0"), LimitConsumer.queue("q0")));
        assertThat(machine.growsBy(command)).isFalse();

        subscribe("q", 1, WhenFull.REJECT, "#");

        assertThat(machine.growsBy(command)).isTrue();
        assertThat(publish(command).queues()).isOne();
        assertThat(skipped("tap0")).isOne();
    }

    @Test
    void duplicatesAndUnmatchedQueuesDoNotGrow() {
        subscribe("a", 1, WhenFull.REJECT, "a");
        subscribe("b", 1, WhenFull.REJECT, "b");
        var command = batch(1, 1, "id");
        var messages = List.of(command.messages().getFirst().message());
        var growing = new ArrayList<String>();
        machine.countGrowth(command, (_, queue, _) -> growing.add(queue.value()));

        publish(command);

        assertThat(growing).containsExactly("a0");
        assertThat(machine.growsBy(command)).isFalse();
        assertThat(machine.growsBy(new QueueCommand.Send(shard("a0"), messages)))
                .isFalse();
        assertThat(machine.growsBy(new QueueCommand.Send(shard("b0"), messages)))
                .isTrue();
    }
}
