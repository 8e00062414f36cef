package io.holdfast.raft.log;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.NoLeaderException;
import io.holdfast.cluster.OutcomeUnknownException;
import io.holdfast.cluster.OverloadedException;
import io.holdfast.cluster.ProposalGate;
import io.holdfast.cluster.load.GroupMeter;
import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.concurrent.Saturation;
import io.holdfast.core.FeatureBound;
import io.holdfast.core.Request;
import io.holdfast.replica.RequestOutcome;
import io.holdfast.wire.Codec;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Batches requests into log entries: requests that arrive while an entry is in flight share the next one. One thread
 * proposes, so entries enter the log in the order of their timestamps; Ratis blocks it until an entry is appended.
 */
public final class ProposalBatcher implements LeaderTasks.Log, AutoCloseable {

    /** The maximum size of a request. It leaves room for the overhead of the log entry. */
    private static final int REQUEST_BYTES_MAX = Codec.ENTRY_BYTES_MAX - 64;

    private static final Logger LOG = LoggerFactory.getLogger(ProposalBatcher.class);

    private final ProposalQueue proposalQueue;
    private final Map<Long, ProposalBatch> inFlight = new ConcurrentHashMap<>();
    private final AtomicLong calls = new AtomicLong();
    private final GroupMeter meter = new GroupMeter();
    private final Codec codec;
    private final LongSupplier clockMillis;
    private final InstantSource wallClock;
    private final Function<ProposalBatch, CompletableFuture<RaftClientReply>> log;
    private final Supplier<ClusterException> refusalReason;
    private final Duration timeout;
    private volatile boolean closed;

    /**
     * @param wallClock dates the entries, once every node can read such entries
     * @param log appends an entry
     * @param refusalReason the reason why this node cannot propose now
     * @param timeout how long a request waits before its outcome is reported as unknown
     */
    public ProposalBatcher(
            long heapBytes,
            Codec codec,
            LongSupplier clockMillis,
            InstantSource wallClock,
            Function<ProposalBatch, CompletableFuture<RaftClientReply>> log,
            Supplier<ClusterException> refusalReason,
            Duration timeout) {
        this.proposalQueue = new ProposalQueue(heapBytes, Saturation::isSaturated);
        this.codec = codec;
        this.clockMillis = clockMillis;
        this.wallClock = wallClock;
        this.log = log;
        this.refusalReason = refusalReason;
        this.timeout = timeout;
        PlatformThreads.start("proposals", this::run);
    }

    /** Queues a request. The future fails with a {@link ClusterException}, at the latest on timeout. */
    @Override
    public CompletableFuture<RequestOutcome> submit(Request request) {
        return submit(request, codec.encodeRequest(request), null);
    }

    /**
     * @param bytes the request as it is encoded in the log
     * @param pass is notified of the request's outcome, unless this method throws; null if there is none
     */
    public CompletableFuture<RequestOutcome> submit(Request request, byte[] bytes, ProposalGate.@Nullable Pass pass) {
        var proposal = proposal(request, bytes, Duration.ZERO, pass);
        enqueue(List.of(proposal));
        return proposal.outcome();
    }

    /**
     * Queues the requests of one caller in one step, so that the first does not start an entry without the others.
     *
     * @param deferral how long they may wait for a later request to start their entry
     * @param admission throws a {@link ClusterException} for a request that must not be proposed
     */
    public List<CompletableFuture<RequestOutcome>> submitAll(
            List<Request> requests, Duration deferral, Consumer<Request> admission) {
        var outcomes = new ArrayList<CompletableFuture<RequestOutcome>>(requests.size());
        var admitted = new ArrayList<ProposalBatch.Proposal>(requests.size());
        for (var request : requests) {
            var proposal = proposal(request, codec.encodeRequest(request), deferral, null);
            outcomes.add(proposal.outcome());
            try {
                admission.accept(request);
                admitted.add(proposal);
            } catch (ClusterException e) {
                proposal.withdraw(e);
            }
        }
        enqueue(admitted);
        return outcomes;
    }

    private static ProposalBatch.Proposal proposal(
            Request request, byte[] bytes, Duration deferral, ProposalGate.@Nullable Pass pass) {
        if (bytes.length > REQUEST_BYTES_MAX) {
            throw new IllegalArgumentException("a request must have at most " + REQUEST_BYTES_MAX + " bytes");
        }
        return new ProposalBatch.Proposal(
                request, bytes, new CompletableFuture<>(), System.nanoTime(), deferral.toNanos(), pass);
    }

    private void enqueue(List<ProposalBatch.Proposal> proposals) {
        if (closed) {
            proposals.forEach(proposal -> proposal.withdraw(stopping()));
        } else if (!proposalQueue.offer(proposals)) {
            proposals.forEach(proposal -> proposal.withdraw(new OverloadedException("too many requests are queued")));
        } else if (closed) {
            // A request that has left the queue may be in the log, so its outcome is that of its entry.
            proposals.stream().filter(proposalQueue::remove).forEach(proposal -> proposal.withdraw(stopping()));
        }
    }

