package io.holdfast.queue.shard;

import static io.holdfast.queue.shard.QueueFixture.BACKOFF;
import static io.holdfast.queue.shard.QueueFixture.JOBS;
import static io.holdfast.queue.shard.QueueFixture.VISIBILITY;
import static io.holdfast.queue.shard.QueueFixture.newMessage;
import static io.holdfast.queue.shard.QueueFixture.numbers;
import static io.holdfast.queue.shard.QueueFixture.settlement;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.Payload;
import io.holdfast.core.Stamp;
import io.holdfast.queue.MessageState;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.QueueCommand;
import io.holdfast.queue.QueueCommand.Pause;
import io.holdfast.queue.QueueCommand.Purge;
import io.holdfast.queue.QueueCommand.Receive;
import io.holdfast.queue.QueueEvent;
import io.holdfast.queue.QueueName;
import io.holdfast.queue.QueueQueryResult.Payloads;
import io.holdfast.queue.QueueResult;
import io.holdfast.queue.QueueResult.Acceptance;
import io.holdfast.queue.QueueResult.Delivered;
import io.holdfast.queue.QueueResult.Reason;
import io.holdfast.queue.QueueResult.Refused;
import io.holdfast.queue.QueueResult.SendOutcome;
import io.holdfast.queue.QueueResult.SettleOutcome;
import io.holdfast.queue.QueueResult.SettledAndReceived;
import io.holdfast.queue.QueueSettings;
import io.holdfast.queue.QueueSettings.Expiry;
import io.holdfast.queue.QueueSettings.OnFailure;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.queue.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the rules of queues one by one, edge cases included. */
class QueueMachineTest {

    private static final int PLENTY = 100;

    private final QueueFixture fixture = new QueueFixture();

    @Test
    void messagesAreReceivedInOrderAndDeletedByTheirAck() {
        long first = fixture.send((String) null);
        long second = fixture.send((String) null);

        var leases = fixture.receive(PLENTY);
        leases.forEach(fixture::ack);

        assertThat(numbers(leases)).containsExactly(first, second);
        assertThat(fixture.machine().messageCount()).isZero();
        assertThat(fixture.receive(PLENTY)).isEmpty();
    }

    @Test
    void payloadsAreAttachedToTheLeases() {
        fixture.send((String) null);
        var receive = new Receive(JOBS, 1, QueueFixture.BYTES_MAX, 0, "", 5);
        var delivered = fixture.ask(receive);

        var before = (Payloads) fixture.machine().attachment(receive, delivered);
        fixture.ack(((Delivered) delivered).leases().getFirst());
        var after = (Payloads) fixture.machine().attachment(receive, delivered);

        assertThat(before.bodies().getFirst().payload()).isEqualTo(new Payload(new byte[] {1, 2, 3}));
        assertThat(after.bodies().getFirst().payload()).isNull();
    }

    @Test
    void aLateAckIsValidUntilTheNextDelivery() {
        fixture.send((String) null);
        var lease = fixture.receiveOne();
        fixture.pass(VISIBILITY);

        var late = fixture.ack(lease);

        assertThat(late).isEqualTo(SettleOutcome.DONE);
        assertThat(fixture.machine().messageCount()).isZero();
    }

    @Test
    void anAckAfterTheNextDeliveryIsStale() {
        fixture.send((String) null);
        var lost = fixture.receiveOne();
        fixture.pass(VISIBILITY);
        fixture.pass(BACKOFF);
        var current = fixture.receiveOne();

        assertThat(fixture.ack(lost)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.ack(current)).isEqualTo(SettleOutcome.DONE);
        assertThat(current.lease()).isGreaterThan(lost.lease());
        assertThat(current.message()).isEqualTo(lost.message());
    }

    @Test
    void afterALeaseExpiredOnlyAckAndBuryAreValid() {
        fixture.send((String) null);
        var lease = fixture.receiveOne();
        fixture.pass(VISIBILITY);

        assertThat(fixture.fail(lease)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.settle(lease, Verdict.RELEASE)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.settle(lease, Verdict.EXTEND)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.settle(lease, Verdict.BURY)).isEqualTo(SettleOutcome.DONE);
    }

    @Test
    void aRepeatedSettlementIsNotStale() {
        fixture.send((String) null);
        var lease = fixture.receiveOne();
        fixture.ack(lease);

        assertThat(fixture.ack(lease)).isEqualTo(SettleOutcome.ALREADY);
        assertThat(fixture.fail(lease)).isEqualTo(SettleOutcome.STALE);
    }

