package io.holdfast.web;

/**
 * Ends a valid mutation with a problem, such as a lock that is held. Refusals are as frequent as successes under contention,
 * so unlike a {@link ProblemException} they are written like the result of a controller, without content negotiation.
 */
public final class RefusalException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient Problem problem;

    public RefusalException(Problem problem) {
        super(null, null, false, false);
        this.problem = problem;
    }

    public Problem problem() {
        return problem;
    }
}
