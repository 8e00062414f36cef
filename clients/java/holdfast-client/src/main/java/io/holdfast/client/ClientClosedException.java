package io.holdfast.client;

/** Thrown when a closed client is used. Background tasks end silently on this type. */
final class ClientClosedException extends IllegalStateException {

    private static final long serialVersionUID = 1;

    ClientClosedException() {
        super("this client is closed; create a new one");
    }
}