    @Test
    void receiptWithAWrongNonceIsRejected() {
        fixture.send((String) null);
        var lease = fixture.receiveOne();

        var guessed = new Settlement(lease.message(), lease.lease(), lease.nonce() + 1, Verdict.ACK, -1, null);

        assertThat(fixture.settle(guessed)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.view().inFlight()).isEqualTo(1);
    }

    @Test
    void extensionIsRelativeToTheCurrentTimeAndNeverShortensTheLease() {
        fixture.send((String) null);
        var lease = fixture.receiveOne();
        fixture.pass(VISIBILITY - 1);

        fixture.settle(settlement(lease, Verdict.EXTEND, 60_000, null));
        fixture.settle(settlement(lease, Verdict.EXTEND, 1_000, null));

        assertThat(fixture.message(lease.message()).remainingMillis()).isEqualTo(60_000);
        assertThat(fixture.message(lease.message()).consumer()).isEqualTo("worker");
    }

    @Test
    void aGroupKeepsItsOrderThroughARetry() {
        long first = fixture.send("g");
        long second = fixture.send("g");
        fixture.fail(fixture.receiveOne());

        var whileItWaits = fixture.receive(PLENTY);
        fixture.pass(BACKOFF);
        var afterwards = fixture.receive(PLENTY);

        assertThat(whileItWaits).isEmpty();
        assertThat(numbers(afterwards)).containsExactly(first, second);
    }

    @Test
    void skipPolicyContinuesTheGroupAfterAFailure() {
        fixture.configure(builder -> {
            builder.onFailure = OnFailure.SKIP;
            return builder;
        });
        long first = fixture.send("g");
        long second = fixture.send("g");
        fixture.fail(fixture.receiveOne());

        var whileItWaits = fixture.receive(PLENTY);
        whileItWaits.forEach(fixture::ack);
        fixture.pass(BACKOFF);

        assertThat(numbers(whileItWaits)).containsExactly(second);
        assertThat(numbers(fixture.receive(PLENTY))).containsExactly(first);
    }

