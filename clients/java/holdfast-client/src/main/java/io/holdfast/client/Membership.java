package io.holdfast.client;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;

/** A membership in a {@link MemberGroup}. If the session is lost, the member rejoins automatically in a new one. */
public final class Membership implements AutoCloseable {

    private final ClientContext context;
    private final String path;
    private final BackgroundLoop loop;

    /** Serializes the requests, so that a rejoin does not overwrite a newer value. */
    private final ReentrantLock requests = new ReentrantLock();

    private String value;
    private volatile ClientSession session;
    private volatile boolean closed;

    Membership(ClientContext context, String group, String member, String value) {
        this.context = context;
        path = Request.path("groups", group, "members", member);
        loop = new BackgroundLoop("membership in " + group, this::rejoinAfterLoss);
        update(value);
        context.background().start(loop);
    }

    /** Returns whether the member is currently in the group. The check sends no request. */
    public boolean isActive() {
        return !closed && session.isAlive();
    }

    /**
     * Changes the published value. The member keeps its position in the group.
     *
     * @throws IllegalStateException if this membership is closed
     */
    public void update(String value) {
        Objects.requireNonNull(value, "value");
        requests.lock();
        try {
            if (closed) {
                throw new IllegalStateException("this membership is closed; join the group again");
            }
            session = Wait.uninterruptibly(() -> join(value, Wait.NONE));
            this.value = value;
        } finally {
            requests.unlock();
        }
    }

    private void rejoinAfterLoss() throws InterruptedException {
        Wait.of(Wait.FOREVER).await(session.ended, Wait.FOREVER.toNanos());
        requests.lockInterruptibly();
        try {
            session = join(value, Wait.of(Duration.ZERO));
        } finally {
            requests.unlock();
        }
    }

    /** Joins or updates the member, and returns its session. A join with an unknown outcome is undone. */
    private ClientSession join(String published, Wait wait) throws InterruptedException {
        var cleanups = context.cleanups();
        var current = context.sessions().current(wait);
        cleanups.await(current, path, wait);
        var request = Request.put(path, Map.of("session", current.id, "value", published));
        try {
            context.cluster().send(request, wait);
            return current;
        } catch (InterruptedException | OutcomeUnknownException e) {
            if (current != session) {
                cleanups.submit(current, path, () -> cleanups.send(current, request));
                leave(current);
            }
            throw e;
        }
    }

    private Future<?> leave(ClientSession owner) {
        var request = Request.delete(path + "?session=" + owner.id);
        return context.cleanups().submit(owner, path, () -> context.cleanups().send(owner, request));
    }

    /** Leaves the group. If no node responds within the request limit, the client retries in the background. */
    @Override
    public void close() {
        loop.stopAndJoin();
        requests.lock();
        try {
            boolean wasActive = isActive();
            closed = true;
            if (wasActive) {
                Wait.uninterruptibly(() -> context.cluster().await(leave(session), Wait.NONE));
            }
        } finally {
            requests.unlock();
        }
    }
}
