package io.holdfast.raft.log;

import io.holdfast.cluster.ClusterException;
import io.holdfast.cluster.ProposalGate;
import io.holdfast.core.Request;
import io.holdfast.replica.EntryOutcome;
import io.holdfast.replica.LogEntry;
import io.holdfast.replica.RequestOutcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** The requests that share one log entry, on the node that proposed it. */
public final class ProposalBatch implements Message {

    /**
     * A request in flight, and the future that completes with its outcome.
     *
     * @param deferralNanos how long it may wait for another request to start an entry; 0 if it is urgent
     * @param pass the permission that the group's gate gave it; null if it needed none
     */
    record Proposal(
            Request request,
            byte[] bytes,
            CompletableFuture<RequestOutcome> outcome,
            long arrivedNanos,
            long deferralNanos,
            ProposalGate.@Nullable Pass pass) {

        /** Fails the request; it is certain not to be in the log. */
        void withdraw(ClusterException why) {
            if (pass != null) {
                pass.withdrawn();
            }
            outcome.completeExceptionally(why);
        }
    }

    private final long call;
    private final List<Proposal> proposals;
    private final LogEntry entry;
    private final ByteString content;
    private boolean appended;
    private boolean withdrawn;

    /** @param number the proposer's number for this batch */
    ProposalBatch(long number, List<Proposal> proposals, long millis, long wallMillis, ByteString content) {
        this.call = EntryChecksum.callId(number, content);
        this.proposals = proposals;
        this.entry =
                new LogEntry(millis, proposals.stream().map(Proposal::request).toList(), wallMillis);
        this.content = content;
    }

    @Override
    public ByteString getContent() {
        return content;
    }

    public long call() {
        return call;
    }

    /** The decoded form of the entry, kept so that the proposer need not decode it. */
    LogEntry entry() {
        return entry;
    }

    /** Marks the entry as possibly appended; returns false if its requests have already been rejected. */
    synchronized boolean markAppended() {
        appended = !withdrawn;
        return appended;
    }

    /** Throws unless the entry may be appended, and then records that it was not. */
    synchronized void refuseUnless(boolean mayAppend) throws StateMachineException {
        if (!mayAppend) {
            appended = false;
            throw new StateMachineException(
                    "the entry was admitted in an earlier term, or before the log was truncated", false);
        }
    }

    /** Whether the gate's passes for all its requests are valid for an entry of this term. */
    public boolean isValidIn(long term) {
        for (var proposal : proposals) {
            if (proposal.pass() != null && !proposal.pass().isValidIn(term)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Prevents the entry from being appended, unless it may be in the log already; returns whether it was prevented.
     */
    synchronized boolean withdraw() {
        withdrawn = !appended;
        return withdrawn;
    }

    /** The batch's requests that arrived before this time. */
    List<Proposal> olderThan(long nanos) {
        return proposals.stream()
                .filter(proposal -> proposal.arrivedNanos() - nanos < 0)
                .toList();
    }

    void complete(EntryOutcome entryOutcome) {
        for (int i = 0; i < proposals.size(); i++) {
            var proposal = proposals.get(i);
            var outcome = entryOutcome.outcomes().get(i);
            if (proposal.pass() != null) {
                proposal.pass().applied(outcome.replayed());
            }
            proposal.outcome().complete(outcome);
        }
    }

    /** @param mayHappen whether the entry may be in the log */
    void fail(boolean mayHappen, Supplier<ClusterException> failure) {
        for (var proposal : proposals) {
            if (mayHappen) {
                if (proposal.pass() != null) {
                    proposal.pass().lost();
                }
                proposal.outcome().completeExceptionally(failure.get());
            } else {
                proposal.withdraw(failure.get());
            }
        }
    }
}
