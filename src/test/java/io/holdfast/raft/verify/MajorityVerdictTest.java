package io.holdfast.raft.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.ReplicaVerdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MajorityVerdictTest {

    /** Each letter is the hash of another voter; this replica has "a". */
    @ParameterizedTest
    @CsvSource({
        "'', 1, UNVERIFIED",
        "'', 3, UNVERIFIED",
        "a, 2, MATCHING",
        "b, 2, DISPUTED",
        "a, 3, MATCHING",
        "ab, 3, MATCHING",
        "bb, 3, DIVERGED",
        "b, 3, DISPUTED",
        "bc, 3, DISPUTED",
        "abb, 4, DISPUTED",
        "bbb, 4, DIVERGED",
        "a, 5, UNVERIFIED",
        "aa, 5, MATCHING",
        "bb, 5, DISPUTED",
        "abbb, 5, DIVERGED",
        "bbcc, 5, DISPUTED"
    })
    void aVerdictRequiresAMajorityOfAllVoters(String others, int voters, ReplicaVerdict verdict) {
        assertThat(MajorityVerdict.of(
                        "a", others.chars().mapToObj(Character::toString).toList(), voters))
                .isEqualTo(verdict);
    }
}
