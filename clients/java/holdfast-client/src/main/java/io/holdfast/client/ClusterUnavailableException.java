package io.holdfast.client;

/** Thrown when no node could process a request in time. The request has had no effect. */
public final class ClusterUnavailableException extends HoldfastException {

    private static final long serialVersionUID = 1;

    ClusterUnavailableException(String message, Throwable cause) {
        super("unavailable", message, cause);
    }
}
