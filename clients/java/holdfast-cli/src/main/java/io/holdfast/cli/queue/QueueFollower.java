package io.holdfast.cli.queue;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Problem;
import io.holdfast.cli.process.OutputPipe;
import io.holdfast.client.ClusterUnavailableException;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.OutcomeUnknownException;
import io.holdfast.client.ReceivedMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Handles the messages of a queue until it is stopped, and continues through outages and pauses. */
final class QueueFollower {

    /** Short enough to wait out on a stop. An interrupted receive could hide messages until their visibility timeout. */
    private static final Duration POLL = Duration.ofSeconds(2);

    private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

    private final Invocation invocation;
    private final Output output;
    private final MessageQueue queue;
    private final StopRequest stop;

    /** The messages that have been written, and whose acknowledgement the next receive carries. */
    private final List<ReceivedMessage> written = new ArrayList<>();

    private boolean isWaitingForRecovery;

    QueueFollower(Invocation invocation, MessageQueue queue, StopRequest stop) {
        this.invocation = invocation;
        this.queue = queue;
        this.stop = stop;
        output = invocation.output();
    }

    /** Prints each body and a line break, and acknowledges its message once it is written and, in a pipe, read. */
    void printAll() throws IOException, InterruptedException {
        var pipe = new OutputPipe(invocation.shell());
        while (!stop.isRequested()) {
            var messages = receive(MessageQueue.BATCH_MAX);
            messages.forEach(message -> message.keepHidden(() -> {})); // the reader may be slow
            try {
                messages.forEach(this::print);
                pipe.awaitRead();
            } catch (CommandFailure | InterruptedException e) {
                for (long unread = pipe.unreadBytes(); unread > 0 && !written.isEmpty(); ) {
                    unread -= written.removeLast().body().bytes().length + 1;
                }
                var unwritten = messages.stream()
                        .filter(message -> !written.contains(message))
                        .toList();
                acknowledgeWritten();
                for (var message : unwritten) {
                    settle(message, message::release);
                }
                throw e;
            }
        }
        acknowledgeWritten();
    }

    private void print(ReceivedMessage message) {
        output.write(message.body().bytes());
        output.say("");
        output.flush();
        written.add(message);
    }

    private void acknowledgeWritten() {
        written.removeIf(ReceivedMessage::isSettled);
        try {
            queue.acknowledge(written);
        } catch (HoldfastException e) {
            throw Problem.of(e).report(invocation, "the last messages were printed, but not acknowledged");
        }
        forgetWritten();
    }

    private void forgetWritten() {
        written.removeIf(ReceivedMessage::isSettled);
        if (!written.isEmpty()) {
            output.warn(
                    written.size() + " printed message(s) timed out before their acknowledgement, and are redelivered");
            written.clear();
        }
    }

    /** Runs the job for one message after the other. None is received in advance, so other consumers get the rest. */
    void processAll(MessageJob job) throws InterruptedException {
        while (!stop.isRequested()) {
            for (var message : receive(1)) {
                settle(message, stop.isRequested() ? message::release : process(message, job));
            }
        }
    }

    private Runnable process(ReceivedMessage message, MessageJob job) throws InterruptedException {
        var result = job.run(message);
        if (result.exitCode() != 0) {
            output.note("holdfast: the command exited with " + result.exitCode() + " for the message " + message.id());
        }
        return result.settlement();
    }

    /** Returns no messages after a temporary failure. */
    private List<ReceivedMessage> receive(int max) throws InterruptedException {
        try {
            var messages = queue.acknowledgeAndReceive(written, max, POLL);
            onSuccess();
            forgetWritten();
            return messages;
        } catch (HoldfastException e) {
            if (!isTemporary(e)) {
                throw Problem.of(e).report(invocation, "stopped receiving from " + queue.name());
            }
            written.removeIf(ReceivedMessage::isSettled);
            pauseAfter(e);
            return List.of();
        }
    }

    /** Repeats a settlement through an outage, because a late one still prevents a redelivery. */
    private void settle(ReceivedMessage message, Runnable settlement) throws InterruptedException {
        while (true) {
            try {
                settlement.run();
                onSuccess();
                return;
            } catch (HoldfastException e) {
                if (e.code().equals("stale-receipt")) {
                    output.warn("the message " + message.id() + " timed out before it was settled, and is redelivered");
                    return;
                }
                if (!isTemporary(e) || stop.isRequested()) {
                    throw Problem.of(e).report(invocation, "the message " + message.id() + " was not settled");
                }
                pauseAfter(e);
            }
        }
    }

    private static boolean isTemporary(HoldfastException failure) {
        return failure instanceof ClusterUnavailableException
                || failure instanceof OutcomeUnknownException
                || failure.code().equals("queue-paused");
    }

    private void pauseAfter(HoldfastException failure) throws InterruptedException {
        if (!isWaitingForRecovery) {
            var reason = failure instanceof OutcomeUnknownException
                    ? "the cluster did not respond"
                    : Problem.of(failure).reason(invocation.self());
            output.note("holdfast: " + reason + "; retrying");
        }
        isWaitingForRecovery = true;
        stop.await(RETRY_PAUSE);
    }

    private void onSuccess() {
        if (isWaitingForRecovery) {
            output.note("holdfast: " + queue.name() + " is available again");
        }
        isWaitingForRecovery = false;
    }
}
