package io.holdfast.raft.verify;

import io.holdfast.cluster.ReplicaVerdict;
import java.util.Collection;
import java.util.Collections;

/** Derives the verdict on a replica from the hashes that its group's voters have at one index. */
final class MajorityVerdict {

    private MajorityVerdict() {}

    /**
     * @param others the hashes of the other voters that could be compared
     * @param voters the number of all voters, including this replica and those that have not answered
     */
    static ReplicaVerdict of(String own, Collection<String> others, int voters) {
        if (others.isEmpty()) {
            return ReplicaVerdict.UNVERIFIED;
        }
        int majority = voters / 2 + 1;
        if (1 + Collections.frequency(others, own) >= majority) {
            return ReplicaVerdict.MATCHING;
        }
        if (others.stream().anyMatch(hash -> Collections.frequency(others, hash) >= majority)) {
            return ReplicaVerdict.DIVERGED;
        }
        return others.stream().allMatch(own::equals) ? ReplicaVerdict.UNVERIFIED : ReplicaVerdict.DISPUTED;
    }
}
