package io.holdfast.raft.storage;

import io.holdfast.cluster.ReplicaVerdict;
import java.util.Locale;

/**
 * Why a replica was taken out of service.
 *
 * @param verdict a verdict that {@link ReplicaVerdict#needsRebuild requires a rebuild}
 * @param evidence what differs, for the operator
 */
public record Divergence(ReplicaVerdict verdict, String evidence) {

    /** Reads what {@link #text} has written; any other text counts as the evidence of a diverged replica. */
    static Divergence parse(String text) {
        var lines = (text.isBlank() ? "declared by an operator" : text.strip()).split("\n", 2);
        return new Divergence(
                lines[0].equals(ReplicaVerdict.CONFLICTING.name())
                        ? ReplicaVerdict.CONFLICTING
                        : ReplicaVerdict.DIVERGED,
                lines[lines.length - 1]);
    }

    /** The verdict as it appears in the name of a quarantine directory. */
    public String cause() {
        return verdict.name().toLowerCase(Locale.ROOT);
    }

    String text() {
        return verdict + "\n" + evidence + "\n";
    }
}
