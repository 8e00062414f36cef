package io.holdfast.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.StateMemory.Subscriber;
import io.holdfast.cluster.UsageTally;
import io.holdfast.core.Command;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.LimitConsumer;
import io.holdfast.core.Owner;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.lock.LockCommand;
import io.holdfast.lock.LockMode;
import io.holdfast.lock.LockName;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.Shard;
import io.holdfast.queue.TopicName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Uses a limit of 100 bytes, so sizes are percentages. */
class MemorySharesTest {

    private static final Command SEND = new QueueCommand.Send(
            new Shard(new QueueName("any"), 0), List.of(new NewMessage(null, null, 0, 0, 0, 0, Payload.NONE)));
    private static final Command ACQUIRE =
            new LockCommand.Acquire(new LockName("any"), new Owner(new SessionId(0, 1), ""), LockMode.X, 0, 0);

    private final MemoryShares shares = new MemoryShares();
    private final UsageTally tally = new UsageTally();

    private boolean admits(String principal, Command command, Set<LimitConsumer> consumers, int used) {
        shares.update(tally);
        var request = new Request(new IdempotencyKey(principal, "k"), 0, null, command);
        boolean isAdmitted = shares.refusal(request, consumers, used, 100) == null;
        if (isAdmitted) {
            shares.admitted(request, consumers);
        }
        return isAdmitted;
    }

    private boolean sends(String principal, String queue, int used) {
        return admits(principal, SEND, Set.of(LimitConsumer.queue(queue)), used);
    }

    private boolean locks(String principal, int used) {
        return admits(principal, ACQUIRE, Set.of(), used);
    }

    @Test
    void largeQueueIsStoppedFirstThenAllDataThenLocks() {
        tally.heap(LimitConsumer.queue("large"), 80);

        assertThat(sends("", "large", 84)).isTrue();
        assertThat(sends("", "large", 85)).isFalse();
        assertThat(sends("", "small", 94)).isTrue();
        assertThat(sends("", "small", 95)).isFalse();
        assertThat(locks("", 99)).isTrue();
        assertThat(locks("", 100)).isFalse();
    }

    @Test
    void principalWithManySmallQueuesDoesNotStopAnother() {
        int used = MemoryShares.TRACKED_PERCENT;
        while (sends("bulk", "queue-" + used, used)) {
            tally.heap(LimitConsumer.queue("queue-" + used++), 1);
        }

        assertThat(used).isEqualTo(MemoryShares.SHARED_PERCENT);
        assertThat(sends("billing", "invoices", used)).isTrue();
        assertThat(locks("bulk", used)).isTrue();
    }

    @Test
    void principalWithManyLocksDoesNotStopABusyOne() {
        tally.heap(LimitConsumer.sessionsOf("bulk"), 65);
        tally.heap(LimitConsumer.keysOf("billing"), 20);

        assertThat(locks("bulk", 85)).isFalse();
        assertThat(locks("billing", 85)).isTrue();
        assertThat(sends("billing", "invoices", 85)).isTrue();
    }

    @Test
    void principalWhoseKeysFillTheMemoryIsRefusedNewWork() {
        tally.heap(LimitConsumer.keysOf("bulk"), 85);

        assertThat(locks("bulk", 85)).isFalse();
        assertThat(sends("bulk", "jobs", 85)).isFalse();
        assertThat(sends("billing", "jobs", 85)).isTrue();
    }

    @Test
    void stalledSubscriberSkipsAndOnlyItsCreatorIsCharged() {
        var tap = LimitConsumer.queue("tap");
        var billing = LimitConsumer.queue("billing");
        var subscribers = Map.of(tap, new Subscriber("dev", true), billing, new Subscriber("dev", false));
        shares.identifySubscribers(subscribers::get);
        var entry = new PublishCommand.Entry("", new NewMessage(null, null, 0, 0, 0, 0, Payload.NONE), false);
        var command = new PublishCommand(new TopicName("t"), List.of(entry), 2);
        var publish = new Request(new IdempotencyKey("shop", "k"), 0, null, null, command, FeatureBound.ISOLATION, 0);
        shares.admitted(publish, subscribers.keySet());
        tally.heap(tap, 70);
        shares.update(tally);

        assertThat(shares.mustSkip(publish, tap, 79, 100)).isFalse();
        assertThat(shares.mustSkip(publish, tap, 80, 100)).isTrue();
        assertThat(shares.mustSkip(publish, billing, 90, 100)).isFalse();
        assertThat(shares.refusal(publish, subscribers.keySet(), 90, 100)).isNull();
        assertThat(sends("shop", "mail", 90)).isTrue();
        assertThat(sends("dev", "scratch", 90)).isFalse();
        assertThat(sends("shop", "tap", 90)).isFalse();
    }
}
