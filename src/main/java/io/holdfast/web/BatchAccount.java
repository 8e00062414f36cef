package io.holdfast.web;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;

/** Lets the rate limit and the audit trail treat each item of a batch like a request of its own. */
public final class BatchAccount {

    private static final String RATE = BatchAccount.class.getName() + ".rate";
    private static final String OUTCOMES = BatchAccount.class.getName() + ".outcomes";

    /**
     * The outcome of one item, for the audit trail.
     *
     * @param operation the id of the operation that does the same for a single request
     * @param object the resource, such as {@code name=orders}
     * @param code the code of its problem; empty if it succeeded
     * @param position its position in the log; empty if it has none
     */
    public record Outcome(String key, String operation, String object, int status, String code, String position) {}

    private record Outcomes(List<Outcome> all) {}

    private BatchAccount() {}

    /** @param charge counts one item, or throws a {@link ProblemException} if the caller has reached its limit */
    public static void limitRate(HttpServletRequest request, Runnable charge) {
        request.setAttribute(RATE, charge);
    }

    /** Counts one item towards the caller's rate limit, if there is one. */
    public static void charge(HttpServletRequest request) {
        if (request.getAttribute(RATE) instanceof Runnable charge) {
            charge.run();
        }
    }

    public static void report(HttpServletRequest request, List<Outcome> outcomes) {
        request.setAttribute(OUTCOMES, new Outcomes(outcomes));
    }

    /** The reported outcomes; empty if the request is not a batch, or was rejected as a whole. */
    public static List<Outcome> outcomes(HttpServletRequest request) {
        return request.getAttribute(OUTCOMES) instanceof Outcomes(var all) ? all : List.of();
    }
}
