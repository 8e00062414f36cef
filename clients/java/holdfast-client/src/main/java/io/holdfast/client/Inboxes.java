package io.holdfast.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Passes the events of a session's feed to the threads that are acquiring something. An inbox belongs to an owner and is
 * opened before the request is sent, because a grant can be announced before the response names its ticket.
 */
final class Inboxes {

    /** Stands for any event: the thread must read its ticket. */
    static final JsonObject UNKNOWN = JsonObject.of(null);

    private static final int READS_MAX = 4;

    /** How long after its deadline a caller waits for its turn to read, before it reads regardless. */
    private static final long READ_GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ConcurrentMap<String, Set<Inbox>> byOwner = new ConcurrentHashMap<>();
    private final Semaphore reads = new Semaphore(READS_MAX, true);
    private volatile boolean areFed = true;

    /** Returns whether the feed announces the end of each wait. If not, a thread must poll its ticket. */
    boolean areFed() {
        return areFed;
    }

    void onFeedEnded() {
        areFed = false;
        reportGap();
    }

    Inbox open(String owner) {
        var inbox = new Inbox(owner);
        byOwner.compute(owner, (name, open) -> {
            var all = open == null ? new CopyOnWriteArraySet<Inbox>() : open;
            all.add(inbox);
            return all;
        });
        return inbox;
    }

    void deliver(JsonObject event) {
        var owner = event.text(event.members().containsKey("candidate") ? "candidate" : "owner");
        byOwner.getOrDefault(owner, Set.of()).forEach(inbox -> inbox.add(event));
    }

    /** Notifies all threads that they may have missed an event. */
    void reportGap() {
        byOwner.values().forEach(open -> open.forEach(inbox -> inbox.add(UNKNOWN)));
    }

    /** Reads a ticket. Only a few threads do so at a time, so that a gap does not open a connection for each. */
    <T> T read(Wait wait, Wait.Call<T> read) throws InterruptedException {
        if (!wait.isInterruptible()) {
            reads.acquireUninterruptibly();
        } else if (!reads.tryAcquire(wait.remainingNanos() + READ_GRACE_NANOS, TimeUnit.NANOSECONDS)) {
            return read.call();
        }
        try {
            return read.call();
        } finally {
            reads.release();
        }
    }

    /** The events of one owner during one request and its wait. */
    final class Inbox implements AutoCloseable {

        private final String owner;
        private final List<JsonObject> events = new ArrayList<>();
        private final List<JsonObject> losses = new ArrayList<>();
        private CompletableFuture<Void> arrival = new CompletableFuture<>();

        private Inbox(String owner) {
            this.owner = owner;
        }

        private synchronized void add(JsonObject event) {
            (SessionEventFeed.isLoss(event) ? losses : events).add(event);
            arrival.complete(null);
        }

        /** Returns the losses so far, which may concern a grant that the session does not know yet. */
        synchronized List<JsonObject> losses() {
            return List.copyOf(losses);
        }

        /** Returns the next event that names the ticket or may concern it, or {@link #UNKNOWN} after the timeout. */
        JsonObject await(String ticket, Wait wait, Wait timeout) throws InterruptedException {
            while (true) {
                CompletableFuture<Void> next;
                synchronized (this) {
                    while (!events.isEmpty()) {
                        var event = events.removeFirst();
                        if (event.text("ticket").isEmpty()
                                || event.text("ticket").equals(ticket)) {
                            return event;
                        }
                    }
                    next = new CompletableFuture<>();
                    arrival = next;
                }
                if (!wait.await(next, timeout.remainingNanos())) {
                    return UNKNOWN;
                }
            }
        }

        @Override
        public void close() {
            byOwner.computeIfPresent(owner, (name, open) -> {
                open.remove(this);
                return open.isEmpty() ? null : open;
            });
        }
    }
}
