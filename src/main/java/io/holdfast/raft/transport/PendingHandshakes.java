package io.holdfast.raft.transport;

import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;

/**
 * The accepted connections that have not completed the handshake. They are limited in number and in time, so that
 * callers who send nothing, or a byte at a time, cannot use up threads and file descriptors. At the limit the oldest
 * one is closed: a real node completes it within milliseconds, and so connects however many others are waiting.
 */
final class PendingHandshakes {

    static final int COUNT_MAX = 128;

    /** The time of each connection's arrival, the oldest first. */
    private final SequencedMap<Socket, Long> arrivals = new LinkedHashMap<>();

    synchronized void add(Socket socket, long nowNanos) {
        if (arrivals.size() >= COUNT_MAX) {
            closeOldest();
        }
        arrivals.put(socket, nowNanos);
    }

    synchronized void remove(Socket socket) {
        arrivals.remove(socket);
    }

    /** Closes the overdue connections, and returns the milliseconds until the next is due; 0 if none is left. */
    synchronized int closeOverdue(long nowNanos) {
        while (!arrivals.isEmpty()) {
            long waited = TimeUnit.NANOSECONDS.toMillis(
                    nowNanos - arrivals.firstEntry().getValue());
            if (waited < Handshake.GREETING_MILLIS) {
                return (int) (Handshake.GREETING_MILLIS - waited);
            }
            closeOldest();
        }
        return 0;
    }

    private void closeOldest() {
        Handshake.close(arrivals.pollFirstEntry().getKey());
    }
}
