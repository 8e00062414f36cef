package io.holdfast.raft.verify;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.raft.peer.PeerResponse;
import io.holdfast.raft.peer.PeerResponse.Hash;
import io.holdfast.raft.storage.RunningHash;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One replica's hashes at one moment, and the answers of the other voters so far. Not thread-safe. */
final class ComparisonRound {

    private final RunningHash.Value running;
    private final long checkIndex;
    private final String check;
    private final Set<String> others;
    private final Map<String, Hash> answers = new TreeMap<>();
    private int outstanding;

    /**
     * @param checkIndex the index of the replica's last full check; -1 if there is none
     * @param check its hash; empty if there is none yet
     * @param others the peer ids of the other voters
     */
    ComparisonRound(RunningHash.Value running, long checkIndex, String check, Set<String> others) {
        this.running = running;
        this.checkIndex = checkIndex;
        this.check = check;
        this.others = others;
        this.outstanding = others.size();
    }

    long index() {
        return running.index();
    }

    long checkIndex() {
        return checkIndex;
    }

    /** Counts the response of one voter. An answer of any other peer does not count: addresses are reused. */
    void add(@Nullable PeerResponse answer) {
        outstanding--;
        if (answer instanceof Hash hash && others.contains(hash.peer())) {
            answers.put(hash.peer(), hash);
        }
    }

    /** Whether every voter has answered or timed out. */
    boolean isComplete() {
        return outstanding == 0;
    }

    /** Whether asking again could not change the verdict on the running hash. */
    boolean isConclusive() {
        return answers.values().stream()
                        .filter(answer -> !answer.running().isEmpty())
                        .count()
                == others.size();
    }

    /**
     * Whether a voter's running hash started at a different index, so that the hashes must be restarted before they
     * can be compared.
     */
    boolean hasOtherOrigin() {
        return sameVersion().anyMatch(answer -> !answer.running().isEmpty() && answer.origin() != running.origin());
    }

    /** Whether the next round has the same hashes and voters as this one, in which all voters have agreed. */
    boolean settles(ComparisonRound next) {
        return running.equals(next.running)
                && checkIndex == next.checkIndex
                && check.equals(next.check)
                && others.equals(next.others)
                && Collections.frequency(runningHashes().values(), running.hex()) == others.size()
                && (checkIndex < 0 || checkVerdict() != ReplicaVerdict.PENDING);
    }

    ReplicaVerdict runningVerdict() {
        return MajorityVerdict.of(running.hex(), runningHashes().values(), others.size() + 1);
    }

    /** The verdict; {@link ReplicaVerdict#PENDING} while an outstanding result could still decide it. */
    ReplicaVerdict checkVerdict() {
        if (check.isEmpty()) {
            return ReplicaVerdict.PENDING;
        }
        var verdict = MajorityVerdict.of(check, checkHashes().values(), others.size() + 1);
        boolean isAwaited = !isComplete()
                || sameVersion()
                        .anyMatch(answer -> answer.checkIndex() == checkIndex
                                ? answer.check().isEmpty()
                                : answer.running().isEmpty());
        return isAwaited && !verdict.isDecisive() ? ReplicaVerdict.PENDING : verdict;
    }

    String runningEvidence() {
        return "the running hash at index " + running.index() + " is " + running.hex() + ", others have "
                + runningHashes();
    }

    String checkEvidence() {
        return "the full check at index " + checkIndex + " gave " + check + ", others have " + checkHashes();
    }

    private Map<String, String> runningHashes() {
        return sameVersion()
                .filter(answer ->
                        answer.origin() == running.origin() && !answer.running().isEmpty())
                .collect(Collectors.toMap(Hash::peer, Hash::running));
    }

    private Map<String, String> checkHashes() {
        return sameVersion()
                .filter(answer ->
                        answer.checkIndex() == checkIndex && !answer.check().isEmpty())
                .collect(Collectors.toMap(Hash::peer, Hash::check));
    }

    private Stream<Hash> sameVersion() {
        return answers.values().stream().filter(answer -> answer.version() == RunningHash.VERSION);
    }
}
