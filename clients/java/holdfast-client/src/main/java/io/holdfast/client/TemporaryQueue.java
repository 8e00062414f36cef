package io.holdfast.client;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A queue that is deleted when it is closed or the client's session ends. It survives the failure of nodes. If it is
 * lost with the session, or deleted by an operator, the next receive creates an empty one and {@linkplain #onGap reports
 * the gap}. This class is thread-safe.
 */
public final class TemporaryQueue implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(TemporaryQueue.class.getName());

    /** How often a waiting receive checks the session. */
    private static final Duration POLL = Duration.ofSeconds(5);

    /** A queue that stays full must not make its listeners reload the state for each message. */
    private static final Duration SKIP_REPORT_INTERVAL = Duration.ofSeconds(5);

    /** Each session has its own queue, because an abandoned session may keep its name for a while. */
    private record Incarnation(ClientSession session, MessageQueue queue) {}

    private final ClientContext context;
    private final Queues queues;
    private final String prefix;
    private final QueueSettings settings;
    private final List<Runnable> gapListeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock changes = new ReentrantLock();

    /** The latest queue that may exist. */
    private volatile @Nullable Incarnation requested;

    /** The queue that is known to exist. */
    private final AtomicReference<@Nullable Incarnation> confirmed = new AtomicReference<>();

    private volatile long reportedSkips;
    private volatile Wait nextSkipReport = Wait.NONE;
    private boolean hasExisted;
    private boolean isClosed;

    /** Sends no request; the queue is created on first use. */
    TemporaryQueue(ClientContext context, Queues queues, String prefix, QueueSettings settings) {
        this.context = context;
        this.queues = queues;
        this.prefix = Objects.requireNonNull(prefix, "prefix");
        this.settings = settings;
    }

    static TemporaryQueue create(ClientContext context, Queues queues, String prefix, QueueSettings settings) {
        var queue = new TemporaryQueue(context, queues, prefix, settings);
        try {
            Wait.uninterruptibly(() -> queue.restore(Wait.NONE));
            return queue;
        } catch (OutcomeUnknownException | ClusterUnavailableException e) {
            queue.delete();
            throw e;
        }
    }

    /** Returns the name of the queue, which may change with a gap. */
    public String name() {
        return Objects.requireNonNull(requested).queue().name();
    }

    /**
     * Adds a listener for missed messages, which can reload the state that they described. It runs on a receiving
     * thread. After the loss of the queue, that is before any message of the new one is returned. If a full or paused
     * subscription has skipped messages, it is before the next receive, but at most every five seconds.
     */
    public void onGap(Runnable listener) {
        gapListeners.add(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Like {@link MessageQueue#receive}.
     *
     * @throws IllegalStateException if this queue is closed
     */
    public List<ReceivedMessage> receive(int max, Duration wait) throws InterruptedException {
        return acknowledgeAndReceive(List.of(), max, wait);
    }

    /** Like {@link MessageQueue#acknowledgeAndReceive}. Messages from before a gap need no acknowledgement. */
    public List<ReceivedMessage> acknowledgeAndReceive(List<ReceivedMessage> done, int max, Duration wait)
            throws InterruptedException {
        var deadline = Wait.of(Objects.requireNonNull(wait, "wait"));
        done.forEach(ReceivedMessage::stopRenewal);
        while (true) {
            var current = current(deadline);
            var unsettled = done.stream()
                    .filter(message -> !message.isSettled() && message.queue.equals(current.queue()))
                    .toList();
            try {
                var messages = current.queue().acknowledgeAndReceive(unsettled, max, deadline.remaining(POLL));
                if (!messages.isEmpty() || deadline.isOver()) {
                    return messages;
                }
            } catch (ClusterUnavailableException | OutcomeUnknownException e) {
                if (deadline.isOver() || e.isMisconfiguration) {
                    throw e;
                }
            } catch (HoldfastException e) {
                if (!e.code().equals("queue-unknown")) {
                    throw e;
                }
                confirmed.compareAndSet(current, null);
            }
        }
    }

    /** Like {@link MessageQueue#prefetch(int, int)}. A gap also discards the messages that are waiting. */
    public Prefetcher prefetch(int messages, int batchSize) {
        return new Prefetcher(new CurrentQueue(), queues.background, context.cluster().limit, messages, batchSize);
    }

    private final class CurrentQueue implements PrefetchSource {

        @Override
        public @Nullable MessageQueue queue() {
            var known = confirmed.get();
            return known != null && known.session().isAlive() ? known.queue() : null;
        }

        @Override
        public void restore(Wait wait) throws InterruptedException {
            current(wait);
        }

        @Override
        public boolean onMissing(MessageQueue queue) {
            var known = confirmed.get();
            if (known != null && known.queue().equals(queue)) {
                confirmed.compareAndSet(known, null);
            }
            return true;
        }

        @Override
        public boolean isCurrent(ReceivedMessage message) {
            return message.queue.equals(queue());
        }
    }

    /** Returns the name, after creating the queue if it is new or known to be lost. */
    String address() throws InterruptedException {
        return current(Wait.of(context.cluster().limit)).queue().name();
    }

    private Incarnation current(Wait wait) throws InterruptedException {
        var known = confirmed.get();
        if (known != null && known.session().isAlive() && !hasSkipsToReport(known)) {
            return known;
        }
        if (!changes.tryLock(wait.cap(Wait.FOREVER.toNanos(), 0), TimeUnit.NANOSECONDS)) {
            throw context.cluster().unavailable("timed out creating a temporary queue for " + prefix, null);
        }
        try {
            if (isClosed) {
                throw new IllegalStateException("the temporary queue for " + prefix + " is closed");
            }
            known = confirmed.get();
            if (known == null || !known.session().isAlive()) {
                return restore(wait);
            }
            if (hasSkipsToReport(known)) {
                reportSkips(known);
            }
            return known;
        } finally {
            changes.unlock();
        }
    }

    private boolean hasSkipsToReport(Incarnation current) {
        return current.queue().skipped().get() != reportedSkips && nextSkipReport.isOver();
    }

    private void reportSkips(Incarnation current) {
        reportedSkips = current.queue().skipped().get();
        nextSkipReport = Wait.of(SKIP_REPORT_INTERVAL);
        LOG.log(Level.WARNING, "{0} has skipped messages, because it was full or paused", name());
        gapListeners.forEach(TemporaryQueue::report);
    }

    private Incarnation restore(Wait wait) throws InterruptedException {
        var created = define(wait);
        created.queue().skipped().set(0);
        reportedSkips = 0;
        if (hasExisted) {
            hasExisted = false; // a listener that receives must not be called again
            LOG.log(Level.WARNING, "a temporary queue was lost with its messages; continuing with {0}", name());
            gapListeners.forEach(TemporaryQueue::report);
        }
        hasExisted = true;
        confirmed.set(isClosed ? null : created);
        return created;
    }

    private static void report(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "a gap listener failed", e);
        }
    }

    private Incarnation define(Wait wait) throws InterruptedException {
        while (true) {
            var session = context.sessions().current(wait);
            var last = requested;
            var name = last != null && last.session().equals(session) ? name() : prefix + ".tmp-" + UUID.randomUUID();
            var next = new Incarnation(session, queues.get(name));
            requested = next;
            try {
                QueueCreation.ensure(
                        context.cluster(),
                        name,
                        settings.values.with("session", session.id).members(),
                        wait);
                return next;
            } catch (HoldfastException e) {
                if (!e.code().equals("session-gone")) {
                    throw e;
                }
                session.end(GrantLoss.Reason.SESSION_ENDED, e.getMessage());
            }
        }
    }

    private Future<?> delete() {
        var last = requested;
        if (last == null || !last.session().isAlive()) {
            return CompletableFuture.completedFuture(null);
        }
        var path = Request.path("queues", name());
        var cleanups = context.cleanups();
        return cleanups.submit(last.session(), path, () -> cleanups.send(last.session(), Request.delete(path)));
    }

    /** Deletes the queue. If no node responds within the request limit, the client retries in the background. */
    @Override
    public void close() {
        changes.lock();
        try {
            if (isClosed) {
                return;
            }
            isClosed = true;
            confirmed.set(null);
        } finally {
            changes.unlock();
        }
        var deletion = delete();
        if (!deletion.isDone()) {
            Wait.uninterruptibly(() -> context.cluster().await(deletion, Wait.NONE));
        }
    }

    @Override
    public String toString() {
        return "TemporaryQueue[" + name() + "]";
    }
}
