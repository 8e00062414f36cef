package io.holdfast.raft.verify;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.cluster.ReplicaVerification.FullCheckReport;
import io.holdfast.cluster.ReplicaVerification.ReplicaReport;
import io.holdfast.cluster.TrustLevel;
import io.holdfast.raft.group.LocalGroup;
import io.holdfast.raft.log.ReplicaHashes;
import io.holdfast.raft.log.ReplicaTrust;
import io.holdfast.raft.peer.PeerClients;
import io.holdfast.raft.peer.PeerDirectory;
import io.holdfast.raft.peer.PeerRequest;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerVerdicts;
import io.holdfast.raft.storage.Divergence;
import io.holdfast.raft.storage.RunningHash;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares one replica with the other voters of its group, about once a second while it changes, and keeps the
 * verdict. Each node judges only its own replicas.
 */
final class ReplicaComparison {

    /** Slightly less than four ticks, so that jitter does not postpone a round. */
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    private static final long RPC_TIMEOUT_MILLIS = 1_000;

    /** A restarted replica that has a leader and still cannot be compared begins to answer after this long. */
    private static final long UNDECIDED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A verdict that has not been renewed for this long expires. */
    private static final long VALID_MILLIS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaComparison.class);

    private final LocalGroup group;
    private final ReplicaHashes hashes;
    private final ReplicaTrust trust;
    private final PeerClients peerClients;
    private final PeerVerdicts verdicts;

    /** The round in progress; null between rounds. */
    private @Nullable ComparisonRound round;

    /** The last round that has ended; null if there is none. */
    private @Nullable ComparisonRound completed;

    private long roundNanos = System.nanoTime() - INTERVAL_NANOS;
    private long caughtUpNanos = System.nanoTime();
    private ReplicaVerdict running = ReplicaVerdict.UNVERIFIED;
    private @Nullable Long comparedNanos;
    private ReplicaVerdict check = ReplicaVerdict.PENDING;
    private long checkIndex = -1;
    private boolean isCheckDisputed;

    ReplicaComparison(LocalGroup group, ReplicaHashes hashes, PeerClients peerClients, PeerVerdicts verdicts) {
        this.verdicts = verdicts;
        this.group = group;
        this.hashes = hashes;
        this.trust = group.state().trust();
        this.peerClients = peerClients;
    }

    LocalGroup group() {
        return group;
    }

    ReplicaHashes hashes() {
        return hashes;
    }

    /** Starts a round if one is due; called several times a second, and never blocks. */
    synchronized void tick() {
        var here = group.division();
        long now = System.nanoTime();
        if (here == null || !group.isMember() || trust.divergence() != null) {
            caughtUpNanos = now;
            return;
        }
        // Entries on disk that were never committed may have been replaced by fewer entries.
        long uncompared = Math.min(trust.uncomparedIndex(), here.getRaftLog().getNextIndex() - 1);
        var own = hashes.running().newest();
        if (own.index() < uncompared || here.getInfo().getLeaderId() == null) {
            caughtUpNanos = now;
        } else if (isUncompared() && now - caughtUpNanos >= UNDECIDED_NANOS) {
            admitUndecided();
        }
        if (round == null && own.index() >= uncompared && (isUncompared() || now - roundNanos >= INTERVAL_NANOS)) {
            roundNanos = now;
            begin(here, own);
        }
    }

    private boolean isUncompared() {
        return trust.level() == TrustLevel.UNCOMPARED;
    }

    /** A dispute lasts until a majority decides it, even if the other party stops responding. */
    private boolean isDisputed() {
        return running == ReplicaVerdict.DISPUTED || isCheckDisputed;
    }

    private void begin(RaftServer.Division here, RunningHash.Value own) {
        var others = here.getRaftConf().getCurrentPeers().stream()
                .filter(peer -> !peer.getId().equals(here.getId()))
                .toList();
        var last = hashes.fullCheck();
        var begun = new ComparisonRound(
                own,
                last == null ? -1 : last.index(),
                last == null ? "" : last.hex(),
                others.stream().map(peer -> peer.getId().toString()).collect(Collectors.toSet()));
        if (isRedundant(begun, others)) {
            comparedNanos = System.nanoTime();
            return;
        }
        round = begun;
        if (others.isEmpty()) {
            evaluate(begun);
        }
        var request = new PeerRequest.AskHash(group.name(), own.index());
        for (var peer : others) {
            var unused = peerClients
                    .ask(peerClients.addressOf(peer), request, RPC_TIMEOUT_MILLIS)
                    .whenComplete((answer, _) -> answered(begun, answer));
        }
    }

    /** A peer that restarts compares its replica anew, and does not report a match until it has found one. */
    private boolean isRedundant(ComparisonRound next, List<RaftPeer> others) {
        return completed != null
                && completed.settles(next)
                && !isUncompared()
                && !isDisputed()
                && others.stream()
                        .allMatch(peer -> verdicts.isMatching(
                                PeerDirectory.nodeOf(peer.getId().toString()), group.name()));
    }

    private synchronized void answered(ComparisonRound begun, @Nullable PeerResponse answer) {
        begun.add(answer);
        evaluate(begun);
    }

    /** A majority verdict applies immediately; any other only when the round is complete. */
    private void evaluate(ComparisonRound begun) {
        var verdict = begun.runningVerdict();
        if (verdict == ReplicaVerdict.DIVERGED) {
            trust.revoke(new Divergence(verdict, begun.runningEvidence()));
        }
        if (verdict.isDecisive() || (verdict == ReplicaVerdict.DISPUTED && begun.isComplete())) {
            warnIfNewlyDisputed(running, verdict, begun::runningEvidence);
            running = verdict;
            comparedNanos = System.nanoTime();
        }
        evaluateCheck(begun);
        trust.disputed(isDisputed());
        if (verdict == ReplicaVerdict.MATCHING) {
            trust.compared();
        } else if (begun.isConclusive() && isUncompared()) {
            admitUndecided();
        }
        if (begun.isComplete()) {
            completed = begun;
            round = null;
        }
    }

    private void evaluateCheck(ComparisonRound begun) {
        var verdict = begun.checkVerdict();
        if (begun.checkIndex() != checkIndex) {
            checkIndex = begun.checkIndex();
            check = ReplicaVerdict.PENDING;
        }
        if (verdict == ReplicaVerdict.DIVERGED) {
            trust.revoke(new Divergence(verdict, begun.checkEvidence()));
        }
        // A peer that restarts forgets its result, but that does not revoke the verdict.

        boolean isOpen = check == ReplicaVerdict.PENDING || check == ReplicaVerdict.UNVERIFIED;
        if (verdict.isDecisive() || (isOpen && verdict != ReplicaVerdict.PENDING)) {
            warnIfNewlyDisputed(check, verdict, begun::checkEvidence);
            check = verdict;
            isCheckDisputed = verdict == ReplicaVerdict.DISPUTED || (isCheckDisputed && !verdict.isDecisive());
        }
    }

    private void warnIfNewlyDisputed(ReplicaVerdict before, ReplicaVerdict now, Supplier<String> evidence) {
        if (now == ReplicaVerdict.DISPUTED && before != now) {
            LOG.error(
                    "verdict=DISPUTED group={}: {}. No hash has a majority; start all nodes and run holdfast verify."
                            + " If the dispute remains, see docs/operate/verification.md#disputes",
                    group.name(),
                    evidence.get());
        }
    }

    private void admitUndecided() {
        trust.compared();
        LOG.info("group={} cannot be compared with a majority; serving requests without verification", group.name());
    }

    /** Whether the last round has found a voter whose running hash began at another index. */
    synchronized boolean hasOtherOrigin() {
        return completed != null && completed.hasOtherOrigin();
    }

    synchronized ReplicaReport report() {
        long ageMillis = comparedNanos == null ? -1 : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - comparedNanos);
        var last = hashes.fullCheck();
        var fullCheck = last == null
                ? null
                : new FullCheckReport(
                        last.id(), last.index() == checkIndex ? check : ReplicaVerdict.PENDING, last.ageMillis());
        return new ReplicaReport(group.name(), verdict(ageMillis), ageMillis, fullCheck);
    }

    private ReplicaVerdict verdict(long ageMillis) {
        var divergence = trust.divergence();
        if (divergence != null) {
            return divergence.verdict();
        }
        if (isDisputed()) {
            return ReplicaVerdict.DISPUTED;
        }
        if (trust.uncomparedIndex() >= 0) {
            return ReplicaVerdict.PENDING;
        }
        return ageMillis > VALID_MILLIS ? ReplicaVerdict.UNVERIFIED : running;
    }
}