    @Test
    void buryGroupPolicyDeadLettersLaterMessagesAfterAFailure() {
        fixture.configure(builder -> {
            builder.onFailure = OnFailure.BURY_GROUP;
            return builder;
        });
        long before = fixture.send("g");
        long failing = fixture.send("g");
        long together = fixture.send("g");
        long behind = fixture.send(newMessage("g", 0, 5_000));
        long other = fixture.send("h");
        var batch = fixture.receive(4);

        fixture.fail(batch.get(2));

        assertThat(numbers(batch)).containsExactly(before, other, failing, together);
        assertThat(fixture.message(failing).reason()).isEqualTo("failures");
        assertThat(fixture.message(together).reason()).isEqualTo("group");
        assertThat(fixture.message(behind).reason()).isEqualTo("group");
        assertThat(fixture.ack(batch.get(3))).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.ack(batch.get(0))).isEqualTo(SettleOutcome.DONE);
        assertThat(fixture.ack(batch.get(1))).isEqualTo(SettleOutcome.DONE);
    }

    @Test
    void aGroupHasOneBatchInFlightAtATime() {
        IntStream.range(0, 4).forEach(_ -> fixture.send("g"));
        var batch = fixture.receive(2);

        var meanwhile = fixture.receive(PLENTY);
        batch.forEach(fixture::ack);

        assertThat(batch).hasSize(2);
        assertThat(meanwhile).isEmpty();
        assertThat(fixture.receive(PLENTY)).hasSize(2);
    }

    @Test
    void largeGroupDoesNotStarveOtherGroups() {
        var noisy = IntStream.range(0, 50).mapToObj(_ -> fixture.send("noisy")).toList();
        long quiet = fixture.send("quiet");
        long alone = fixture.send((String) null);

        assertThat(numbers(fixture.receive(4))).containsExactly(alone, noisy.getFirst(), quiet, noisy.get(1));
    }

    @Test
    void groupedAndUngroupedMessagesAreDeliveredInTurn() {
        var order = new ArrayList<Long>();
        var alone =
                IntStream.range(0, 3).mapToObj(_ -> fixture.send((String) null)).toList();
        long one = fixture.send("g");
        long other = fixture.send("h");

        IntStream.range(0, 5).forEach(_ -> order.addAll(numbers(fixture.receive(1))));

        assertThat(order).containsExactly(alone.get(0), one, alone.get(1), other, alone.get(2));
    }

    @Test
    void higherPriorityIsDeliveredFirstEvenAfterARetry() {
        long low = fixture.send(newMessage(null, 1, 0));
        long high = fixture.send(newMessage(null, 9, 0));
        var lease = fixture.receiveOne();
        fixture.settle(lease, Verdict.RELEASE);

        var again = fixture.receive(PLENTY);

        assertThat(lease.message()).isEqualTo(high);
        assertThat(numbers(again)).containsExactly(high, low);
        assertThat(again.getFirst().priority()).isEqualTo(9);
    }

    @Test
    void aReturnedMessageKeepsItsPlace() {
        var sent =
                IntStream.range(0, 4).mapToObj(_ -> fixture.send((String) null)).toList();
        var leases = fixture.receive(3);

        fixture.settle(leases.get(2), Verdict.RELEASE);
        fixture.settle(leases.get(0), Verdict.RELEASE);

        assertThat(numbers(fixture.receive(PLENTY))).containsExactly(sent.get(0), sent.get(2), sent.get(3));
    }

    @Test
    void attemptsAndFailuresAreCountedSeparately() {
        fixture.send((String) null);

        fixture.settle(fixture.receiveOne(), Verdict.RELEASE);
        fixture.settle(fixture.receiveOne(), Verdict.UNSEEN);
        fixture.fail(fixture.receiveOne());
        fixture.pass(BACKOFF);
        fixture.receiveOne();
        fixture.pass(VISIBILITY);
        fixture.pass(2 * BACKOFF);
        var lease = fixture.receiveOne();

        assertThat(lease.attempt()).isEqualTo(4);
        assertThat(lease.failures()).isEqualTo(2);
    }

    @Test
    void aMessageWhoseLeasesAlwaysExpireBecomesADeadLetter() {
        long poison = fixture.send((String) null);

        for (int i = 0; i < 3; i++) {
            fixture.receiveOne();
            fixture.pass(VISIBILITY);
            fixture.pass(10 * BACKOFF);
        }

        assertThat(fixture.receive(PLENTY)).isEmpty();
        assertThat(fixture.message(poison).state()).isEqualTo(MessageState.DEAD);
        assertThat(fixture.message(poison).reason()).isEqualTo("failures");
        assertThat(fixture.message(poison).failure()).isEqualTo("lapsed");
        assertThat(fixture.happened()).contains(new QueueEvent.Buried(JOBS, poison, null, "failures"));
    }

    @Test
    void releasedMessageIsDeadLetteredAtTheAttemptLimit() {
        fixture.configure(builder -> {
            builder.attemptsMax = 2;
            return builder;
        });
        long message = fixture.send((String) null);

        fixture.settle(fixture.receiveOne(), Verdict.RELEASE);
        fixture.settle(fixture.receiveOne(), Verdict.RELEASE);

        assertThat(fixture.message(message).reason()).isEqualTo("attempts");
    }

    @Test
    void deadLetterKeepsTheReasonGivenByTheConsumer() {
        long failed = fixture.send((String) null);
        fixture.settle(settlement(fixture.receiveOne(), Verdict.FAIL, 0, "no route"));
        var told = fixture.message(failed);

        fixture.settle(settlement(fixture.receiveOne(), Verdict.BURY, -1, "not for us"));
        var dead = fixture.message(failed);

        assertThat(told.failure()).isEqualTo("no route");
        assertThat(dead.reason()).isEqualTo("not for us");
        assertThat(dead.failure()).isEqualTo("no route");
    }

    @Test
    void aDuplicateWithinTheWindowIsDropped() {
        var newMessage = new NewMessage("g", "order-1", 7, 0, 0, 0, new Payload(new byte[0]));
        var other = new NewMessage("g", "order-1", 8, 0, 0, 0, new Payload(new byte[0]));
        long first = fixture.send(newMessage);
        fixture.ack(fixture.receiveOne());

        assertThat(fixture.sent(newMessage, other).messages())
                .containsExactly(
                        new Acceptance(SendOutcome.DUPLICATE, first), new Acceptance(SendOutcome.ID_REUSED, 0));
        fixture.pass(60_000);
        assertThat(fixture.sent(newMessage).messages().getFirst().fate()).isEqualTo(SendOutcome.SENT);
    }

    @Test
    void duplicatesAreRecognisedWhileSendingIsPaused() {
        var newMessage = new NewMessage(null, "order-1", 7, 0, 0, 0, new Payload(new byte[0]));
        long first = fixture.send(newMessage);
        fixture.ask(new Pause(JOBS, true, false, 0));

        assertThat(fixture.sent(newMessage, QueueFixture.newMessage(null)).messages())
                .containsExactly(new Acceptance(SendOutcome.DUPLICATE, first), new Acceptance(SendOutcome.PAUSED, 0));
    }

    @Test
    void aFullQueueRejectsSendsButNotSettlements() {
        fixture.configure(builder -> {
            builder.messagesMax = 3;
            builder.shards = 2;
            return builder;
        });
        var fates = fixture.sent(newMessage(null), newMessage(null), newMessage(null))
                .messages();
        var lease = fixture.receiveOne();
        fixture.fail(lease);
        fixture.pass(BACKOFF);
        fixture.ack(fixture.receiveOne());

        assertThat(fates)
                .extracting(Acceptance::fate)
                .containsExactly(SendOutcome.SENT, SendOutcome.SENT, SendOutcome.QUEUE_FULL);
        assertThat(fixture.sent(newMessage(null)).messages().getFirst().fate()).isEqualTo(SendOutcome.SENT);
    }

    @Test
    void theNumberOfBytesIsLimited() {
        fixture.configure(builder -> {
            builder.bytesMax = 7;
            return builder;
        });

        assertThat(fixture.sent(newMessage(null), newMessage(null), newMessage(null))
                        .messages())
                .extracting(Acceptance::fate)
                .containsExactly(SendOutcome.SENT, SendOutcome.SENT, SendOutcome.QUEUE_FULL);
    }

    @Test
    void aPausedQueueDeliversNothingUntilThePauseEnds() {
        fixture.send((String) null);
        fixture.happened();
        fixture.ask(new Pause(JOBS, false, true, 5_000));

        assertThat(fixture.receiveResult(1)).isEqualTo(new Refused(Reason.PAUSED));
        assertThat(fixture.view().pauseEndsMillis()).isEqualTo(5_000);
        fixture.happened();
        fixture.pass(5_000);
        assertThat(fixture.happened())
                .containsExactly(new QueueEvent.Paused(JOBS, false, false), new QueueEvent.Available(JOBS, 1));
        assertThat(fixture.receive(1)).hasSize(1);
    }

    @Test
    void purgeDeletesInFlightMessagesOnlyIfRequested() {
        fixture.send((String) null);
        fixture.send((String) null);
        var lease = fixture.receiveOne();

        var ready = fixture.ask(new Purge(JOBS, List.of(MessageState.READY), 0, 0));
        var acked = fixture.ack(lease);
        fixture.send((String) null);
        var again = fixture.receiveOne();
        fixture.ask(new Purge(JOBS, List.of(MessageState.IN_FLIGHT), 0, 0));

        assertThat(ready).isEqualTo(new QueueResult.Purged(1, 0));
        assertThat(acked).isEqualTo(SettleOutcome.DONE);
        assertThat(fixture.ack(again)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.machine().messageCount()).isZero();
    }

    @Test
    void aGroupContinuesAfterAPurge() {
        fixture.send("g");
        fixture.receiveOne();
        long second = fixture.send("g");

        fixture.ask(new Purge(JOBS, List.of(MessageState.IN_FLIGHT), 0, 0));

        assertThat(numbers(fixture.receive(PLENTY))).containsExactly(second);
    }

    @Test
    void theNumberOfMessagesInFlightIsLimited() {
        fixture.configure(builder -> {
            builder.inFlightMax = 2;
            return builder;
        });
        fixture.sent(newMessage(null), newMessage(null), newMessage(null));

        var leases = fixture.receive(PLENTY);
        var refused = fixture.receiveResult(1);
        fixture.happened();
        fixture.ack(leases.getFirst());

        assertThat(leases).hasSize(2);
        assertThat(refused).isEqualTo(new Refused(Reason.TOO_MANY_IN_FLIGHT));
        assertThat(fixture.happened()).containsExactly(new QueueEvent.Available(JOBS, 1));
    }

    @Test
    void ttlStartsAfterTheDelayAndDoesNotExpireInFlightMessages() {
        fixture.configure(builder -> {
            builder.ttl = 10_000;
            return builder;
        });
        fixture.send(newMessage(null, 0, 5_000));
        fixture.send(newMessage(null, 1, 0));
        var lease = fixture.receiveOne();

        fixture.pass(14_999);
        long before = fixture.machine().messageCount();
        fixture.pass(1);
        long after = fixture.machine().messageCount();
        fixture.settle(lease, Verdict.RELEASE);

        assertThat(before).isEqualTo(2);
        assertThat(after).isEqualTo(1);
        assertThat(fixture.machine().messageCount()).isZero();
        assertThat(fixture.view().counts().expired()).isEqualTo(2);
    }

    @Test
    void expiredMessagesBecomeDeadLettersIfConfigured() {
        fixture.configure(builder -> {
            builder.ttl = 10_000;
            builder.expiry = Expiry.BURY;
            builder.dead = 20_000;
            return builder;
        });
        long message = fixture.send("g");

        fixture.pass(10_000);
        var reason = fixture.message(message).reason();
        fixture.pass(20_000);

        assertThat(reason).isEqualTo("expired");
        assertThat(fixture.machine().messageCount()).isZero();
        assertThat(fixture.machine().nextDeadline()).isEmpty();
    }

    @Test
    void expiredMessagesAreNotDelivered() {
        fixture.configure(builder -> {
            builder.ttl = 10_000;
            return builder;
        });
        fixture.send((String) null);
        fixture.send("g");
        fixture.passUnseen(10_000);
        var lateEntry = new Stamp(fixture.sequence() + 1, fixture.now());

        var result = fixture.machine()
                .apply(lateEntry, new Receive(JOBS, PLENTY, 100, 0, "", 1))
                .result();

        assertThat(result).isEqualTo(new Delivered(List.of()));
        assertThat(fixture.machine().messageCount()).isZero();
    }

    @Test
    void combinedCommandSettlesBeforeItReceives() {
        fixture.send("g");
        long second = fixture.send("g");
        var lease = fixture.receiveOne();
        var settle = new QueueCommand.Settle(JOBS, List.of(settlement(lease, Verdict.ACK, -1, null)));

        var turned = (SettledAndReceived)
                fixture.ask(new QueueCommand.SettleAndReceive(settle, new Receive(JOBS, 1, 100, 0, "", 1)));

        assertThat(turned.settlements()).containsExactly(SettleOutcome.DONE);
        assertThat(numbers(turned.leases())).containsExactly(second);
    }

    @Test
    void aDelayedMessageBlocksTheLaterOnesOfItsGroup() {
        fixture.send(newMessage("g", 0, 5_000));
        long second = fixture.send("g");

        var before = fixture.receive(PLENTY);
        long blocked = fixture.view().blockedGroups();
        fixture.pass(5_000);

        assertThat(before).isEmpty();
        assertThat(blocked).isEqualTo(1);
        assertThat(numbers(fixture.receive(PLENTY))).hasSize(2).endsWith(second);
    }

    @Test
    void aDelayedMessageCanBeRescheduledAndCancelled() {
        long soon = fixture.send(newMessage(null, 0, 50_000));
        long never = fixture.send(newMessage(null, 0, 50_000));

        fixture.ask(new QueueCommand.Reschedule(JOBS, soon, 0, 5));
        var cancelled = fixture.ask(new QueueCommand.Cancel(JOBS, never));

        assertThat(fixture.receiveOne().priority()).isEqualTo(5);
        assertThat(cancelled).isEqualTo(new QueueResult.Cancelled());
        assertThat(fixture.ask(new QueueCommand.Cancel(JOBS, soon))).isEqualTo(new Refused(Reason.IN_FLIGHT));
        assertThat(fixture.ask(new QueueCommand.Cancel(JOBS, never))).isEqualTo(new Refused(Reason.NO_MESSAGE));
    }

    @Test
    void redriveResetsTheCountersAndKeepsTheMessageNumber() {
        long message = fixture.send("g");
        fixture.settle(settlement(fixture.receiveOne(), Verdict.BURY, -1, "no address"));
        fixture.ask(new QueueCommand.Redrive(JOBS, "again", null, "no ", 0));
        fixture.pass(0);

        var lease = fixture.receiveOne();

        assertThat(lease.message()).isEqualTo(message);
        assertThat(lease.attempt()).isEqualTo(1);
        assertThat(fixture.message(message).reason()).isEmpty();
        assertThat(fixture.happened())
                .contains(
                        new QueueEvent.RedriveBegun(JOBS, "again", 1),
                        new QueueEvent.RedriveEnded(JOBS, "again", 1, false));
    }

    @Test
    void aRecreatedQueueIsEmptyAndItsFencingTokensKeepGrowing() {
        fixture.send("g");
        var before = fixture.receiveOne();

        fixture.ask(new QueueCommand.Configure(JOBS, 2, 1, QueueSettings.DEFAULT));
        var empty = fixture.receive(PLENTY);
        fixture.send("g");

        assertThat(empty).isEmpty();
        assertThat(fixture.ack(before)).isEqualTo(SettleOutcome.STALE);
        assertThat(fixture.receiveOne().fence()).isGreaterThan(before.fence());
    }

    @Test
    void commandsForAnOlderQueueDefinitionAreIgnored() {
        fixture.ask(new QueueCommand.Configure(JOBS, 5, 9, QueueSettings.DEFAULT));
        fixture.send((String) null);

        assertThat(fixture.ask(new QueueCommand.Configure(JOBS, 4, 20, QueueSettings.DEFAULT)))
                .isEqualTo(new QueueResult.Configured(5, 9));
        fixture.ask(new QueueCommand.Drop(JOBS, 4));
        assertThat(fixture.machine().messageCount()).isEqualTo(1);
        fixture.ask(new QueueCommand.Drop(JOBS, 5));
        assertThat(fixture.machine().shardCount()).isZero();
    }

    @Test
    void aDroppedShardLeavesNothingInStorage() {
        fixture.sent(
                newMessage("g"), newMessage(null), new NewMessage(null, "id", 1, 0, 0, 0, new Payload(new byte[1])));
        fixture.settle(settlement(fixture.receiveOne(), Verdict.FAIL, 0, "why"));
        fixture.ask(new QueueCommand.Drop(JOBS, 1));

        var left = new ArrayList<byte[]>();
        fixture.keyValueStore().scan(new byte[0], new byte[] {(byte) 0xff}, (key, _) -> left.add(key));

        assertThat(left).isEmpty();
    }

    @Test
    void receiveSkipsTheLogOnlyIfItReturnsNoMessages() {
        var receive = new Receive(JOBS, 1, 100, 0, "", 1);
        var settle = new QueueCommand.Settle(JOBS, List.of(new Settlement(1, 1, 1, Verdict.ACK, -1, null)));
        var empty = fixture.machine().answerWithoutLog(receive, fixture.now());
        fixture.send(newMessage(null, 0, 1_000));

        assertThat(empty).isEqualTo(new Delivered(List.of()));
        assertThat(fixture.machine().answerWithoutLog(receive, fixture.now() + 999))
                .isEqualTo(new Delivered(List.of()));
        assertThat(fixture.machine().answerWithoutLog(receive, fixture.now() + 1_000))
                .isNull();
        assertThat(fixture.machine()
                        .answerWithoutLog(new QueueCommand.SettleAndReceive(settle, receive), fixture.now()))
                .isNull();
    }

    @Test
    void commandsForAMissingOrPausedShardAreRejectedWithoutALogEntry() {
        var nowhere = new Shard(new QueueName("nowhere"), 3);
        fixture.ask(new Pause(JOBS, false, true, 0));

        assertThat(fixture.machine().answerWithoutLog(new QueueCommand.Cancel(nowhere, 1), 0))
                .isEqualTo(new Refused(Reason.NO_SHARD));
        assertThat(fixture.machine().answerWithoutLog(new QueueCommand.Drop(nowhere, 1), 0))
                .isNull();
        assertThat(fixture.machine().answerWithoutLog(new Receive(JOBS, 1, 100, 0, "", 1), fixture.now()))
                .isEqualTo(new Refused(Reason.PAUSED));
    }

    @Test
    void theAgeIsThatOfTheOldestReceivableMessage() {
        fixture.send(newMessage(null, 0, 4_000));
        fixture.send("g");
        fixture.pass(3_000);
        long ofTheGroup = fixture.view().oldestReadyMillis();
        var lease = fixture.receiveOne();
        fixture.pass(3_000);

        assertThat(ofTheGroup).isEqualTo(3_000);
        assertThat(fixture.view().oldestReadyMillis()).isEqualTo(2_000);
        assertThat(fixture.view().oldestInFlightMillis()).isEqualTo(3_000);
        assertThat(lease.ageMillis()).isEqualTo(3_000);
    }
}
