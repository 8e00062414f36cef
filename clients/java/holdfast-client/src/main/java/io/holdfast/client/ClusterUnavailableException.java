package io.holdfast.client;

/** Thrown when no node could process a request in time, or no address leads to one. The request has had no effect. */
public final class ClusterUnavailableException extends HoldfastException {

    private static final long serialVersionUID = 1;

    ClusterUnavailableException(String message, Throwable cause) {
        super("unavailable", message, cause);
    }

    /** Keeps the code and the status of an intermediary's response. */
    ClusterUnavailableException(HoldfastException response, String message) {
        super(response.code(), response.status(), message, response.fields(), response);
    }
}
