package io.holdfast.client;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The client's view of a session. The session is alive if a confirmed keepalive was <em>sent</em> within four fifths of
 * its time to live, so the client abandons it before the server can expire it. An abandoned session is never resumed.
 */
final class ClientSession {

    private static final long KEEPALIVE_INTERVAL_MAX_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Why a session has ended. */
    record End(GrantLoss.Reason reason, String detail) {}

    static final End CLOSED = new End(GrantLoss.Reason.SESSION_ENDED, "the client was closed");

    final String id;
    final CompletableFuture<End> ended = new CompletableFuture<>();
    final Inboxes inboxes = new Inboxes();
    final long ttlNanos;
    private final long usableNanos;
    private final Set<Grant> grants = ConcurrentHashMap.newKeySet();
    private final AtomicLong confirmedNanos;

    /** @param sentNanos when the request that opened the session was sent */
    ClientSession(String id, Duration ttl, long sentNanos) {
        this.id = id;
        ttlNanos = ttl.toNanos();
        usableNanos = ttlNanos / 5 * 4;
        confirmedNanos = new AtomicLong(sentNanos);
        ended.thenRun(inboxes::reportGap);
    }

    long nanosUntilKeepalive() {
        return Math.min(ttlNanos / 3, KEEPALIVE_INTERVAL_MAX_NANOS) - (System.nanoTime() - confirmedNanos.get());
    }

    /** Returns how much longer the session is usable if no further keepalive is confirmed. */
    long remainingNanos() {
        return usableNanos - (System.nanoTime() - confirmedNanos.get());
    }

    /** Checks the clock on every call, because the process may have been paused. */
    boolean isAlive() {
        if (!ended.isDone() && remainingNanos() <= 0) {
            end(
                    GrantLoss.Reason.UNCONFIRMED,
                    "no node has confirmed the session for " + TimeUnit.NANOSECONDS.toMillis(usableNanos)
                            + " ms, so the cluster may soon expire it");
        }
        return !ended.isDone();
    }

    /** @param sentNanos when the keepalive was sent; confirmations may arrive in any order */
    void confirm(long sentNanos) {
        if (isAlive()) {
            confirmedNanos.updateAndGet(known -> sentNanos - known > 0 ? sentNanos : known);
        }
    }

    /** Ends the session locally and marks its grants as lost. Only the first reason is kept. */
    void end(GrantLoss.Reason reason, String detail) {
        ended.complete(new End(reason, detail));
        grants.forEach(Grant::isHeld);
    }

    /** Ends the session locally, and returns the names of the grants that other threads were still using. */
    List<String> close() {
        List<String> inUse;
        synchronized (this) {
            inUse = namesInUse();
            ended.complete(CLOSED);
        }
        grants.forEach(Grant::isHeld);
        return inUse;
    }

    /** Returns the names of the grants that threads other than the current one may be using. */
    List<String> namesInUse() {
        return grants.stream()
                .filter(Grant::isUsedByAnotherThread)
                .flatMap(grant -> grant.names().stream())
                .toList();
    }

    boolean hasGrantOfCurrentThread() {
        return grants.stream().anyMatch(grant -> grant.acquirer == Thread.currentThread());
    }

    /** Adds a grant, and returns whether the session is still alive. Atomic with respect to {@link #close()}. */
    boolean add(Grant grant) {
        synchronized (this) {
            grants.add(grant);
        }
        grant.ended.thenRun(() -> grants.remove(grant));
        return isAlive();
    }

    void verifyGrants() throws InterruptedException {
        for (var grant : grants) {
            grant.verify();
        }
    }

    /** Marks the grants that a server event refers to as lost. */
    void lose(JsonObject event) {
        var detail = "revoked by the server" + (event.text("cause").isEmpty() ? "" : ": " + event.text("cause"));
        grants.stream()
                .filter(grant -> grant.matches(event))
                .forEach(grant -> grant.lose(GrantLoss.Reason.TAKEN, detail));
    }
}
