package io.holdfast.raft.storage;

import io.holdfast.cluster.ReplicaVerdict;

/**
 * Why a replica was taken out of service.
 *
 * @param verdict a verdict that takes the replica {@link ReplicaVerdict#isContained out of service}
 * @param evidence what differs, for the operator
 */
public record Divergence(ReplicaVerdict verdict, String evidence) {

    /** Reads what {@link #text} has written; any other text counts as the evidence of a diverged replica. */
    static Divergence parse(String text) {
        var lines = text.strip().split("\n", 2);
        return new Divergence(
                lines[0].equals(ReplicaVerdict.CONFLICTING.name())
                        ? ReplicaVerdict.CONFLICTING
                        : ReplicaVerdict.DIVERGED,
                lines[lines.length - 1]);
    }

    String text() {
        return verdict + "\n" + evidence + "\n";
    }
}
