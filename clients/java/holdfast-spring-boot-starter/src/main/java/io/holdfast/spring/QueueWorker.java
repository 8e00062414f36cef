package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Receives messages on a dedicated thread and passes them to a listener. */
final class QueueWorker implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(QueueWorker.class);

    /** Short enough to wait out on stop. An interrupted poll could hide a message until its visibility timeout. */
    private static final Duration POLL = Duration.ofSeconds(2);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** How often a worker that waits for another listener checks whether either has been started or stopped. */
    private static final long RECHECK_MILLIS = 100;

    /** The listener for the loss of a message. Those of one message are equal, so that its timeout can begin later. */
    private record Loss(QueueWorker worker, ReceivedMessage message) implements Runnable {
        @Override
        public void run() {
            worker.abandon(message);
        }
    }

    private final ListenerEndpoint endpoint;
    private final ScheduleRouter router;
    private final ListenerSource queue;
    private final ObservationRegistry observations;
    private final Runnable stopListener;
    private final Thread thread;

    /** The method that has the current message, which is that of another listener for the occurrences of its schedules. */
    private volatile ListenerMethod method;

    private List<QueueWorker> predecessors = List.of();

    /** When the timeout of each current message began. */
    private final Map<ReceivedMessage, Long> startNanos = new HashMap<>();

    /** The latest call of the method; null before the first. */
    private volatile ListenerInvocation invocation;

    /** Why this worker does not receive messages; null if it does. */
    private volatile ListenerFault fault;

    /** The processed messages that the next receive acknowledges. */
    private List<ReceivedMessage> done = List.of();

    /** Whether the latest receive returned a message of a stopped listener. */
    private boolean isInBacklog;

    private volatile boolean isStopping;
    private volatile boolean isCancelled;

    QueueWorker(
            ListenerEndpoint endpoint,
            ScheduleRouter router,
            ListenerSource queue,
            ObservationRegistry observations,
            int number,
            Runnable stopListener) {
        this.endpoint = endpoint;
        this.router = router;
        method = endpoint.method();
        this.queue = queue;
        this.observations = observations;
        this.stopListener = stopListener;
        thread = new Thread(this, queue.name() + "-" + number);
    }

    /** Starts receiving once the given workers have terminated, so that a restart never exceeds the concurrency. */
    void startAfter(List<QueueWorker> stopping) {
        predecessors = stopping;
        thread.start();
    }

    String listenerId() {
        return endpoint.id();
    }

    /** Returns the current fault, if any. A worker that the application has stopped is not expected to receive. */
    Optional<ListenerFault> fault() {
        return Optional.ofNullable(fault).filter(found -> found.isFatal() || !isStopping);
    }

    boolean isAlive() {
        return thread.isAlive();
    }

    boolean isCurrentThread() {
        return thread == Thread.currentThread();
    }

    boolean isStopping() {
        return isStopping;
    }

    boolean isCancelled() {
        return isCancelled;
    }

    /** Stops receiving after the current poll or invocation. */
    synchronized void stop() {
        if (!isStopping) {
            isStopping = true;
            queue.stopReceiving();
        }
    }

    /** Interrupts the listener and releases its messages. */
    void cancel() {
        isCancelled = true;
        var running = invocation;
        if (running == null || !running.interrupt()) {
            thread.interrupt();
        }
    }

    /** Waits for the thread to terminate, at most until the given {@link System#nanoTime()}. */
    void await(long endNanos) throws InterruptedException {
        thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime())));
    }

    @Override
    public void run() {
        try {
            work();
        } catch (RuntimeException | Error e) {
            fault = new ListenerFault("stopped: " + e, true);
            stop();
            throw e;
        } finally {
            queue.leave();
        }
    }

    private void work() {
        try {
            for (var predecessor : predecessors) {
                predecessor.thread.join();
            }
        } catch (InterruptedException e) {
            return; // cancelled
        }
        predecessors = List.of();
        while (!isStopping) {
            router.waiting.release(message -> router.route(endpoint, message).isPresent());
            if (!isInBacklog && router.waiting.isOfferDue()) {
                router.waiting.offer();
            }
            isInBacklog = false;
            var messages = receive();
            startNanos.clear();
            messages.forEach(message -> message.keepHidden(new Loss(this, message)));
            if (messages.stream()
                    .allMatch(message -> router.route(endpoint, message).equals(Optional.of(endpoint)))) {
                process(endpoint, messages, processed -> done = processed);
            } else {
                processEach(messages);
                method = endpoint.method();
            }
        }
        acknowledge(done);
        router.waiting.release(message -> true);
    }

    /** Waits until the method is below its concurrency. Returns false if its listener or this worker is stopped. */
    private boolean acquirePermit(ListenerEndpoint target) {
        try {
            while (!isStopping && (target == endpoint || router.isRunning(target))) {
                if (router.permits(target).tryAcquire(RECHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                    return true;
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("{} was interrupted while waiting for its turn", target.method());
        }
        return false;
    }

    /** The wait for a permit does not count, or a message could time out before any method has seen it. */
    private void startTimeout(ReceivedMessage message, Duration timeout) {
        if (timeout != null && startNanos.putIfAbsent(message, System.nanoTime()) == null) {
            message.keepHidden(timeout, new Loss(this, message));
        }
    }

    private List<ReceivedMessage> receive() {
        var processed = done;
        done = List.of();
        try {
            try {
                var messages = queue.acknowledgeAndReceive(processed, endpoint.batch(), receiveWait());
                fault = null;
                if (queue.acknowledgesInBackground()) {
                    return messages;
                }
                for (var message : unsettled(processed)) {
                    LOG.warn("{} could not acknowledge {}, which may have been redelivered", method, message);
                }
                return messages;
            } catch (RuntimeException e) { // no failure may terminate the worker
                fault = new ListenerFault("cannot receive: " + e.getMessage(), false);
                LOG.warn("{} cannot receive messages and will retry: {}", method, e.toString());
                acknowledge(unsettled(processed));
                processed = List.of();
                Thread.sleep(RETRY_DELAY.toMillis());
            }
        } catch (InterruptedException e) {
            LOG.debug("{} was interrupted while polling", method);
            acknowledge(unsettled(processed));
        }
        return List.of();
    }

    /**
     * Before an offer, a receive only checks that the backlog has been passed. Do not end a poll when an offer becomes due:
     * a prefetcher's poll would still be open, and take half of the offered messages back.
     */
    private Duration receiveWait() {
        if (!router.waiting.isOfferDue()) {
            return POLL;
        }
        // A prefetcher has no message while its request is under way.
        return endpoint.prefetch() > 0 ? router.waiting.roundTrip().multipliedBy(2) : Duration.ZERO;
    }

    private static List<ReceivedMessage> unsettled(List<ReceivedMessage> messages) {
        return messages.stream().filter(message -> !message.isSettled()).toList();
    }

    /**
     * Invokes the listener and settles the messages. Returns whether all of them are known to have succeeded.
     *
     * @param onSuccess acknowledges the messages
     */
    private boolean process(
            ListenerEndpoint target, List<ReceivedMessage> messages, Consumer<List<ReceivedMessage>> onSuccess) {
        if (messages.isEmpty() || !acquirePermit(target)) {
            messages.forEach(this::release);
            return false;
        }
        method = target.method();
        var running = new ListenerInvocation(messages);
        invocation = running;
        Throwable problem = null;
        try (running) {
            messages.forEach(message -> startTimeout(message, target.timeout()));
            // This check follows the assignment, so that a loss is either seen here or interrupts the method.
            if (messages.stream().anyMatch(ReceivedMessage::isLost)) {
                messages.forEach(message -> returnLost(message, target.timeout()));
                return false;
            }
            observation(messages).observeChecked(() -> {
                var result = running.call(method);
                running.close(); // a loss must not discard the result of committed work
                if (isCancelled) {
                    thread.interrupt();
                }
                method.reply(messages, result);
            });
        } catch (Throwable e) {
            problem = e;
        } finally {
            router.permits(target).release();
        }
        Thread.interrupted();
        if (running.wasLost()) {
            LOG.warn("{} has ended after its delivery; {} will be redelivered", method, unsettled(messages), problem);
            unsettled(messages).forEach(message -> returnLost(message, target.timeout()));
            return false;
        }
        var unsettled = unsettled(messages);
        if (problem == null) {
            onSuccess.accept(unsettled);
        } else if (unsettled.isEmpty()) {
            LOG.warn("{} threw an exception after {} had been settled", method, messages, problem);
        } else if (messages.size() == 1 || isCancelled) {
            for (var message : unsettled) {
                settle(message, settlement(message, problem));
            }
        } else {
            LOG.warn(
                    "{} failed to process a batch of {} messages; retrying them individually",
                    method,
                    unsettled.size(),
                    problem);
            processEach(messages);
        }
        return problem == null && unsettled.size() == messages.size();
    }

    /** Processes messages one by one. After a failure or loss, the later messages of that group are released. */
    private void processEach(List<ReceivedMessage> messages) {
        var failed = new HashSet<String>();
        for (var message : messages) {
            boolean isDone = false;
            if (!message.isSettled()) {
                if (failed.contains(message.group())) {
                    release(message);
                } else {
                    isDone = processAlone(message);
                }
            }
            if (!isDone && !message.group().isEmpty()) {
                failed.add(message.group());
            }
        }
    }

    private boolean processAlone(ReceivedMessage message) {
        var target = router.route(endpoint, message);
        if (target.isPresent()) {
            return process(target.get(), List.of(message), this::acknowledge);
        }
        if (isStopping || router.hasListener(message)) {
            router.waiting.add(message);
            isInBacklog = true;
            return false;
        }
        // Not a dead letter at once, because another version of the application may have the method.
        var reason = "no running listener method has declared the message's schedule, and none is without a schedule";
        LOG.warn("Failing {}: {}; add such a listener, or delete the schedule", message, reason);
        settle(message, () -> message.fail(reason));
        return false;
    }

    /** Creates the observation of an invocation. A single message continues the sender's trace. */
    private Observation observation(List<ReceivedMessage> messages) {
        var attributes = messages.size() == 1 ? messages.get(0).attributes() : Map.<String, String>of();
        var context = new ReceiverContext<ReceivedMessage>((carrier, name) -> attributes.get(name));
        context.setCarrier(messages.get(0));
        return Observation.createNotStarted("holdfast.queue.process", () -> context, observations)
                .contextualName(queue.name() + " process")
                .lowCardinalityKeyValue("queue", queue.name());
    }

    /** Returns the action that settles a message after the listener has thrown the given exception. */
    private Runnable settlement(ReceivedMessage message, Throwable problem) {
        if (isCancelled) {
            // The exception may have been caused by the interrupt.
            return message::release;
        }
        if (problem instanceof UnreadableTypeException) {
            LOG.error("{} stops, because its parameter type cannot hold {}", method, message, problem);
            fault = new ListenerFault("stopped: " + problem.getMessage(), true);
            stopListener.run();
            return message::release;
        }
        var decisive = decisiveCause(problem);
        if (decisive instanceof RetryLaterException later) {
            return () -> message.fail(later.toString(), later.delay());
        }
        if (decisive instanceof UnprocessableMessageException) {
            LOG.warn("{} cannot process {}; moving it to the dead letters", method, message, problem);
            return () -> message.bury(decisive.toString());
        }
        LOG.warn("{} failed to process {}", method, message, problem);
        return () -> message.fail(problem.toString());
    }

    /** Returns the outermost exception in the chain of causes that selects a settlement, or else the given one. */
    private static Throwable decisiveCause(Throwable problem) {
        var seen = new HashSet<Throwable>();
        for (var cause = problem; cause != null && seen.add(cause); cause = cause.getCause()) {
            if (cause instanceof RetryLaterException || cause instanceof UnprocessableMessageException) {
                return cause;
            }
        }
        return problem;
    }

    /** Interrupts the listener if it is processing the message. Logging comes last, because it may block. */
    private void abandon(ReceivedMessage message) {
        var running = invocation;
        if (running != null && running.includes(message)) {
            running.interrupt();
        }
        LOG.warn("{} lost {}: its delivery has timed out or could not be extended", method, message);
    }

    /** Returns a lost message to the queue, which may not have redelivered it yet. Only a timeout counts as a failure. */
    private void returnLost(ReceivedMessage message, Duration timeout) {
        if (timeout != null && System.nanoTime() - startNanos.get(message) >= timeout.toNanos()) {
            settle(message, () -> message.fail(method + " exceeded its timeout of " + timeout.toMillis() + " ms"));
        } else {
            release(message);
        }
    }

    private void acknowledge(List<ReceivedMessage> messages) {
        try {
            for (var stale : queue.acknowledge(messages)) {
                LOG.warn("{} lost {}: it was redelivered to another consumer", method, stale);
            }
        } catch (RuntimeException e) {
            LOG.warn(
                    "{} could not settle {} messages, which may be redelivered: {}",
                    method,
                    messages.size(),
                    e.toString());
        }
    }

    private void release(ReceivedMessage message) {
        settle(message, message::release);
    }

    private void settle(ReceivedMessage message, Runnable end) {
        try {
            end.run();
        } catch (RuntimeException e) {
            LOG.warn("{} could not settle {}, which may be redelivered: {}", method, message, e.toString());
        }
    }
}
