package io.holdfast.queue.shard;

import static io.holdfast.queue.SettingsVariant.settings;
import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.queue.DeliveryRate;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult.Availability;
import io.holdfast.queue.QueueQueryResult.Waiting;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.WaitReason;
import io.holdfast.testing.Concurrent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the concurrency of message groups, and rates. */
@Concurrent
class DeliveryLimitsTest {

    private static final DeliveryRate ONE_A_MINUTE = DeliveryRate.of(1, 60_000);

    private final QueueFixture queue = new QueueFixture();

    private void send(int count, IntFunction<@Nullable String> group) {
        for (int from = 0; from < count; from += 100) {
            queue.sent(IntStream.range(from, Math.min(count, from + 100))
                    .mapToObj(i -> QueueFixture.newMessage(group.apply(i)))
                    .toArray(NewMessage[]::new));
        }
    }

    private List<String> receiveGroups(int max) {
        return queue.receive(max).stream().map(MessageLease::group).toList();
    }

    private Availability availability() {
        return (Availability) queue.machine().query(new QueueQuery.CheckAvailability(JOBS), queue.now());
    }

    @Test
    void newTenantOvertakesALongBacklog() {
        queue.configure(settings().concurrency(8).build());
        send(100_000, _ -> "a");
        var busy = queue.receive(100);
        assertThat(busy).hasSize(8);
        busy.forEach(queue::ack);

        queue.send("b");

        assertThat(receiveGroups(2)).containsExactly("a", "b");
    }

    @Test
    void throttledGroupAndDelayedMessageHoldBackNothingElse() {
        queue.configure(settings().concurrency(8).groupRate(ONE_A_MINUTE).build());
        send(50, _ -> "a");
        assertThat(receiveGroups(10)).containsExactly("a");
        queue.send(QueueFixture.newMessage("b", 0, 5_000));
        queue.send("b");
        send(2, _ -> null);

        assertThat(receiveGroups(10)).containsExactlyInAnyOrder("b", null, null);
    }

    @Test
    void rateOutlivesAnEmptyGroupAndASnapshot() {
        queue.configure(settings().groupRate(ONE_A_MINUTE).build());
        queue.send("a");
        queue.ack(queue.receiveOne());
        queue.reload();
        long second = queue.send("a");

        queue.pass(59_999);
        assertThat(queue.receive(1)).isEmpty();
        assertThat(queue.message(second).waiting()).isEqualTo(new Waiting(WaitReason.GROUP_RATE, 1));
        queue.pass(1);
        assertThat(queue.receiveOne().attempt()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ACK", "FAIL", "RELEASE", "UNSEEN", "BURY", "timeout", "purge"})
    void everyEndOfADeliveryFreesAPlaceAndWakesAWaiter(String end) {
        queue.configure(settings().concurrency(2).build());
        send(5, _ -> "a");
        var first = queue.receiveOne();
        queue.pass(1_000);
        assertThat(queue.receive(5)).hasSize(1);
        queue.happened();

        switch (end) {
            case "timeout" -> queue.pass(QueueFixture.VISIBILITY - 1_000);
            case "purge" ->
                queue.ask(new QueueCommand.Purge(JOBS, List.of(MessageState.IN_FLIGHT), 0, first.message()));
            default -> queue.settle(first, Verdict.valueOf(end));
        }

        assertThat(queue.happened()).contains(new QueueEvent.Available(JOBS, 1));
        assertThat(queue.receive(5)).hasSize(1);
    }

    @Test
    void outageEarnsOneBurstAndAHigherRateAppliesAtOnce() {
        queue.configure(settings().rate(new DeliveryRate(1, 1_000, 3)).build());
        send(100, _ -> null);
        assertThat(queue.receive(100)).hasSize(3);
        queue.pass(3_600_000);
        assertThat(queue.receive(100)).hasSize(3);
        queue.happened();

        queue.configure(settings().rate(DeliveryRate.of(100, 1_000)).build());

        assertThat(queue.happened()).hasAtLeastOneElementOfType(QueueEvent.Available.class);
        assertThat(queue.receive(100))
                .as("the new burst, less the deliveries just made")
                .hasSize(10 - 3);
    }

    @ParameterizedTest
    @CsvSource({"7, false, 50, 0", "7, true, 50, 0", "7, false, 30, 10", "7, true, 30, 10", "6, true, 50, 40"})
    void loweredRateKeepsTheUsedAllowance(int level, boolean ofGroup, int used, int left) {
        long day = 86_400_000;
        IntConsumer limitTo = count -> {
            var rate = new DeliveryRate(count, day, count);
            var limited = ofGroup ? settings().groupRate(rate) : settings().rate(rate);
            queue.configure(limited.concurrency(100).build(), level);
        };
        limitTo.accept(50);
        send(200, _ -> "a");
        queue.receive(used).forEach(queue::ack);

        limitTo.accept(40);
        queue.reload();

        assertThat(queue.receive(100)).hasSize(left);
        queue.pass(day / 40);
        assertThat(queue.receive(100)).hasSize(1);
    }

    @Test
    void extremeRatesConvertWithoutOverflow() {
        var slow = new DeliveryRate(1, QueueLimits.RATE_PERIOD_MILLIS_MAX, QueueLimits.RATE_COUNT_MAX);
        var faster = new DeliveryRate(2, slow.perMillis(), slow.burst());
        long schedule = (slow.burst() - 5) * slow.perMillis() * DeliveryRate.MICROS_PER_MILLI;

        assertThat(faster.allowance(faster.carryOver(slow, schedule, 0), 0)).isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void availabilityFollowsARateBetweenLogEntries(boolean ofGroup) {
        var rate = DeliveryRate.of(10, 1_000);
        queue.configure((ofGroup ? settings().groupRate(rate) : settings().rate(rate))
                .concurrency(8)
                .build());
        send(5, _ -> "a");
        queue.receiveOne();

        queue.passUnseen(30);
        assertThat(availability()).isEqualTo(new Availability(true, 0, 70));
        queue.passUnseen(70);
        assertThat(availability().claimable()).isEqualTo(1);
    }

    @Test
    void runnableIgnoresRatesAndStaysPositiveDuringTheLastJob() {
        queue.configure(
                settings().concurrency(2).groupRate(DeliveryRate.of(1, 1_000)).build());
        send(3, _ -> "a");
        var runnable = new ArrayList<Long>();

        for (int i = 0; i < 3; i++) {
            var lease = queue.receiveOne();
            runnable.add(queue.view().flow().runnable());
            queue.ack(lease);
            queue.pass(1_000);
        }

        assertThat(runnable).containsExactly(2L, 2L, 1L);
        assertThat(queue.view().flow().runnable()).isZero();
    }

    @Test
    void groupBeyondTheTableWaitsForAPlaceAndAllPlacesAreReclaimed() {
        queue.configure(settings().groupRate(new DeliveryRate(1, 60_000, 2)).build());
        for (int batch = 0; batch < QueueLimits.RATED_GROUPS_MAX / 100; batch++) {
            var prefix = batch + "-";
            send(100, i -> prefix + i);
            queue.receive(100).forEach(queue::ack);
        }
        queue.send("late");
        queue.send("0-0");

        assertThat(receiveGroups(2)).containsExactly("0-0");
        queue.reload();
        assertThat(availability().claimable()).isZero();
        queue.pass(61_000);
        assertThat(receiveGroups(2)).contains("late");
        assertThat(queue.machine().heapBytes()).isLessThan(300_000);
    }
}
