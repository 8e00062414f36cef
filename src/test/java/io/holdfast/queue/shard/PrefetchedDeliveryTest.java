package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static io.holdfast.queue.shard.QueueFixture.VISIBILITY;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.FeatureBound;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Settle;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Settlement.Verdict;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrefetchedDeliveryTest {

    private static final int GROUPS = 20;

    private static QueueFixture fixture(int failuresMax, int attemptsMax, OnFailure onFailure) {
        return new QueueFixture(builder -> {
            builder.level = FeatureBound.PREFETCH;
            builder.backoff = 0;
            builder.failuresMax = failuresMax;
            builder.attemptsMax = attemptsMax;
            builder.onFailure = onFailure;
            return builder;
        });
    }

    private static List<MessageLease> prefetch(QueueFixture fixture) {
        var receive = new Receive(JOBS, GROUPS, QueueFixture.BYTES_MAX, 0, "worker", fixture.sequence(), true, true);
        return ((Delivered) fixture.ask(receive)).leases();
    }

    private static void start(QueueFixture fixture, MessageLease lease) {
        fixture.ask(new Settle(JOBS, List.of(QueueFixture.settlement(lease, Verdict.EXTEND, VISIBILITY, null)), true));
    }

    /** Handles messages one at a time, as the clients do. Returns whether the poison message crashed the worker. */
    private static boolean work(QueueFixture fixture, long poison) {
        for (var leases = prefetch(fixture); !leases.isEmpty(); leases = prefetch(fixture)) {
            for (var lease : leases) {
                if (lease.attempt() > 1) {
                    start(fixture, lease);
                }
                if (lease.message() == poison) {
                    return true;
                }
                fixture.ack(lease);
            }
        }
        return false;
    }

    @ParameterizedTest
    @CsvSource({"5, 100, BLOCK, 6, 1", "1, 100, BLOCK, 2, 1", "5, 2, SKIP, 2, 1", "5, 100, BURY_GROUP, 2, 3"})
    void crashesBuryOnlyThePoisonMessageAndItsDependents(
            int failuresMax, int attemptsMax, OnFailure onFailure, int expectedCrashes, int dead) {
        var fixture = fixture(failuresMax, attemptsMax, onFailure);
        var numbers = IntStream.range(0, 3 * GROUPS)
                .mapToObj(index -> fixture.send("g" + index % GROUPS))
                .toList();

        int crashes = 0;
        while (crashes <= expectedCrashes && work(fixture, numbers.get(2))) {
            crashes++;
            fixture.reload();
            fixture.pass(VISIBILITY);
        }

        assertThat(crashes).isEqualTo(expectedCrashes);
        assertThat(fixture.message(numbers.get(2)).state()).isEqualTo(MessageState.DEAD);
        assertThat(fixture.view().dead()).isEqualTo(dead);
        assertThat(fixture.view().counts().acked()).isEqualTo(numbers.size() - dead);
    }

    @Test
    void aMessageThatIsNeverStartedUsesUpNeitherFailuresNorAttempts() {
        var fixture = fixture(1, 1, OnFailure.BLOCK);
        fixture.send((String) null);

        for (int outage = 0; outage < 3; outage++) {
            fixture.settle(prefetch(fixture).getFirst(), Verdict.EXTEND);
            fixture.pass(VISIBILITY);
            fixture.settle(prefetch(fixture).getFirst(), Verdict.RELEASE);
        }

        assertThat(prefetch(fixture)).singleElement().matches(lease -> lease.attempt() == 2 && lease.failures() == 0);
    }

    @Test
    void aLateAcknowledgementCounts() {
        var fixture = fixture(1, 100, OnFailure.BLOCK);
        fixture.send((String) null);
        var lease = prefetch(fixture).getFirst();

        fixture.pass(VISIBILITY);

        assertThat(fixture.ack(lease)).isEqualTo(SettleOutcome.DONE);
    }

    @Test
    void anOrdinaryDeliveryAfterAPrefetchedOneCountsAFailure() {
        var fixture = fixture(1, 100, OnFailure.BLOCK);
        fixture.send((String) null);
        prefetch(fixture);
        fixture.pass(VISIBILITY);

        fixture.receiveOne();
        fixture.pass(VISIBILITY);

        assertThat(fixture.view().dead()).isEqualTo(1);
    }
}
