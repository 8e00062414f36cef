package io.holdfast.cluster;

import io.holdfast.concurrent.TransientFailure;

/**
 * Thrown when the cluster cannot carry out a request now, as opposed to a rejection, which is a result. Sealed, so that
 * the HTTP layer maps every case.
 */
public abstract sealed class ClusterException extends RuntimeException implements TransientFailure
        permits NotLeaderException, NoLeaderException, OverloadedException, NoRoomException, OutcomeUnknownException {

    private static final long serialVersionUID = 1L;

    ClusterException(String message) {
        super(message, null, false, false);
    }
}
