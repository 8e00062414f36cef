package io.holdfast.queue.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.Result;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.SettingsVariant;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.queue.catalog.QueueCatalogCommand;
import io.holdfast.queue.catalog.QueueCatalogPrimitive;
import io.holdfast.queue.shard.QueuePrimitive;
import io.holdfast.web.InMemoryCoordinationGroup;
import io.holdfast.web.ParallelCalls;
import io.holdfast.web.ReplicaDataGroups;
import io.holdfast.web.SwitchableFeatureLevel;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the gauge that reveals a stuck message group. */
class QueueMetersTest {

    private static final Shard JOBS = new Shard(new QueueName("jobs"), 0);
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final String BLOCKED = "holdfast.queue.oldest.blocked";

    private final InMemoryCoordinationGroup coordination =
            new InMemoryCoordinationGroup(List.of(QueueCatalogPrimitive.CATALOG));
    private final ReplicaDataGroups groups = new ReplicaDataGroups(1, List.of(QueuePrimitive.QUEUES));
    private final ParallelCalls calls = new ParallelCalls();
    private final ShardRouter router = new ShardRouter(coordination, groups, calls, new SwitchableFeatureLevel());
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final QueueMeters meters = new QueueMeters(coordination, router, registry, 100);

    @BeforeEach
    void createQueue() {
        coordination.submit(new Request(
                null,
                0,
                null,
                new QueueCatalogCommand.Define(JOBS.queue(), QueueSettings.DEFAULT, QueueCatalogCommand.ANY_VERSION)));
        new ShardReconciler(coordination, router).reconcile(List.of(groups.group(0)));
    }

    @AfterEach
    void close() {
        calls.close();
    }

    @Test
    void messageBehindOneInFlightCountsUntilThatIsAcknowledged() {
        var first = blockGroup("a");

        assertThat(secondsAfterTenMinutes()).isBetween(600.0, 900.0);
        settle(first, Verdict.ACK, Settlement.BY_QUEUE);
        assertThat(secondsAfterTenMinutes()).isZero();
    }

    @Test
    void groupAtItsLimitCountsAsFull() {
        var settings = SettingsVariant.settings().groupMessagesMax(1).build();
        coordination.submit(new Request(
                null,
                0,
                null,
                new QueueCatalogCommand.Define(JOBS.queue(), settings, QueueCatalogCommand.ANY_VERSION)));
        new ShardReconciler(coordination, router).reconcile(List.of(groups.group(0)));
        send("a", 0);

        meters.measure();

        assertThat(registry.get("holdfast.queue.full.groups").gauge().value()).isEqualTo(1);
    }

    @Test
    void messageBehindAFailedOneCounts() {
        settle(blockGroup("a"), Verdict.FAIL, HOUR);

        assertThat(secondsAfterTenMinutes()).isBetween(600.0, 900.0);
    }

    @Test
    void messageBehindAScheduledOneDoesNotCount() {
        send("a", HOUR);
        send("a", 0);

        assertThat(secondsAfterTenMinutes()).isZero();
    }

    @Test
    void groupBeyondTheFirstPageCounts() {
        blockGroup("z");
        for (int i = 0; i < QueueLimits.SCAN_MAX; i++) {
            send("a" + i, 0);
        }

        assertThat(secondsAfterTenMinutes()).isBetween(600.0, 900.0);
    }

    @Test
    void formerLeaderStopsReporting() {
        blockGroup("a");
        meters.measure();

        groups.group(0).lead(false);
        meters.measure();

        assertThat(registry.find(BLOCKED).gauges()).isEmpty();
    }

    private double secondsAfterTenMinutes() {
        groups.group(0).pass(Duration.ofMinutes(10));
        meters.measure();
        return registry.get(BLOCKED).tag("queue", "jobs").gauge().value();
    }

    private MessageLease blockGroup(String group) {
        send(group, 0);
        send(group, 0);
        return ((Delivered) submit(new QueueCommand.Receive(JOBS, 1, 1_000, HOUR, "worker", 1)))
                .leases()
                .getFirst();
    }

    private void send(String group, long delayMillis) {
        submit(new QueueCommand.Send(
                JOBS, List.of(new NewMessage(group, null, 0, 0, delayMillis, 0, new Payload(new byte[1])))));
    }

    private void settle(MessageLease lease, Verdict verdict, long millis) {
        submit(new QueueCommand.Settle(
                JOBS, List.of(new Settlement(lease.message(), lease.lease(), lease.nonce(), verdict, millis, null))));
    }

    private Result submit(QueueCommand command) {
        return groups.group(0).submit(new Request(null, 0, null, command)).result();
    }
}
