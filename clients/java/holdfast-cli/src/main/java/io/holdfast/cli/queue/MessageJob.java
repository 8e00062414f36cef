package io.holdfast.cli.queue;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Invocation;
import io.holdfast.client.ReceivedMessage;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the user's command for one message at a time, and keeps that message hidden meanwhile. */
final class MessageJob {

    /** The exit code of the command, and the request that reports it to the queue, which may be repeated. */
    record Result(int exitCode, Runnable settlement) {}

    private static final int NOT_EXECUTABLE = 126;
    private static final int NOT_FOUND = 127;

    /** The exit codes after SIGHUP, SIGINT and SIGTERM. */
    private static final Set<Integer> STOPPED = Set.of(129, 130, 143);

    /** A terminal or a service manager signals both processes, and the command may react first. */
    private static final Duration SIGNAL_DELAY = Duration.ofMillis(500);

    private static final Duration GRACE = Duration.ofSeconds(5);

    private final Invocation invocation;
    private final String queue;
    private final List<String> command;
    private final StopRequest stop;

    MessageJob(Invocation invocation, String queue, List<String> command, StopRequest stop) {
        this.invocation = invocation;
        this.queue = queue;
        this.command = command;
        this.stop = stop;
    }

    /**
     * A message counts no failure if its command cannot be started, or is stopped together with this program.
     *
     * @throws InterruptedException after the command has been terminated and its message released
     */
    Result run(ReceivedMessage message) throws InterruptedException {
        message.keepHidden(() -> invocation
                .output()
                .warn("the visibility timeout of " + message.id() + " was not extended, so it may be redelivered"));
        var process = start(message);
        Thread.ofVirtual().start(() -> feed(process, message.body().bytes()));
        try {
            int exitCode = process.waitFor();
            if (exitCode == 0) {
                return new Result(0, message::acknowledge);
            }
            boolean isStopped = STOPPED.contains(exitCode) && stop.await(SIGNAL_DELAY);
            return new Result(exitCode, isStopped ? message::release : () -> message.fail("exit " + exitCode));
        } catch (InterruptedException e) {
            terminate(process);
            message.release();
            throw e;
        }
    }

    private Process start(ReceivedMessage message) {
        var builder = invocation.shell().process(command);
        var attributes = message.attributes();
        Map.of(
                        "HOLDFAST_QUEUE", queue,
                        "HOLDFAST_MESSAGE", message.id(),
                        "HOLDFAST_ATTEMPT", Integer.toString(message.attempt()),
                        "HOLDFAST_FENCE", Long.toString(message.fence()),
                        "HOLDFAST_SUBJECT", message.subject(),
                        "HOLDFAST_SCHEDULE", attributes.getOrDefault("schedule", ""),
                        "HOLDFAST_SCHEDULED_AT", attributes.getOrDefault("scheduled-at", ""))
                .forEach((name, value) -> builder.environment().put(name, value.replace("\0", "")));
        try {
            return builder.redirectOutput(Redirect.INHERIT)
                    .redirectError(Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            message.release();
            boolean exists = Files.exists(invocation.shell().path(command.getFirst()));
            throw new CommandFailure(
                    exists ? NOT_EXECUTABLE : NOT_FOUND,
                    CommandFailure.describe(e) + "; the message was returned to " + queue);
        }
    }

    private static void feed(Process process, byte[] body) {
        try (var input = process.getOutputStream()) {
            input.write(body);
        } catch (IOException _) {
            // A command need not read its input.
        }
    }

    /** Ends the command and the processes that it has started, so that none works on a released message. */
    private static void terminate(Process process) {
        var all = Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .toList();
        all.forEach(ProcessHandle::destroy);
        process.onExit()
                .completeOnTimeout(process, GRACE.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        all.forEach(ProcessHandle::destroyForcibly);
    }
}
