package io.holdfast.web.routing;

import io.holdfast.core.Guard;
import io.holdfast.core.Rejection;
import io.holdfast.web.ProblemException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Confirms guards with the coordination group, and dates each confirmation. Tokens are sequences of that group, so a
 * linearizable check sees at least the sequence of any token that was known to be issued before the check began.
 */
final class GuardChecks {

    private final List<CurrentTokenCheck> checks;
    private final AtomicLong highestToken = new AtomicLong();

    GuardChecks(List<CurrentTokenCheck> checks) {
        this.checks = List.copyOf(checks);
    }

    /**
     * Returns a sequence that the coordination group had reached when it confirmed the guard.
     *
     * @throws ProblemException if the token is not the current one
     */
    long confirm(Guard guard) {
        long reached = highestToken.get();
        if (checks.stream().noneMatch(check -> check.admits(guard))) {
            throw new ProblemException(Mutation.problem(new Rejection.GuardFailed(guard)));
        }
        issued(guard.token());
        return reached;
    }

    /** Records a token that is known to have been issued. */
    void issued(long token) {
        highestToken.accumulateAndGet(token, Math::max);
    }
}
