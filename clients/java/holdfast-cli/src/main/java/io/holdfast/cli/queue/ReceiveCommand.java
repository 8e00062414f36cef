package io.holdfast.cli.queue;

import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Problem;
import io.holdfast.client.ClusterUnavailableException;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MessageQueue;
import io.holdfast.client.ReceivedMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Receives messages, and prints them or passes them to a command. */
public final class ReceiveCommand {

    private static final String DETAILS = """

            The message is the command's standard input, and stays hidden while the command runs. It is acknowledged if the
            command succeeds, and otherwise marked as failed.

            The command gets HOLDFAST_QUEUE, HOLDFAST_MESSAGE (the id), HOLDFAST_ATTEMPT, HOLDFAST_FENCE and HOLDFAST_SUBJECT.
            HOLDFAST_SCHEDULE and HOLDFAST_SCHEDULED_AT identify the occurrence of a schedule.

            --follow continues through outages and pauses. With --ack, it prints a line break after each body. On SIGTERM or
            Ctrl-C, it finishes the current messages and exits with 0. A second signal also terminates the command.

            Without --follow, exits with the command's code, or with 75 if there was no message.
            Example: holdfast queue receive jobs --follow -- ./work.sh""";

    private final Invocation invocation;

    public ReceiveCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(
            name = "queue receive",
            description = "receive a message, or with --follow all; print each, or pass it to a command",
            footer = DETAILS)
    public int receive(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Option(names = "--wait", paramLabel = "20s", description = "how long to wait; by default, not at all")
                    @Nullable
                    String wait,
            @Option(
                            names = "--visibility",
                            paramLabel = "30s",
                            description = "how long a message is hidden; by default, as the queue defines")
                    @Nullable
                    String visibility,
            @Option(names = "--follow", description = "handle messages until stopped; needs --ack or a command")
                    boolean follow,
            @Option(names = "--ack", description = "acknowledge a message after printing it") boolean ack,
            @Parameters(index = "1..*", paramLabel = "-- COMMAND") @Nullable List<String> operands)
            throws IOException, InterruptedException {
        var command = operands == null ? List.<String>of() : commandOf(operands);
        if (ack && !command.isEmpty()) {
            throw misused("queue receive: use either --ack or a command, not both");
        }
        if (follow && !ack && command.isEmpty()) {
            throw misused("queue receive: --follow needs --ack or a command, or every message would time out");
        }
        if (follow && wait != null) {
            throw misused("queue receive: --follow waits until it is stopped; omit --wait");
        }
        var timeout = wait == null ? Duration.ZERO : Input.duration("queue receive: --wait", wait);
        var queue = queue(name, visibility);
        if (!follow) {
            var message = receiveOne(queue, timeout);
            return command.isEmpty() ? print(message, ack) : process(message, name, command);
        }
        var stop = StopRequest.listen(invocation.shell().signals(), true);
        var follower = new QueueFollower(invocation, queue, stop);
        try {
            if (ack) {
                follower.printAll();
            } else {
                follower.processAll(new MessageJob(invocation, name, command, stop));
            }
            return 0;
        } catch (InterruptedException _) {
            return stop.exitCode();
        }
    }

    /** A name that begins with a dash follows the first separator, and its command a second one. */
    private List<String> commandOf(List<String> operands) {
        var separated = invocation.afterSeparator();
        if (operands.equals(separated)) {
            return operands;
        }
        if (separated.size() > operands.size()
                && operands.size() > 1
                && operands.getFirst().equals("--")) {
            return operands.subList(1, operands.size());
        }
        throw misused("queue receive: expected one name, then -- and the command");
    }

    private MessageQueue queue(String name, @Nullable String visibility) {
        var queue = invocation.cluster().client().queue(Input.name(name));
        if (visibility != null) {
            queue = queue.withVisibility(Input.duration("queue receive: --visibility", visibility));
        }
        return queue.asConsumer("cli-" + ProcessHandle.current().pid());
    }

    private ReceivedMessage receiveOne(MessageQueue queue, Duration wait) throws InterruptedException {
        try {
            return receiveThroughFailover(queue, wait).stream()
                    .findFirst()
                    .orElseThrow(() -> new CommandFailure(CommandFailure.NOTHING, ""));
        } catch (HoldfastException e) {
            throw Problem.of(e).report(invocation, "no message was received from " + queue.name());
        }
    }

    /** The client gives up when the wait ends, but retries a receive without a wait like any other request. */
    private static List<ReceivedMessage> receiveThroughFailover(MessageQueue queue, Duration wait)
            throws InterruptedException {
        try {
            return queue.receive(1, wait);
        } catch (ClusterUnavailableException e) {
            if (wait.isZero()) {
                throw e;
            }
            return queue.receive(1, Duration.ZERO);
        }
    }

    private int print(ReceivedMessage message, boolean ack) {
        var output = invocation.output();
        output.write(message.body().bytes());
        output.flush();
        if (!ack) {
            output.note("receipt: " + message.receipt());
            return 0;
        }
        try {
            message.acknowledge();
            return 0;
        } catch (HoldfastException e) {
            throw Problem.of(e).report(invocation, "the message was not acknowledged");
        }
    }

    private int process(ReceivedMessage message, String name, List<String> command) {
        var stop = StopRequest.listen(invocation.shell().signals(), false);
        MessageJob.Result result;
        try {
            result = new MessageJob(invocation, name, command, stop).run(message);
        } catch (InterruptedException _) {
            return stop.exitCode();
        }
        try {
            result.settlement().run();
        } catch (HoldfastException e) {
            if (result.exitCode() == 0) {
                throw Problem.of(e).report(invocation, "the command succeeded, but the message was not acknowledged");
            }
            invocation
                    .output()
                    .warn("the failure was not reported: " + Problem.of(e).reason(invocation.self()));
        }
        return result.exitCode();
    }
}
