package io.holdfast.raft.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ReplicaVerdict;
import io.holdfast.raft.peer.PeerResponse.Hash;
import io.holdfast.raft.storage.RunningHash;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ComparisonRoundTest {

    private static final long ORIGIN = 7;
    private static final long CHECK = 40;

    private final ComparisonRound round =
            new ComparisonRound(new RunningHash.Value(ORIGIN, 50, "own"), CHECK, "own", Set.of("n2", "n3"));

    private void answer(String peer, int version, long origin, long checkIndex, String hash) {
        round.add(new Hash(peer, version, origin, hash, checkIndex, hash));
    }

    @Test
    void twoAgreeingVotersDecideTheVerdict() {
        answer("n2", RunningHash.VERSION, ORIGIN, CHECK, "other");
        assertThat(round.checkVerdict()).isEqualTo(ReplicaVerdict.PENDING);
        answer("n3", RunningHash.VERSION, ORIGIN, CHECK, "other");

        assertThat(List.of(round.runningVerdict(), round.checkVerdict())).containsOnly(ReplicaVerdict.DIVERGED);
    }

    @ParameterizedTest
    @CsvSource({"1, 0, false", "0, 1, true"})
    void hashesOfAnotherVersionOrPositionAreNotCompared(int laterVersion, int laterIndex, boolean needsRestart) {
        for (var peer : List.of("n2", "n3")) {
            answer(peer, RunningHash.VERSION + laterVersion, ORIGIN + laterIndex, CHECK + laterIndex, "other");
        }

        assertThat(List.of(round.runningVerdict(), round.checkVerdict())).containsOnly(ReplicaVerdict.UNVERIFIED);
        assertThat(round.isConclusive()).isTrue();
        assertThat(round.hasOtherOrigin()).isEqualTo(needsRestart);
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3.0badcafe"})
    void aResponseFromTheWrongPeerDoesNotCountTowardsAMajority(String second) {
        answer("n2", RunningHash.VERSION, ORIGIN, CHECK, "other");
        answer(second, RunningHash.VERSION, ORIGIN, CHECK, "other");

        assertThat(List.of(round.runningVerdict(), round.checkVerdict())).containsOnly(ReplicaVerdict.DISPUTED);
    }

    @Test
    void aLaggingOrSilentVoterDoesNotDecideTheVerdict() {
        answer("n2", RunningHash.VERSION, -1, -1, "");
        round.add(null);

        assertThat(round.runningVerdict()).isEqualTo(ReplicaVerdict.UNVERIFIED);
        assertThat(round.checkVerdict()).isEqualTo(ReplicaVerdict.PENDING);
        assertThat(round.isConclusive()).isFalse();
    }

    @Test
    void unanimousRoundSettlesOnlyAnIdenticalOne() {
        answer("n2", RunningHash.VERSION, ORIGIN, CHECK, "own");
        assertThat(round.settles(next(50, CHECK, "n3"))).isFalse();
        answer("n3", RunningHash.VERSION, ORIGIN, CHECK, "own");

        assertThat(round.settles(next(50, CHECK, "n3"))).isTrue();
        assertThat(List.of(next(51, CHECK, "n3"), next(50, CHECK + 1, "n3"), next(50, CHECK, "n4")))
                .noneMatch(round::settles);
    }

    private static ComparisonRound next(long index, long checkIndex, String voter) {
        return new ComparisonRound(new RunningHash.Value(ORIGIN, index, "own"), checkIndex, "own", Set.of("n2", voter));
    }
}
