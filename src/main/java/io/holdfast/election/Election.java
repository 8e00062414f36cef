package io.holdfast.election;

import io.holdfast.core.RankedSet;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of one election that has a leader: the leader, and the waiting candidates in the order in which they would
 * be elected.
 */
final class Election {

    final ElectionName name;
    final RankedSet<ElectionWaiter> queue = new RankedSet<>();
    private final Map<Candidate, ElectionWaiter> waiters = new LinkedHashMap<>();

    @Nullable
    ElectionLeader leader;

    long version;

    Election(ElectionName name, long version) {
        this.name = name;
        this.version = version;
    }

    void add(ElectionWaiter waiter) {
        queue.add(waiter);
        waiters.put(waiter.candidate(), waiter);
    }

    void remove(ElectionWaiter waiter) {
        queue.discard(waiter);
        waiters.remove(waiter.candidate());
    }

    @Nullable
    ElectionWaiter waiter(Candidate candidate) {
        return waiters.get(candidate);
    }

    /** The first waiting candidate with this name; null if there is none. */
    @Nullable
    ElectionWaiter firstNamed(String candidate) {
        for (var waiter : queue) {
            if (waiter.candidate().name().equals(candidate)) {
                return waiter;
            }
        }
        return null;
    }

    boolean isLedBy(Candidate candidate) {
        return leader != null && leader.candidate().equals(candidate);
    }
}
