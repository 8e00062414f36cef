package io.holdfast.client;

/**
 * Thrown when a lock, permits or leadership were lost before being released. Another client may have changed the
 * protected resource in the meantime.
 */
public final class GrantLostException extends HoldfastException {

    private static final long serialVersionUID = 1;

    private final transient GrantLoss loss;

    GrantLostException(GrantLoss loss) {
        super("grant-lost", loss.toString(), null);
        this.loss = loss;
    }

    /** Returns the details of the loss. */
    public GrantLoss loss() {
        return loss;
    }
}
