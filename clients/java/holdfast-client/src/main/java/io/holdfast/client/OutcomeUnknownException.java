package io.holdfast.client;

/**
 * Thrown when a request was sent but got no definite response in time, despite retries. The change may or may not have
 * taken effect; check the state before continuing.
 */
public final class OutcomeUnknownException extends HoldfastException {

    private static final long serialVersionUID = 1;

    OutcomeUnknownException(String message, Throwable cause) {
        super("outcome-unknown", message, cause);
    }
}
