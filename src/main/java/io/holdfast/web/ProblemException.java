package io.holdfast.web;

/** Aborts a request and answers it with a problem. Cheap: it has no stack trace. */
public sealed class ProblemException extends RuntimeException permits MemoryRefusedException {

    private static final long serialVersionUID = 1L;

    private final transient Problem problem;

    public ProblemException(Problem problem) {
        super(problem.toString(), null, false, false);
        this.problem = problem;
    }

    public static ProblemException badRequest(String detail) {
        return new ProblemException(Problem.of(ProblemType.BAD_REQUEST, detail));
    }

    public Problem problem() {
        return problem;
    }
}
