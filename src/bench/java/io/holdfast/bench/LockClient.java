package io.holdfast.bench;

import java.io.IOException;

/** A client that acquires and releases its own lock in a loop. Used by one thread at a time. */
interface LockClient extends AutoCloseable {

    /** Opens the session or lease that the lock needs. Called again after {@link #close} if a cycle has failed. */
    void open() throws IOException;

    /** Acquires the lock; throws if it was not granted. */
    void acquire() throws IOException;

    /** Releases the lock; throws if it was no longer held. */
    void release() throws IOException;

    /** Keeps the session alive. Called every third of its ttl, between two cycles. */
    void keepAlive() throws IOException;

    /** The number of requests that were retried after a redirect or a transient error. */
    default long retries() {
        return 0;
    }

    /** How many connections this client has opened. */
    default long connections() {
        return 1;
    }

    /** Closes the connection, after an attempt to end the session. */
    @Override
    void close();
}
