package io.holdfast.client;

import io.holdfast.client.Receiver.Purpose;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Condition;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives and acknowledges messages in the background, while any number of threads process earlier ones. Messages are
 * kept hidden while they wait here. They are released when the prefetcher stops, or when no thread has called {@link
 * #receive} for a visibility timeout.
 *
 * <p>An ordered group has at most one message or batch in flight, so its order does not depend on the threads. For the
 * cluster, a waiting message has been delivered: priorities, rates and pauses no longer apply to it.
 *
 * <p>If this process crashes, only the redelivered messages that it was processing count a failure. For those, {@link
 * #receive} and {@link #acknowledge} wait for the cluster.
 *
 * @see MessageQueue#prefetch(int)
 */
public final class Prefetcher implements AutoCloseable {

    /** The maximum number of messages to prefetch. */
    public static final int MESSAGES_MAX = 1_000;

    private static final System.Logger LOG = System.getLogger(Prefetcher.class.getName());

    /** Short enough to wait out on stop. An interrupted poll could hide a message until its visibility timeout. */
    private static final Duration POLL = Duration.ofSeconds(2);

    /** The poll after a failure, which is reported until a receive has ended normally. */
    private static final Duration RECOVERY_POLL = Duration.ofSeconds(1);

    /** How long an acknowledgement and a receive wait for each other, in order to share a request. */
    private static final Duration LINGER = Duration.ofMillis(20);

    /** Threads whose jobs end within this time share their next receive. */
    private static final Duration QUICK_JOB = Duration.ofMillis(2);

    private final PrefetchSource source;
    private final BackgroundTasks background;
    private final Duration requestLimit;
    private final int batchSize;

    /** The number of batches that may wait. A single message counts as a batch. */
    private final int capacity;

    private final Mutex lock = new Mutex();
    private final Condition available = lock.newCondition();
    private final Condition returned = lock.newCondition();
    private final Deque<List<ReceivedMessage>> waiting = new ArrayDeque<>();
    private final List<ReceivedMessage> processed = new ArrayList<>();

    /** Completed when no task is left after the stop. */
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    private int idleThreads;

    /** The number of idle threads at which {@link #awaitReturn} ends. */
    private int expectedThreads;

    private int requestedBatches;
    private int runningTasks;
    private boolean isAcknowledging;

    /** Whether the latest receive got all that it requested. */
    private boolean hasBacklog;

    /** That of the latest messages, or else the server's default. */
    private Duration visibility = Duration.ofSeconds(30);

    /** When a thread last left {@link #take}. */
    private long demandNanos = System.nanoTime();

    /** When the current thread last left {@link #take}. */
    @SuppressWarnings("ThreadLocalUsage") // a thread may use several prefetchers
    private final ThreadLocal<Long> jobStartNanos = ThreadLocal.withInitial(System::nanoTime);

    /** Suspends prefetching between slow jobs, because the messages would only be withheld from other consumers. */
    private boolean isStalled;

    private @Nullable RuntimeException failure;
    private @Nullable Future<?> stallTimer;
    private @Nullable Future<?> lingerTimer;
    private volatile boolean isStopped;

    Prefetcher(PrefetchSource source, BackgroundTasks background, Duration requestLimit, int messages, int batchSize) {
        if (batchSize < 1 || batchSize > MessageQueue.BATCH_MAX) {
            throw new IllegalArgumentException(
                    "the batch size must be from 1 to " + MessageQueue.BATCH_MAX + ", but is " + batchSize);
        }
        if (messages < batchSize || messages > MESSAGES_MAX) {
            throw new IllegalArgumentException(
                    "the prefetch must be from " + batchSize + " to " + MESSAGES_MAX + ", but is " + messages);
        }
        this.source = source;
        this.background = background;
        this.requestLimit = requestLimit;
        this.batchSize = batchSize;
        capacity = messages / batchSize;
    }

    /**
     * Returns the next message or batch. The first call starts the prefetching. The returned messages are no longer
     * extended, and part of their visibility timeout has passed, so call {@link ReceivedMessage#keepHidden} for long work.
     *
     * @param wait the maximum time to wait; zero returns only what has already arrived
     * @return an empty list if the wait timed out or this prefetcher has stopped
     * @throws HoldfastException if no message is waiting and the latest request failed, or if the start of a redelivered
     *     message could not be reported; the next call retries
     */
    public List<ReceivedMessage> receive(Duration wait) throws InterruptedException {
        var deadline = Wait.of(Objects.requireNonNull(wait, "wait"));
        while (!isStopped) {
            source.restore(deadline);
            var batch = take(deadline);
            if (batch == null) {
                if (deadline.isOver()) {
                    break;
                }
            } else if (batch.stream().allMatch(source::isCurrent)
                    && reportStart(batch)
                    && batch.stream().allMatch(ReceivedMessage::endPrefetch)) {
                return batch;
            } else {
                LOG.log(Level.WARNING, "skipping {0}: the delivery ended while it was prefetched", batch);
                lock.run(() -> release(batch));
            }
        }
        return List.of();
    }

    /** Without this report, a message that crashes the process would never count a failure and become a dead letter. */
    private boolean reportStart(List<ReceivedMessage> batch) throws InterruptedException {
        try {
            return !hasRedelivery(batch) || batch.get(0).queue.start(batch);
        } catch (InterruptedException | RuntimeException e) {
            lock.run(() -> release(batch));
            throw e;
        }
    }

    private static boolean hasRedelivery(List<ReceivedMessage> messages) {
        return messages.stream().anyMatch(message -> message.attempt() > 1);
    }

    private @Nullable List<ReceivedMessage> take(Wait deadline) throws InterruptedException {
        lock.lockInterruptibly();
        idleThreads++;
        try {
            if (haveThreadsReturned()) {
                returned.signalAll();
            }
            long jobNanos = System.nanoTime() - jobStartNanos.get();
            isStalled &= jobNanos >= visibility.toNanos();
            var earlierFailure = failure;
            if (joinsNextReceive(jobNanos)) {
                startLingerTimer(); // in case the current receive is slow, or its response is lost
            } else {
                startReceives(false);
            }
            startSettlements(false);
            while (waiting.isEmpty()
                    && !isStopped
                    && !deadline.isOver()
                    && source.queue() != null
                    && (failure == null || failure.equals(earlierFailure))) {
                available.awaitNanos(deadline.remainingNanos());
            }
            if (isStopped) {
                return null;
            }
            if (waiting.isEmpty() && failure != null) {
                throw failure;
            }
            return waiting.poll();
        } finally {
            idleThreads--;
            demandNanos = System.nanoTime();
            jobStartNanos.set(demandNanos);
            lock.unlock();
        }
    }

    /**
     * Acknowledges a message in the background, normally with the next receive. If that fails, a warning is logged and
     * the message is redelivered. After {@link #stop()}, this method calls {@link ReceivedMessage#acknowledge()}.
     */
    public void acknowledge(ReceivedMessage message) {
        acknowledgeAll(List.of(message));
    }

    /** {@linkplain #acknowledge Acknowledges} several messages. A redelivered batch thus needs only one round trip. */
    public void acknowledgeAll(List<ReceivedMessage> messages) {
        messages.forEach(ReceivedMessage::stopRenewal);
        if (isStopped) {
            messages.forEach(ReceivedMessage::acknowledge);
        } else if (messages.stream().anyMatch(message -> message.isStarted)) {
            // In the background, these finished messages would count a failure if the next one crashes the process.
            sendAcknowledgements(messages);
        } else if (!messages.isEmpty()) {
            lock.run(() -> {
                processed.addAll(messages);
                startLingerTimer();
                if (isStopped) {
                    startSettlements(true);
                }
            });
        }
    }

    /** Stops receiving, and releases the waiting messages in the background, without counting a failure. */
    public void stop() {
        lock.run(() -> {
            isStopped = true;
            available.signalAll();
            if (stallTimer != null) {
                stallTimer.cancel(false);
            }
            startSettlements(true);
        });
    }

    /** Calls {@link #close(Duration)} with the time of a poll and the request limit. */
    @Override
    public void close() {
        close(POLL.plus(requestLimit));
    }

    /**
     * {@linkplain #stop Stops}, and waits for the current poll of up to 2 s, the acknowledgements and the releases. After
     * the timeout, they continue in the background until the client is closed. An interrupt does not end the wait.
     */
    public void close(Duration timeout) {
        var wait = Wait.uninterruptible(Objects.requireNonNull(timeout, "timeout"));
        stop();
        Wait.uninterruptibly(() -> wait.await(finished, wait.nanos()));
    }

    private int freeBatches() {
        return (isStalled ? 0 : capacity) + idleThreads - waiting.size() - requestedBatches;
    }

    /** Without this check, a process whose jobs hang would keep taking messages, and hide them from other consumers. */
    private boolean hasDemand() {
        return !isStopped && nanosUntilStall() > 0;
    }

    private long nanosUntilStall() {
        return visibility.toNanos() - (idleThreads > 0 ? 0 : System.nanoTime() - demandNanos);
    }

    private boolean needsRefill() {
        return hasDemand() && !isStalled && failure == null && requestedBatches == 0 && 2 * freeBatches() >= capacity;
    }

    /**
     * Returns whether a thread should enlarge the next receive instead of starting one beside the current. After quick
     * jobs, the number of requests limits the rate; after slow ones, the time that their threads wait.
     */
    private boolean joinsNextReceive(long jobNanos) {
        return batchSize == 1 && requestedBatches > 0 && failure == null && jobNanos < QUICK_JOB.toNanos();
    }

    /** Receives run concurrently only for several idle threads, so a single thread gets the queue's order. */
    private void startReceives(boolean hasLingered) {
        var queue = source.queue();
        if (queue == null || isStopped) {
            available.signalAll();
            return;
        }
        while (idleThreads > waiting.size() + requestedBatches || (needsRefill() && (hasBacklog || hasLingered))) {
            int batches = batchSize == 1 ? Math.min(freeBatches(), MessageQueue.BATCH_MAX) : 1;
            var done = takeProcessed();
            var poll = failure == null ? POLL : RECOVERY_POLL;
            if (!start(() -> fetch(queue, done, batches, poll))) {
                failure = new ClientClosedException();
                available.signalAll();
                return;
            }
            requestedBatches += batches;
        }
        if (needsRefill()) {
            startLingerTimer();
        }
    }

    private void startSettlements(boolean hasLingered) {
        if (!processed.isEmpty() && !isAcknowledging) {
            if (hasLingered || isStopped || mayBlockIdleThread()) {
                var done = takeProcessed();
                isAcknowledging = start(() -> {
                    try {
                        sendAcknowledgements(done);
                    } finally {
                        lock.run(() -> isAcknowledging = false);
                    }
                });
            } else {
                startLingerTimer();
            }
        }
        releaseIfUnwanted();
        if (isStopped && runningTasks == 0) {
            finished.complete(null);
        }
    }

    private void releaseIfUnwanted() {
        if (waiting.isEmpty()) {
            return;
        }
        if (hasDemand()) {
            if (stallTimer == null) {
                stallTimer = background.schedule(() -> lock.run(this::onStallTimer), nanosUntilStall());
            }
        } else if (requestedBatches == 0) { // a poll that is still running would receive the released messages again
            release(waiting.stream().flatMap(List::stream).toList());
            waiting.clear();
            isStalled = true;
        }
    }

    private void onStallTimer() {
        stallTimer = null;
        releaseIfUnwanted();
    }

    /** The next message of a group is delivered only after the acknowledgement of the previous one. */
    private boolean mayBlockIdleThread() {
        return idleThreads > waiting.size()
                && processed.stream().anyMatch(message -> !message.group().isEmpty());
    }

    private void startLingerTimer() {
        if (lingerTimer == null) {
            lingerTimer = background.schedule(() -> lock.run(this::onLingered), LINGER.toNanos());
        }
    }

    private void onLingered() {
        lingerTimer = null;
        startRequests(true);
    }

    /** Only the application's next call retries a failed receive. */
    private void startRequests(boolean hasLingered) {
        if (failure == null) {
            startReceives(hasLingered);
        }
        startSettlements(hasLingered);
    }

    private List<ReceivedMessage> takeProcessed() {
        if (lingerTimer != null) {
            lingerTimer.cancel(false);
            lingerTimer = null;
        }
        var done = unsettled(processed);
        processed.clear();
        return done;
    }

    /** Runs a task that {@link #close()} waits for, without the lock. Returns false if the client is closed. */
    private boolean start(Runnable task) {
        boolean isStarted = background.execute(() -> {
            try {
                task.run();
            } finally {
                lock.run(() -> {
                    runningTasks--;
                    startRequests(false);
                });
            }
        });
        if (isStarted) {
            runningTasks++;
        }
        return isStarted;
    }

    private void fetch(MessageQueue queue, List<ReceivedMessage> done, int batches, Duration poll) {
        try {
            var purpose = batchSize == 1 ? Purpose.PREFETCHING_SINGLE : Purpose.PREFETCHING_BATCHES;
            var messages = queue.acknowledgeAndReceive(done, batches * batchSize, purpose, poll);
            messages.forEach(queue.extender::add);
            lock.run(() -> onReceived(batches, messages));
        } catch (HoldfastException e) {
            onFailed(batches, e.code().equals("queue-unknown") && source.onMissing(queue) ? null : e);
        } catch (InterruptedException e) {
            onFailed(batches, new ClientClosedException());
        } catch (RuntimeException e) {
            onFailed(batches, e);
        } catch (Error e) {
            onFailed(batches, new IllegalStateException("a background receive failed", e));
        }
        sendAcknowledgements(done); // those that the receive did not confirm
    }

    private void onReceived(int batches, List<ReceivedMessage> messages) {
        failure = null;
        hasBacklog = messages.size() == batches * batchSize;
        for (int from = 0; from < messages.size(); from += batchSize) {
            waiting.add(List.copyOf(messages.subList(from, Math.min(from + batchSize, messages.size()))));
            visibility = messages.get(from).visibility();
            available.signal();
        }
        if (idleThreads > 1 && messages.size() > batchSize) {
            awaitReturn();
        }
        requestedBatches -= batches;
    }

    /**
     * Gives quick jobs time to end, so that the next receive carries their acknowledgements and requests messages for all
     * of their threads. Otherwise the first thread to return would start a small one. Releases the lock meanwhile.
     */
    private void awaitReturn() {
        expectedThreads = idleThreads;
        var timeout = Wait.of(QUICK_JOB);
        try {
            while (!haveThreadsReturned() && !timeout.isOver()) {
                returned.awaitNanos(timeout.remainingNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // the client is closing, which the next receive reports
        }
    }

    private boolean haveThreadsReturned() {
        return waiting.isEmpty() && idleThreads >= expectedThreads;
    }

    /** @param cause null if an idle thread only has to restore the queue */
    private void onFailed(int batches, @Nullable RuntimeException cause) {
        lock.run(() -> {
            requestedBatches -= batches;
            failure = cause;
            available.signalAll();
        });
    }

    private void sendAcknowledgements(List<ReceivedMessage> messages) {
        settle(messages, (queue, remaining) -> {
            for (var stale : queue.acknowledge(remaining)) {
                LOG.log(Level.WARNING, "could not acknowledge {0}, which has been redelivered", stale);
            }
        });
    }

    private void release(List<ReceivedMessage> messages) {
        messages.forEach(ReceivedMessage::stopRenewal);
        start(() -> settle(messages, MessageQueue::release));
    }

    private void settle(List<ReceivedMessage> messages, BiConsumer<MessageQueue, List<ReceivedMessage>> request) {
        var queue = source.queue();
        var remaining = unsettled(messages);
        if (queue == null || remaining.isEmpty()) {
            return;
        }
        try {
            request.accept(queue, remaining);
        } catch (HoldfastException | ClientClosedException e) {
            LOG.log(
                    Level.WARNING,
                    "could not settle {0} messages of {1}, which may be redelivered: {2}",
                    remaining.size(),
                    queue.name(),
                    e.getMessage());
        }
    }

    private List<ReceivedMessage> unsettled(List<ReceivedMessage> messages) {
        return messages.stream()
                .filter(message -> !message.isSettled() && source.isCurrent(message))
                .toList();
    }
}
