package io.holdfast.raft.transport;

import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Suspends the connections to one node for a second after either side has rejected a certificate. Every group retries
 * several times a second, and the handshakes would take the processors that the healthy nodes need for their elections.
 */
final class CertificateBackoff {

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Rejection(SSLException cause, long nanos) {}

    private volatile @Nullable Rejection last;

    /** Throws the last rejection if it is recent. */
    void check(long nowNanos) throws SSLException {
        var known = last;
        if (known != null && nowNanos - known.nanos() < PAUSE_NANOS) {
            throw known.cause();
        }
    }

    /** Ignores other failures, such as that of a node which stops during a handshake. */
    void record(SSLException failure, long nowNanos) {
        // The JDK reveals the TLS alert only in the message.
        if (String.valueOf(failure.getMessage()).contains("certificate")) {
            last = new Rejection(failure, nowNanos);
        }
    }
}
