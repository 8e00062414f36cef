package io.holdfast.raft;

import static io.holdfast.queue.shard.QueuePrimitive.QUEUES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.DataGroup;
import io.holdfast.cluster.NoRoomException;
import io.holdfast.cluster.StateMemory.Subscriber;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.Publication;
import io.holdfast.queue.QueueResult.Published;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Shard;
import io.holdfast.queue.Subscription.WhenFull;
import io.holdfast.queue.TopicName;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Publishes through a node whose memory is taken by a subscription that nobody reads. */
@Slow
class TopicMemoryTest {

    private static Result submit(DataGroup group, Command command) {
        var request = new Request(null, 0, null, null, command, FeatureBound.CURRENT, 0);
        return LocalCluster.acrossElections(() -> group.submit(request).result());
    }

    private static void subscribe(DataGroup group, String queue, WhenFull whenFull, String pattern) {
        var settings = SettingsVariant.settings().topic("t", whenFull, pattern).build();
        var shard = new Shard(new QueueName(queue), 0);
        submit(group, new QueueCommand.Configure(shard, 1, 1, settings, FeatureBound.CURRENT));
    }

    private static Publication publish(DataGroup group, String subject, int count) {
        var entry = new PublishCommand.Entry(subject, new NewMessage("g", null, 0, 0, 0, 0, Payload.NONE), false);
        var command = new PublishCommand(new TopicName("t"), Collections.nCopies(count, entry), 2);
        return ((Published) submit(group, command)).messages().getFirst();
    }

    @Test
    void subscriberWithoutMemorySkipsWhileOthersContinue(@TempDir Path data) throws IOException {
        try (var cluster = new LocalCluster(data, 1, List.of(QUEUES)).startAll()) {
            Eventually.until(
                    () -> cluster.raftNode("n1").clusterMembership().features().agreed() == FeatureBound.CURRENT);
            var memory = cluster.raftNode("n1").memory();
            memory.identifySubscribers(queue -> new Subscriber("", queue.name().equals("tap")));
            var group = cluster.group("n1", 0);
            subscribe(group, "tap", WhenFull.SKIP, "#");
            subscribe(group, "billing", WhenFull.REJECT, "paid");
            IntStream.range(0, 100).forEach(_ -> publish(group, "viewed", 100));
            long used = cluster.raftNode("n1").groups().stream()
                    .mapToLong(each -> each.state().heapBytes())
                    .sum();

            cluster.memory(_ -> used * 100 / 87);
            Eventually.until(memory::isFull);
            assertThat(publish(group, "paid", 1))
                    .returns(1, Publication::queues)
                    .returns(1, Publication::skipped);

            cluster.memory(_ -> used / 2);
            Eventually.until(() -> memory.excessBytes(group.name(), 100) > 0);
            assertThat(publish(group, "viewed", 1).skipped()).isOne();
            Eventually.until(() -> isRejected(group));
        }
    }

    private static boolean isRejected(DataGroup group) {
        try {
            publish(group, "paid", 1);
            return false;
        } catch (NoRoomException _) {
            return true;
        }
    }
}
