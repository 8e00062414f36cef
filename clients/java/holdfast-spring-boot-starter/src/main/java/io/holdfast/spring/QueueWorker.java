package io.holdfast.spring;

import io.holdfast.client.ReceivedMessage;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives messages on a dedicated thread and passes them to a listener. It does not prefetch, so no message remains in
 * flight after it stops.
 */
final class QueueWorker implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(QueueWorker.class);

    /** Short enough to wait out on stop. An interrupted poll could hide a message until its visibility timeout. */
    private static final Duration POLL = Duration.ofSeconds(2);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private final String listenerId;
    private final ListenerSource queue;
    private final int batch;
    private final ListenerMethod method;
    private final ObservationRegistry observations;
    private final Runnable stopListener;
    private final Thread thread;
    /** The messages of the current batch that were redelivered to another consumer. */
    private final Set<ReceivedMessage> lost = new HashSet<>();

    private List<QueueWorker> predecessors = List.of();
    private List<ReceivedMessage> current = List.of();

    /** The processed messages that the next receive acknowledges. */
    private List<ReceivedMessage> done = List.of();

    private volatile boolean isStopping;
    private volatile boolean isCancelled;

    QueueWorker(
            ListenerEndpoint endpoint,
            ListenerSource queue,
            ObservationRegistry observations,
            int number,
            Runnable stopListener) {
        listenerId = endpoint.id();
        batch = endpoint.batch();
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
        return listenerId;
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
    void stop() {
        isStopping = true;
    }

    /** Interrupts the listener and releases its messages. */
    void cancel() {
        isCancelled = true;
        thread.interrupt();
    }

    /** Waits for the thread to terminate, at most until the given {@link System#nanoTime()}. */
    void await(long endNanos) throws InterruptedException {
        thread.join(Math.max(1, TimeUnit.NANOSECONDS.toMillis(endNanos - System.nanoTime())));
    }

    @Override
    public void run() {
        try {
            work();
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
            var messages = receive();
            synchronized (this) {
                lost.clear();
            }
            messages.forEach(message -> message.keepHidden(() -> abandon(message)));
            process(messages, processed -> done = processed);
        }
        acknowledge(done);
    }

    private List<ReceivedMessage> receive() {
        var processed = done;
        done = List.of();
        try {
            try {
                var messages = queue.acknowledgeAndReceive(processed, batch, POLL);
                for (var message : unsettled(processed)) {
                    LOG.warn("{} could not acknowledge {}, which may have been redelivered", method, message);
                }
                return messages;
            } catch (RuntimeException e) { // no failure may terminate the worker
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

    private static List<ReceivedMessage> unsettled(List<ReceivedMessage> messages) {
        return messages.stream().filter(message -> !message.isSettled()).toList();
    }

    /**
     * Invokes the listener and settles the messages. Returns whether all of them are known to have succeeded.
     *
     * @param onSuccess acknowledges the messages
     */
    private boolean process(List<ReceivedMessage> messages, Consumer<List<ReceivedMessage>> onSuccess) {
        if (isStopping || messages.isEmpty()) {
            messages.forEach(message -> settle(message, message::release));
            return false;
        }
        begin(messages);
        Throwable problem = null;
        try {
            observation(messages).observeChecked(() -> method.call(messages));
        } catch (Throwable e) {
            problem = e;
        }
        var unsettled = end();
        if (problem == null) {
            onSuccess.accept(unsettled);
        } else if (unsettled.isEmpty()) {
            LOG.warn("{} threw an exception after {} had been settled or lost", method, messages, problem);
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

    /** Retries a batch message by message. After a failure or loss, the later messages of that group are released. */
    private void processEach(List<ReceivedMessage> messages) {
        var failed = new HashSet<String>();
        for (var message : messages) {
            boolean isDone = false;
            if (!isLost(message) && !message.isSettled()) {
                if (failed.contains(message.group())) {
                    settle(message, message::release);
                } else {
                    isDone = process(List.of(message), this::acknowledge);
                }
            }
            if (!isDone && !message.group().isEmpty()) {
                failed.add(message.group());
            }
        }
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

    private synchronized void begin(List<ReceivedMessage> messages) {
        current = messages;
    }

    /** Records that a message was redelivered to another consumer, and interrupts the listener if it is processing it. */
    private synchronized void abandon(ReceivedMessage message) {
        LOG.warn("{} lost {}: it was redelivered to another consumer", method, message);
        lost.add(message);
        if (current.contains(message)) {
            thread.interrupt();
        }
    }

    private synchronized boolean isLost(ReceivedMessage message) {
        return lost.contains(message);
    }

    /** Ends the invocation, after which a loss no longer interrupts. Returns the messages that remain to be settled. */
    private synchronized List<ReceivedMessage> end() {
        var unsettled = current.stream()
                .filter(message -> !lost.contains(message) && !message.isSettled())
                .toList();
        current = List.of();
        Thread.interrupted();
        return unsettled;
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

    private void settle(ReceivedMessage message, Runnable end) {
        try {
            end.run();
        } catch (RuntimeException e) {
            LOG.warn("{} could not settle {}, which may be redelivered: {}", method, message, e.toString());
        }
    }
}
