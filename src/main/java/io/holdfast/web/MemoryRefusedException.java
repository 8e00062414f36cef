package io.holdfast.web;

/**
 * The refusal of a {@link RequestMemory} reservation. It concerns the whole request, and never one item of a batch: a
 * retry must find the same items valid.
 */
public final class MemoryRefusedException extends ProblemException {

    private static final long serialVersionUID = 1L;

    public MemoryRefusedException(Problem problem) {
        super(problem);
    }
}
