package io.holdfast.client;

/** Thrown when the API key is missing, is invalid or lacks the required permission. */
public final class NotAllowedException extends HoldfastException {

    private static final long serialVersionUID = 1;

    NotAllowedException(HoldfastException problem) {
        super(problem);
    }
}