    /**
     * Waits for the future returned by {@link #submit}; throws a {@link ClusterException} if the request has failed.
     */
    public static RequestOutcome await(CompletableFuture<RequestOutcome> outcome) {
        try {
            return outcome.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ClusterException known
                    ? known
                    : new OutcomeUnknownException("the request failed unexpectedly: " + e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new OutcomeUnknownException("interrupted while the request was in flight");
        }
    }

    @Override
    public CompletableFuture<?> appendTimeEntry() {
        if (!proposalQueue.startEmpty()) {
            // The entries in flight advance the time as well.
            return CompletableFuture.completedFuture(null);
        }
        var applied = new CompletableFuture<@Nullable Void>();
        Thread.startVirtualThread(() -> propose(List.of()).whenComplete((_, _) -> applied.complete(null)));
        return applied;
    }

    private void run() {
        for (var due = proposalQueue.start(); due != null; due = proposalQueue.start()) {
            long startedNanos = System.nanoTime();
            var unused = propose(due);
            for (var proposal : due) {
                meter.countWrite(
                        proposal.request().command(), proposal.bytes().length, startedNanos - proposal.arrivedNanos());
            }
        }
    }

    /** See {@link ProposalQueue#pipeline}. */
    public void pipeline(Duration interval) {
        proposalQueue.pipeline(interval);
    }

    public GroupMeter meter() {
        return meter;
    }

    /**
     * Times out requests that have waited too long; called several times a second. A timer for each request would cost
     * a wake-up of another thread.
     */
    public void tick() {
        long eldest = System.nanoTime() - timeout.toNanos();
        proposalQueue.takeOlderThan(eldest).forEach(proposal -> proposal.withdraw(neverTaken()));
        for (var batch : inFlight.values()) {
            batch.olderThan(eldest).forEach(this::timeOut);
        }
    }

    private void timeOut(ProposalBatch.Proposal proposal) {
        proposal.outcome().completeExceptionally(unconfirmed());
    }

    private OutcomeUnknownException unconfirmed() {
        return new OutcomeUnknownException("not confirmed within " + timeout);
    }

    private OverloadedException neverTaken() {
        return new OverloadedException("the request was not started within " + timeout);
    }

    private static NoLeaderException stopping() {
        return new NoLeaderException("this node is stopping");
    }

    private CompletableFuture<?> propose(List<ProposalBatch.Proposal> proposals) {
        long millis = clockMillis.getAsLong();
        long wallMillis = codec.isReadableEverywhere(FeatureBound.SAFE_DEFAULTS) ? wallClock.millis() : 0;
        var bytes = codec.entryOf(
                millis,
                wallMillis,
                proposals.stream().map(ProposalBatch.Proposal::bytes).toList());
        var batch = new ProposalBatch(
                calls.incrementAndGet(), proposals, millis, wallMillis, UnsafeByteOperations.unsafeWrap(bytes));
        inFlight.put(batch.call(), batch);
        CompletableFuture<?> answer = CompletableFuture.completedFuture(null);
        try {
            answer = log.apply(batch).whenComplete((reply, failure) -> {
                end(batch);
                if (failure != null || !reply.isSuccess()) {
                    fail(batch, failure != null ? failure : reply.getException());
                }
            });
        } catch (RuntimeException | Error e) {
            // The proposer thread must survive even an Error.
            end(batch);
            fail(batch, e);
        }
        if (closed) {
            stepDown();
        }
        return answer;
    }

    private void end(ProposalBatch batch) {
        var unused = takeBatch(batch.call());
    }

    /**
     * Removes and returns the batch of an entry of this proposer; null if nothing waits for it any more. The
     * transaction context of Ratis is not used for this: an entry can be applied before Ratis has recorded its origin.
     */
    public @Nullable ProposalBatch takeBatch(long call) {
        var batch = inFlight.remove(call);
        if (batch != null) {
            proposalQueue.ended();
        }
        return batch;
    }

    /**
     * Called when this node stopped leading: its successor may or may not commit what was in flight, and Ratis may
     * never report which.
     */
    public void stepDown() {
        for (var batch : inFlight.values()) {
            if (takeBatch(batch.call()) != null) {
                fail(batch, null);
            }
        }
    }

    private void fail(ProposalBatch batch, @Nullable Throwable failure) {
        boolean mayHappen = !batch.withdraw();
        LOG.debug("log entry was not confirmed: mayHaveBeenAppended={}", mayHappen, failure);
        batch.fail(
                mayHappen,
                mayHappen
                        ? () -> new OutcomeUnknownException("leadership changed while the request was in flight")
                        : refusalReason);
    }

    @Override
    public void close() {
        closed = true;
        proposalQueue.close();
        for (var proposal : proposalQueue.takeOlderThan(System.nanoTime())) {
            proposal.withdraw(stopping());
        }
        stepDown();
    }
}
