package io.holdfast.raft.health;

import io.holdfast.cluster.RequestOutcomes;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds a kind of request that keeps failing on this node while another node serves it. Used by one thread, once a second. */
final class RequestComparison {

    /** An outcome is recent for a third of this time. The rest lets a circuit breaker notice the end of an outage. */
    private static final int LASTING_ROUNDS = 20;

    /**
     * An unready node may get no further request, and so no chance to succeed. It is therefore ready again after this time,
     * and for as long again, one failure suffices to make it unready.
     */
    private static final int MEMORY_ROUNDS = 60;

    /** The failures of one kind since its last success on this node. */
    private static final class Failure {
        String detail = "";
        long failedRound;
        long servedElsewhereRound = Integer.MIN_VALUE;
        int comparedRounds;
        boolean isConfirmed;
    }

    private final Map<String, Failure> failures = new TreeMap<>();
    private long round;

    /** Returns the description of a confirmed failure; null if there is none. */
    @Nullable
    String round(RequestOutcomes.Round own, Set<String> servedElsewhere) {
        round++;
        own.failed().forEach((kind, detail) -> {
            var failure = failures.computeIfAbsent(kind, _ -> new Failure());
            failure.detail = detail;
            failure.failedRound = round;
        });
        own.served().forEach(failures::remove);
        failures.values().removeIf(failure -> round - failure.failedRound >= 2 * MEMORY_ROUNDS);
        failures.forEach((kind, failure) -> compare(failure, servedElsewhere.contains(kind)));
        return failures.values().stream()
                .filter(failure -> failure.isConfirmed && round - failure.failedRound < MEMORY_ROUNDS)
                .map(failure -> failure.detail)
                .findFirst()
                .orElse(null);
    }

    private void compare(Failure failure, boolean isServedElsewhere) {
        if (isServedElsewhere) {
            failure.servedElsewhereRound = round;
        }
        long age = round - Math.min(failure.failedRound, failure.servedElsewhereRound);
        failure.comparedRounds = 3 * age < LASTING_ROUNDS ? failure.comparedRounds + 1 : 0;
        failure.isConfirmed |= failure.comparedRounds >= LASTING_ROUNDS && failure.failedRound == round;
    }
}
