package io.holdfast.client;

/** The callbacks of a {@link Candidacy}. They are called alternately, on the candidacy's own thread. */
@FunctionalInterface
public interface LeadershipListener {

    /**
     * Called when a term begins. The method may start the leader's work and return, in which case the term continues. It
     * may also do the work itself; the thread is interrupted when the term ends.
     *
     * <p>To step down, close the leadership. If this method throws, the candidacy resigns and campaigns again.
     */
    void onElected(Leadership leadership) throws InterruptedException;

    /**
     * Called when a term ends, after {@link #onElected} has returned. Stop the leader's work here. A candidacy that is
     * being closed resigns only after this method has returned.
     */
    default void onRevoked(Leadership leadership) {}
}
