package io.holdfast.raft.membership;

import io.holdfast.concurrent.PlatformThreads;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.plan.TransferReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs all leadership transfers of this node, one at a time in each group. A transfer runs on a platform thread,
 * because requests that wait for a stalled disk may hold all carriers of virtual threads.
 */
public final class LeadershipTransfer {

    public static final long TRANSFER_MILLIS = 2_000;
    private static final long CONSENT_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(LeadershipTransfer.class);

    /** The result of an attempt. */
    public enum Outcome {
        TRANSFERRED,
        /** No acceptable member is eligible, or this node does not lead. */
        NO_SUCCESSOR,
        /** No eligible member confirmed that it is ready, or this node lacks threads. */
        DECLINED,
        FAILED,
        /** Nothing was attempted, because another transfer was in progress. That transfer has ended. */
        BUSY
    }

    private final PeerDirectory peerDirectory;
    private final PeerClients peerClients;
    private final Function<LocalGroup, List<String>> successors;
    private final BooleanSupplier lacksThreads;
    private final Map<String, CompletableFuture<Outcome>> running = new ConcurrentHashMap<>();

    /** @param successors returns the eligible peers, best first */
    LeadershipTransfer(
            PeerDirectory peerDirectory,
            PeerClients peerClients,
            Function<LocalGroup, List<String>> successors,
            BooleanSupplier lacksThreads) {
        this.peerDirectory = peerDirectory;
        this.peerClients = peerClients;
        this.successors = successors;
        this.lacksThreads = lacksThreads;
    }

    /** Starts a transfer to the best eligible member. The future never completes exceptionally. */
    public CompletableFuture<Outcome> start(LocalGroup group, TransferReason reason) {
        return start(group, reason, _ -> true);
    }

    /** Starts a transfer to the best eligible member whose peer id is acceptable. */
    public CompletableFuture<Outcome> start(LocalGroup group, TransferReason reason, Predicate<String> isAcceptable) {
        var transfer = new CompletableFuture<Outcome>();
        var earlier = running.putIfAbsent(group.name(), transfer);
        if (earlier != null) {
            return earlier.thenApply(_ -> Outcome.BUSY);
        }
        PlatformThreads.start("leadership-transfer", () -> {
            var outcome = Outcome.FAILED;
            try {
                outcome = transfer(group, reason, isAcceptable);
            } catch (RuntimeException | OutOfMemoryError e) {
                logFailure(group, reason, e);
            } finally {
                running.remove(group.name(), transfer);
                transfer.complete(outcome);
            }
        });
        return transfer;
    }

    /** Ratis also reports a failure if another member has won, or if this node hears of its successor too late. */
    private static void logFailure(LocalGroup group, TransferReason reason, Throwable failure) {
        if (group.leads()) {
            LOG.warn(
                    "leadership group={} could not be handed over, although {}: {}",
                    group.name(),
                    reason.description(),
                    failure.getMessage());
        } else {
            LOG.info(
                    "leadership group={} given up, as {}; the chosen successor has not confirmed it",
                    group.name(),
                    reason.description());
        }
    }

    private Outcome transfer(LocalGroup group, TransferReason reason, Predicate<String> isAcceptable) {
        if (lacksThreads.getAsBoolean()) {
            // Ratis could not complete the change of role.
            return Outcome.DECLINED;
        }
        var eligible = successors.apply(group).stream().filter(isAcceptable).toList();
        for (var peer : eligible) {
            if (!reason.needsConsent() || consents(group, peer)) {
                group.handOver(peer, TRANSFER_MILLIS);
                LOG.info("leadership group={} handed to {}, as {}", group.name(), peer, reason.description());
                return Outcome.TRANSFERRED;
            }
        }
        return eligible.isEmpty() ? Outcome.NO_SUCCESSOR : Outcome.DECLINED;
    }

    private boolean consents(LocalGroup group, String peer) {
        var node = peerDirectory.node(PeerDirectory.nodeOf(peer));
        return node != null
                && peerClients
                        .ask(node.address(), new PeerRequest.AskReadiness(group.name()), CONSENT_MILLIS)
                        .handle((answer, _) -> answer instanceof PeerResponse.ReadyToLead)
                        .join();
    }
}
