package io.holdfast.client;

/** Thrown when locks are still held by others at the end of the wait. */
public final class LockHeldException extends HoldfastException {

    private static final long serialVersionUID = 1;

    private final transient LockObstacle obstacle;

    LockHeldException(LockObstacle obstacle) {
        super("lock-held", "the lock " + obstacle.lock() + " is held: " + obstacle, null);
        this.obstacle = obstacle;
    }

    /** Returns the holders that blocked the acquisition. */
    public LockObstacle obstacle() {
        return obstacle;
    }
}
