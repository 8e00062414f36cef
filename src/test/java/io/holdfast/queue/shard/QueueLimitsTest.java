package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static io.holdfast.queue.shard.QueueFixture.VISIBILITY;
import static io.holdfast.queue.shard.QueueFixture.newMessage;
import static io.holdfast.queue.shard.QueueFixture.settlement;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessageLease;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Purge;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueCommand.Send;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQuery;
import io.holdfast.queue.QueueQueryResult;
import io.holdfast.queue.QueueQueryResult.MessageView;
import io.holdfast.queue.QueueQueryResult.Messages;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.Purged;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import io.holdfast.queue.service.QueueProblems;
import io.holdfast.testing.Slow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests each limit with the largest allowed value and the first value above it. */
class QueueLimitsTest {

    private static final List<MessageState> ALL = List.of(MessageState.values());

    private final QueueFixture fixture = new QueueFixture(builder -> {
        builder.deduplication = 1_000;
        return builder;
    });

    private void send(int count, NewMessage newMessage) {
        for (int left = count; left > 0; left -= QueueLimits.BATCH_MAX) {
            fixture.ask(new Send(JOBS, Collections.nCopies(Math.min(left, QueueLimits.BATCH_MAX), newMessage)));
        }
    }

    @Test
    void commandsOutsideTheLimitsAreRejected() {
        assertThatThrownBy(() -> newMessage(null, 10, 0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> QueueSettings.DEFAULT.checkPriority(newMessage("g", 1, 0)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> newMessage("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Send(JOBS, List.of())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Send(JOBS, Collections.nCopies(QueueLimits.BATCH_MAX + 1, newMessage(null))))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Receive(JOBS, 0, 1, 0, "", 1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new Receive(JOBS, 1, 1, 999, "", 1)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aReceiveStopsAtTheByteLimitButDeliversAtLeastOneMessage() {
        var large = new NewMessage(null, null, 0, 0, 0, 0, new Payload(new byte[100]));
        fixture.sent(large, large, large);

        var two = (QueueResult.Delivered) fixture.ask(new Receive(JOBS, 3, 200, 0, "", 1));
        var one = (QueueResult.Delivered) fixture.ask(new Receive(JOBS, 3, 1, 0, "", 1));

        assertThat(two.leases()).hasSize(2);
        assertThat(one.leases()).hasSize(1);
    }

    @Test
    void aMillionDeadlinesAtOnceDoNotBlockTheGroup() {
        int many = 2 * QueueLimits.DEADLINES_MAX + 1;
        send(many, newMessage(null, 0, 60_000));
        fixture.passUnseen(60_000);

        fixture.tick();
        long first = fixture.view().ready();
        boolean goesOn = fixture.isDue();
        fixture.tick();
        fixture.tick();

        assertThat(first).isEqualTo(QueueLimits.DEADLINES_MAX);
        assertThat(goesOn).isTrue();
        assertThat(fixture.view().ready()).isEqualTo(many);
        assertThat(fixture.isDue()).isFalse();
    }

    @Test
    void aBusyShardDoesNotDelayOthers() {
        var other = new Shard(new QueueName("other"), 0);
        fixture.ask(new QueueCommand.Configure(other, 1, 1, QueueSettings.DEFAULT));
        send(2 * QueueLimits.DEADLINES_MAX, newMessage(null, 0, 60_000));
        fixture.ask(new Send(other, List.of(newMessage(null, 0, 60_001))));
        fixture.passUnseen(60_001);

        fixture.tick();

        var view = (QueueQueryResult.ShardView) fixture.machine().query(new QueueQuery.OfShard(other), fixture.now());
        assertThat(view.ready()).isEqualTo(1);
    }

    @Test
    void aPurgeRunsInStepsAndEndsDespiteNewMessages() {
        send(2 * QueueLimits.SWEEP_MAX + 1, newMessage(null));

        var first = (Purged) fixture.ask(new Purge(JOBS, ALL, 0, 0));
        fixture.send("later");
        var second = (Purged) fixture.ask(new Purge(JOBS, ALL, 0, first.upTo()));
        var third = (Purged) fixture.ask(new Purge(JOBS, ALL, 0, second.upTo()));

        assertThat(first.messages()).isEqualTo(QueueLimits.SWEEP_MAX);
        assertThat(second.messages()).isEqualTo(QueueLimits.SWEEP_MAX);
        assertThat(third).isEqualTo(new Purged(1, 0));
        assertThat(fixture.machine().messageCount()).isEqualTo(1);
    }

    @Test
    void purgeWithoutMatchesScansABoundedNumberOfMessages() {
        send(QueueLimits.SCAN_MAX + 1, newMessage(null));

        var first = (Purged) fixture.ask(new Purge(JOBS, List.of(MessageState.DEAD), 0, 0));
        var second = (Purged) fixture.ask(new Purge(JOBS, List.of(MessageState.DEAD), 0, first.upTo()));

        assertThat(first.upTo()).isPositive();
        assertThat(second).isEqualTo(new Purged(0, 0));
    }

    @Test
    void peekScansABoundedNumberOfMessages() {
        send(QueueLimits.SCAN_MAX, newMessage(null));
        long last = fixture.send("g");
        var peek = new QueueQuery.Peek(JOBS, null, "g", 0, 10, false);

        var first = (Messages) fixture.machine().query(peek, fixture.now());
        var second = (Messages)
                fixture.machine().query(new QueueQuery.Peek(JOBS, null, "g", first.next(), 10, false), fixture.now());

        assertThat(first.messages()).isEmpty();
        assertThat(first.next()).isPositive();
        assertThat(second.messages()).extracting(MessageView::message).containsExactly(last);
        assertThat(second.next()).isZero();
    }

    @Test
    void largeGroupIsDeadLetteredIncrementallyAndNotDeliveredMeanwhile() {
        fixture.configure(builder -> {
            builder.onFailure = OnFailure.BURY_GROUP;
            return builder;
        });
        int many = 2 * QueueLimits.SWEEP_MAX + 500;
        send(many, newMessage("g"));
        fixture.fail(fixture.receiveOne());
        long atOnce = fixture.view().dead();
        var meanwhile = fixture.machine()
                .apply(new Stamp(fixture.sequence() + 1, fixture.now()), new Receive(JOBS, 1, 100, 0, "", 1))
                .result();

        fixture.pass(0);
        fixture.send("g");

        assertThat(atOnce).isEqualTo(QueueLimits.SWEEP_MAX + 1);
        assertThat(meanwhile).isEqualTo(new QueueResult.Delivered(List.of()));
        assertThat(fixture.view().dead()).isEqualTo(many);
        assertThat(fixture.receive(10)).hasSize(1);
    }

    @Test
    void redriveRespectsItsRateLimit() {
        send(20, newMessage(null));
        fixture.receive(20).forEach(lease -> fixture.settle(lease, Verdict.BURY));
        fixture.ask(new QueueCommand.Redrive(JOBS, "again", null, null, 5));

        fixture.pass(0);
        long atOnce = fixture.view().ready();
        for (int i = 0; i < 10; i++) {
            fixture.pass(100);
        }
        long afterASecond = fixture.view().ready();
        var task = fixture.view().redrive();

        assertThat(atOnce).isEqualTo(1);
        assertThat(afterASecond).isEqualTo(6);
        assertThat(task).isEqualTo(new QueueQueryResult.RedriveView("again", 20, 6, 6, 5));
        assertThat(fixture.ask(new QueueCommand.CancelRedrive(JOBS, "again")))
                .isEqualTo(new QueueResult.RedriveCancelled(6));
        assertThat(fixture.view().redrive()).isNull();
    }

    @Test
    void aRedriveWithoutARateRunsInBoundedSteps() {
        int many = QueueLimits.SWEEP_MAX + 1;
        send(many, newMessage("g"));
        for (int left = many; left > 0; left -= QueueLimits.BATCH_MAX) {
            fixture.receive(QueueLimits.BATCH_MAX).forEach(lease -> fixture.settle(lease, Verdict.BURY));
        }
        fixture.ask(new QueueCommand.Redrive(JOBS, "again", null, null, 0));

        fixture.tick();
        long first = fixture.view().ready();
        fixture.tick();

        assertThat(first).isEqualTo(QueueLimits.SWEEP_MAX);
        assertThat(fixture.view().ready()).isEqualTo(many);
        assertThat(fixture.receive(2)).isSortedAccordingTo((one, next) -> Long.compare(one.message(), next.message()));
    }

    @Test
    void theNumberOfRememberedReceiptsIsLimited() {
        send(QueueLimits.SETTLED_MAX + 1, newMessage(null));
        var leases = new ArrayList<MessageLease>();
        while (leases.size() <= QueueLimits.SETTLED_MAX) {
            leases.addAll(fixture.receive(QueueLimits.BATCH_MAX));
        }

        leases.forEach(fixture::ack);

        assertThat(fixture.ack(leases.get(0))).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.ack(leases.get(1))).isEqualTo(SettleOutcome.ALREADY);
        assertThat(fixture.ack(leases.getLast())).isEqualTo(SettleOutcome.ALREADY);
    }

    @Test
    @Slow
    void theNumberOfRememberedDeduplicationIdsIsLimited() {
        var newMessages = new ArrayList<NewMessage>();
        for (int i = 0; i <= QueueLimits.DEDUPLICATION_IDS_MAX; i++) {
            newMessages.add(new NewMessage(null, Integer.toString(i), 0, 0, 0, 0, new Payload(new byte[0])));
            if (newMessages.size() == QueueLimits.BATCH_MAX) {
                fixture.ask(new Send(JOBS, newMessages));
                newMessages.clear();
            }
        }
        var oneMore = newMessages.getLast();

        assertThat(fixture.sent(oneMore).messages()).containsExactly(new Acceptance(SendOutcome.IDS_EXHAUSTED, 0));
        fixture.configure(QueueSettings.DEFAULT);
        fixture.pass(100_000);
        var rejection = fixture.sent(oneMore).messages().getFirst();
        assertThat(QueueProblems.refused(JOBS.queue(), rejection).detail()).contains("try again in 8m20s");
        fixture.pass(rejection.retryMillis());
        assertThat(fixture.sent(oneMore).messages().getFirst().fate()).isEqualTo(SendOutcome.SENT);
    }

    @Test
    void twentyThousandLeasesExpireInSteps() {
        int many = QueueLimits.DEADLINES_MAX + 100;
        send(many, newMessage(null));
        for (int left = many; left > 0; left -= QueueLimits.BATCH_MAX) {
            fixture.receive(QueueLimits.BATCH_MAX);
        }
        fixture.passUnseen(VISIBILITY);

        fixture.tick();
        long still = fixture.view().inFlight();
        fixture.tick();

        assertThat(still).isEqualTo(100);
        assertThat(fixture.view().inFlight()).isZero();
        assertThat(fixture.view().counts().lapsed()).isEqualTo(many);
    }

    @Test
    void emptyReasonIsTreatedAsAbsent() {
        fixture.send((String) null);

        fixture.settle(settlement(fixture.receiveOne(), Verdict.BURY, -1, ""));

        assertThat(fixture.happened())
                .anyMatch(event -> event instanceof QueueEvent.Buried buried
                        && buried.reason().equals("buried"));
    }
}
