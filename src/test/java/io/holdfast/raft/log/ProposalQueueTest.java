package io.holdfast.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.core.IdempotencyKey;
import io.holdfast.core.Payload;
import io.holdfast.core.Request;
import io.holdfast.core.SessionId;
import io.holdfast.queue.NewMessage;
import io.holdfast.queue.PublishCommand;
import io.holdfast.queue.TopicName;
import io.holdfast.session.SessionCommand.EndSession;
import io.holdfast.wire.Codec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ProposalQueueTest {

    private static final int SMALL = 100;

    private static final long HEAP_BYTES = 1L << 30;

    private final ProposalQueue proposalQueue = new ProposalQueue(HEAP_BYTES, () -> false);

    @Test
    void theQueueIsLimitedInBytes() {
        int large = 1 << 20;
        offer((int) (ProposalQueue.bytesMax(HEAP_BYTES) / large), large);
        offer(1, (int) (ProposalQueue.bytesMax(HEAP_BYTES) % large));

        assertThat(offer(proposal(1, 0))).isFalse();
    }

    @Test
    void copiesOfAPublicationLimitEntriesAndTheQueue() {
        var message = new NewMessage(null, null, 0, 0, 0, 0, new Payload(new byte[15_000]));
        var publish =
                new PublishCommand(new TopicName("t"), List.of(new PublishCommand.Entry("", message, false)), 100);
        var request = new Request(new IdempotencyKey("", "k"), 0, null, publish);
        var copying = new ProposalBatch.Proposal(request, new byte[15_000], new CompletableFuture<>(), 0, 0, null);

        assertThat(IntStream.range(0, 200).filter(_ -> offer(copying)).count())
                .isEqualTo(ProposalQueue.COPIED_BYTES_MAX / publish.copiedBytes());
        assertThat(offer(proposal(SMALL, 0))).isTrue();
        assertThat(start()).hasSize(2);
        assertThat(offer(copying)).isTrue();
    }

    @Test
    void onlyARequestThatStillWaitsCanBeRemoved() {
        var taken = proposal(SMALL, System.nanoTime());
        offer(taken);
        proposalQueue.start();
        var waiting = proposal(SMALL, System.nanoTime());
        offer(waiting);

        assertThat(proposalQueue.remove(taken)).isFalse();
        assertThat(proposalQueue.remove(waiting)).isTrue();
        assertThat(proposalQueue.size()).isZero();
    }

    @Test
    void theLargestRequestFitsRegardlessOfHeapSize() {
        assertThat(ProposalQueue.bytesMax(64 << 20)).isEqualTo(Codec.ENTRY_BYTES_MAX);
        assertThat(ProposalQueue.bytesMax(512 << 20)).isEqualTo(16 << 20);
        assertThat(ProposalQueue.bytesMax(8L << 30)).isEqualTo(32 << 20);
    }

    @Test
    void theFirstRequestIsProposedImmediatelyAndTheRestShareTheNextEntry() {
        offer(1, SMALL);
        assertThat(proposalQueue.start()).hasSize(1);

        offer(10, SMALL);
        var next = CompletableFuture.supplyAsync(this::start, Thread::startVirtualThread);
        assertThat(next).isNotDone();
        offer(10, SMALL);
        proposalQueue.ended();

        assertThat(next.join()).hasSize(20);
        assertThat(proposalQueue.size()).isZero();
    }

    @Test
    void batchIsProposedWhenTheLingerTimeExpires() throws InterruptedException {
        offer(10, SMALL);
        proposalQueue.start();
        TimeUnit.NANOSECONDS.sleep(BatchLinger.NANOS_MAX);
        offer(1, SMALL);

        long ended = System.nanoTime();
        proposalQueue.ended();

        assertThat(proposalQueue.start()).hasSize(1);
        assertThat(System.nanoTime() - ended).isGreaterThanOrEqualTo(BatchLinger.NANOS_MAX);
    }

    @Test
    void aLargeQueueDoesNotWaitForTheEntryInFlight() {
        offer(1, SMALL);
        proposalQueue.start();

        offer(ProposalQueue.PIPELINE_REQUESTS_MIN, SMALL);
        assertThat(proposalQueue.start()).hasSize(ProposalQueue.PIPELINE_REQUESTS_MIN);
        offer(1, ProposalQueue.PIPELINE_BYTES_MIN);
        assertThat(proposalQueue.start()).hasSize(1);
    }

    @Test
    void theNumberOfEntriesInFlightIsLimited() {
        for (int i = 0; i < ProposalQueue.IN_FLIGHT_MAX; i++) {
            assertThat(proposalQueue.startEmpty()).isTrue();
        }
        assertThat(proposalQueue.startEmpty()).isFalse();
        proposalQueue.ended();
        assertThat(proposalQueue.startEmpty()).isTrue();
    }

    @Test
    void anEntryIsLimitedInRequestsAndBytesButHoldsAtLeastOne() {
        offer(ProposalQueue.ENTRY_REQUESTS_MAX + 1, SMALL);
        assertThat(proposalQueue.start()).hasSize(ProposalQueue.ENTRY_REQUESTS_MAX);
        proposalQueue.ended();
        assertThat(proposalQueue.start()).hasSize(1);
        proposalQueue.ended();

        offer(3, ProposalQueue.ENTRY_BYTES_MAX / 2);
        assertThat(proposalQueue.start()).hasSize(2);
        assertThat(proposalQueue.start()).hasSize(1);
        proposalQueue.ended();

        offer(2, ProposalQueue.ENTRY_BYTES_MAX + 1);
        assertThat(proposalQueue.start()).hasSize(1);
    }

    @Test
    void aFullQueueRejectsRequests() {
        offer(ProposalQueue.REQUESTS_MAX, SMALL);
        assertThat(offer(proposal(SMALL, 0))).isFalse();
    }

    /** Rejecting lease renewals would cause even more load. */
    @Test
    void internalRequestsAreAcceptedWhenClientsFillTheQueue() {
        offer(ProposalQueue.REQUESTS_MAX, SMALL);
        long late = ProposalQueue.WAIT_NANOS_MAX + 1;

        assertThat(offer(proposal(null, ProposalQueue.OWN_BYTES_MAX + 1, 0))).isFalse();
        for (int i = 0; i < ProposalQueue.OWN_MAX; i++) {
            assertThat(offer(proposal(null, ProposalQueue.OWN_BYTES_MAX, late))).isTrue();
        }
        assertThat(offer(proposal(null, 1, 0))).isFalse();
    }

    @Test
    void aRequestThatWouldWaitTooLongIsRejectedImmediately() {
        offer(proposal(SMALL, 0));

        assertThat(offer(proposal(SMALL, ProposalQueue.WAIT_NANOS_MAX))).isTrue();
        assertThat(offer(proposal(SMALL, ProposalQueue.WAIT_NANOS_MAX + 1))).isFalse();
        proposalQueue.start();
        assertThat(offer(proposal(SMALL, ProposalQueue.WAIT_NANOS_MAX + 1)))
                .as("its entry has not ended")
                .isFalse();
        proposalQueue.ended();
        assertThat(offer(proposal(SMALL, ProposalQueue.WAIT_NANOS_MAX + 1))).isTrue();
    }

    @Test
    void emptyEntryInFlightDoesNotCauseRequestsToBeRejected() {
        proposalQueue.startEmpty();

        assertThat(offer(proposal(SMALL, ProposalQueue.WAIT_NANOS_MAX + 1))).isTrue();
    }

    @Test
    void oldRequestsAreRemoved() {
        offer(proposal(SMALL, 10));
        offer(proposal(SMALL, 20));

        assertThat(proposalQueue.takeOlderThan(20)).hasSize(1);
        assertThat(proposalQueue.size()).isOne();
    }

    /** The queue's owner is responsible for withdrawing the remaining requests. */
    @Test
    void aClosedQueueStartsNoEntry() {
        offer(proposal(SMALL, 10));

        proposalQueue.close();

        assertThat(proposalQueue.start()).isNull();
        assertThat(proposalQueue.size()).isOne();
    }

    @Test
    void onALongLinkEntriesOverlapAtTheIntervalUpToALimit() {
        var interval = Duration.ofMillis(5);
        proposalQueue.pipeline(interval);
        long begun = System.nanoTime();
        for (int entry = 0; entry < ProposalQueue.LONG_LINK_IN_FLIGHT_MAX; entry++) {
            offer(1, SMALL);
            assertThat(start()).hasSize(1);
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begun))
                .isGreaterThanOrEqualTo(interval.multipliedBy(ProposalQueue.LONG_LINK_IN_FLIGHT_MAX - 1));
        assertThat(proposalQueue.startEmpty()).isFalse();

        offer(1, SMALL);
        var next = CompletableFuture.supplyAsync(this::start, Thread::startVirtualThread);
        assertThat(next).failsWithin(interval.multipliedBy(10));
        proposalQueue.ended();
        assertThat(next.join()).hasSize(1);
    }

    @Test
    void deferredRequestPrecedesTheNextUrgentOneInItsEntry() {
        for (int entry = 0; entry < 2; entry++) {
            var deferred = deferred(Duration.ofHours(1));
            offer(deferred);
            var next = CompletableFuture.supplyAsync(this::start, Thread::startVirtualThread);
            assertThat(next).failsWithin(Duration.ofMillis(50));

            var urgent = proposal(SMALL, 0);
            offer(urgent);

            assertThat(next.join()).containsExactly(deferred, urgent);
            proposalQueue.ended();
        }
    }

    @Test
    void shortestDeferralStartsTheEntry() {
        var shortest = deferred(Duration.ofMillis(20));
        proposalQueue.offer(List.of(deferred(Duration.ofHours(1)), shortest));

        assertThat(start()).hasSize(2);
        assertThat(System.nanoTime() - shortest.arrivedNanos()).isGreaterThanOrEqualTo(shortest.deferralNanos());
    }

    @Test
    void closingEndsADeferral() {
        offer(deferred(Duration.ofHours(1)));
        var next = CompletableFuture.supplyAsync(proposalQueue::start, Thread::startVirtualThread);
        assertThat(next).failsWithin(Duration.ofMillis(50));

        proposalQueue.close();

        assertThat(next.join()).isNull();
    }

    private static ProposalBatch.Proposal deferred(Duration deferral) {
        var plain = proposal(SMALL, 0);
        return new ProposalBatch.Proposal(
                plain.request(), plain.bytes(), plain.outcome(), System.nanoTime(), deferral.toNanos(), null);
    }

    private boolean offer(ProposalBatch.Proposal proposal) {
        return proposalQueue.offer(List.of(proposal));
    }

    private List<ProposalBatch.Proposal> start() {
        return Objects.requireNonNull(proposalQueue.start());
    }

    private void offer(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            assertThat(offer(proposal(bytes, 0))).isTrue();
        }
    }

    private static ProposalBatch.Proposal proposal(int bytes, long nanos) {
        return proposal(new IdempotencyKey("", "k"), bytes, nanos);
    }

    private static ProposalBatch.Proposal proposal(IdempotencyKey key, int bytes, long nanos) {
        var request = new Request(key, 0, null, new EndSession(new SessionId(1, 1)));
        return new ProposalBatch.Proposal(request, new byte[bytes], new CompletableFuture<>(), nanos, 0, null);
    }
}
