package io.holdfast.spring;

/** Thrown by a {@link QueueListener} to make a message a dead letter without further retries. */
public final class UnprocessableMessageException extends RuntimeException {

    private static final long serialVersionUID = 1;

    public UnprocessableMessageException(String reason) {
        super(reason);
    }

    public UnprocessableMessageException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
