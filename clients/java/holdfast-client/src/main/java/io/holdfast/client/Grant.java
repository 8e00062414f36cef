package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Locks, permits or leadership that this client holds until {@link #close()} is called. A grant is not bound to a thread:
 * any thread may use and close it.
 *
 * <p>A grant is <em>lost</em> if the cluster is unreachable or the process is paused for most of the session's time to
 * live, if its lease expires, or if an operator force-releases it. From then on {@link #isHeld()} returns {@code false},
 * each {@link #onLost} listener is called once, and {@link #close()} throws {@link GrantLostException}.
 */
public abstract sealed class Grant implements AutoCloseable permits Hold, Permits, Leadership {

    private static final System.Logger LOG = System.getLogger(Grant.class.getName());

    /** The server lists no more holders than this. */
    private static final int LISTED_HOLDERS_MAX = 100;

    final ClientContext context;
    final ClientSession session;
    final LockOwner owner;
    final Thread acquirer = Thread.currentThread();

    /** Completes with true when the grant is lost, or with false when it is released. */
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Whether only the acquiring thread can use the grant. */
    volatile boolean isThreadBound;

    private final List<Consumer<? super GrantLoss>> listeners = new ArrayList<>();
    private long leaseEndNanos;
    private Future<?> leaseTimer;
    private Change release;
    private boolean closed;
    private GrantLoss loss;

    Grant(ClientContext context, Acquisition.Granted granted) {
        this.context = context;
        session = granted.session();
        owner = granted.owner();
    }

    /** Returns the names of the locks, the semaphore or the election. */
    abstract Set<String> names();

    /** Returns whether a server event refers to this grant rather than to another with the same name. */
    abstract boolean matches(JsonObject event);

    /** Returns the path segment under which the server describes this kind of grant. */
    abstract String collection();

    /** Reads the current holders, to detect a loss whose event was missed. */
    final void verify() throws InterruptedException {
        for (var name : names()) {
            var state = context.cluster()
                    .sendInterruptibly(
                            Request.get(Request.path(collection(), name)).accepting(404))
                    .json();
            var holders =
                    state.members().containsKey("leader") ? List.of(state.object("leader")) : state.objects("holders");
            if (holders.size() < LISTED_HOLDERS_MAX && holders.stream().noneMatch(this::isOwn)) {
                lose(GrantLoss.Reason.TAKEN, "revoked by the server");
            }
        }
    }

    private boolean isOwn(JsonObject holder) {
        var name = holder.text(holder.members().containsKey("candidate") ? "candidate" : "owner");
        return holder.text("session").equals(session.id) && name.equals(Locks.normalized(owner.name()));
    }

    abstract Change newRelease();

    /** Releases the grant on the server. Each call sends the same request, so the release takes effect only once. */
    void release(Consumer<Change> sender) {
        if (release == null) {
            release = newRelease();
        }
        sender.accept(release);
    }

    final void releaseWithRetries() {
        release(change -> context.cleanups().send(session, change));
    }

    /**
     * Returns whether this grant is still held. The check uses the local clock and sends no request. Once it has returned
     * {@code false}, it always does.
     */
    public final boolean isHeld() {
        if (!session.isAlive()) {
            var end = session.ended.join();
            lose(end.reason(), end.detail());
        }
        if (isLeaseExpired()) {
            lose(GrantLoss.Reason.LEASE_ENDED, "the lease has expired");
        }
        synchronized (this) {
            return !closed && loss == null;
        }
    }

    final synchronized boolean hasLease() {
        return leaseTimer != null;
    }

    final synchronized boolean isLeaseExpired() {
        return hasLease() && System.nanoTime() - leaseEndNanos >= 0;
    }

    final boolean isUsedByAnotherThread() {
        return acquirer != Thread.currentThread() && (!isThreadBound || acquirer.isAlive());
    }

    /**
     * Registers a listener that is called once, on a thread of the client, if this grant is lost before it is closed. If
     * it is already lost, the listener is called immediately.
     */
    public final void onLost(Consumer<? super GrantLoss> listener) {
        GrantLoss known;
        synchronized (this) {
            known = loss;
            if (known == null) {
                listeners.add(listener);
            }
        }
        if (known != null) {
            context.background().callListener(() -> listener.accept(known));
        }
    }

    final void lose(GrantLoss.Reason reason, String detail) {
        List<Consumer<? super GrantLoss>> notified;
        GrantLoss lost;
        synchronized (this) {
            if (closed || loss != null) {
                return;
            }
            lost = new GrantLoss(names(), reason, detail);
            loss = lost;
            notified = List.copyOf(listeners);
            listeners.clear();
            stopTimer();
        }
        ended.complete(true);
        for (var listener : notified) {
            context.background().callListener(() -> listener.accept(lost));
        }
    }

    final void requireHeld() {
        if (!isHeld()) {
            synchronized (this) {
                if (loss != null) {
                    throw new GrantLostException(loss);
                }
            }
            throw new IllegalStateException("already released: " + names());
        }
    }

    /** @param endNanos the earliest {@link System#nanoTime()} at which the lease can expire on the server */
    final synchronized void lease(long endNanos) {
        if (!hasLease() || endNanos - leaseEndNanos > 0) {
            stopTimer();
            leaseEndNanos = endNanos;
            leaseTimer = context.background().schedule(this::isHeld, endNanos - System.nanoTime());
        }
    }

    private void stopTimer() {
        if (leaseTimer != null) {
            leaseTimer.cancel(false);
        }
    }

    /** If the problem means that the grant is lost, records and returns the loss. Otherwise returns the problem. */
    final HoldfastException lossOr(HoldfastException problem) {
        var reason = switch (problem.code()) {
            case "lock-lost", "not-owner", "permits-lost", "leadership-lost" -> GrantLoss.Reason.TAKEN;
            case "session-gone" -> GrantLoss.Reason.SESSION_ENDED;
            default -> null;
        };
        if (reason == null) {
            return problem;
        }
        if (reason == GrantLoss.Reason.SESSION_ENDED) {
            session.end(reason, problem.getMessage());
        }
        lose(reason, problem.getMessage());
        ended.complete(true);
        return new GrantLostException(new GrantLoss(names(), reason, problem.getMessage()));
    }

    /**
     * Releases this grant. Further calls have no effect. If no node responds within the request limit, this method
     * returns, and the client retries in the background for as long as the session is alive.
     *
     * @throws GrantLostException if the grant was lost before this call
     */
    @Override
    public final void close() {
        isHeld(); // records a loss that has not been noticed yet
        if (!markClosed()) {
            return;
        }
        try {
            if (loss == null || mayRemainOnServer()) {
                releaseNowOrLater();
            }
        } catch (HoldfastException e) {
            if (loss == null) {
                throw lossOr(e);
            }
        } finally {
            ended.complete(loss != null); // only now, so that closing the client does not overtake the release
        }
        if (loss != null) {
            throw new GrantLostException(loss);
        }
    }

    /** Closes a lost grant without blocking, and returns the exception that reports the loss. */
    final GrantLostException discard() {
        if (markClosed() && mayRemainOnServer()) {
            context.cleanups().submit(session, owner.name(), this::releaseWithRetries);
        }
        return new GrantLostException(loss);
    }

    /** Returns false if the grant was already closed. Afterwards {@code loss} no longer changes. */
    private synchronized boolean markClosed() {
        boolean wasOpen = !closed;
        closed = true;
        stopTimer();
        return wasOpen;
    }

    /** A lease expires slightly later on the server, and a force-release takes only one of several locks. */
    private boolean mayRemainOnServer() {
        return session.isAlive() && (loss.reason() == GrantLoss.Reason.LEASE_ENDED || names().size() > 1);
    }

    private void releaseNowOrLater() {
        try {
            Wait.uninterruptibly(() -> {
                context.cleanups().await(session, owner.name(), Wait.NONE); // a conversion may change the token
                return null;
            });
            release(Change::send);
        } catch (HoldfastException e) {
            if (!e.isTemporary()) {
                throw e;
            }
            LOG.log(Level.WARNING, "retrying the release of " + names() + " in the background: " + e.getMessage());
            context.cleanups().submit(session, owner.name(), this::releaseWithRetries);
        } catch (ClientClosedException e) {
            LOG.log(Level.DEBUG, "{0} will be released with the session", names());
        }
    }
}
