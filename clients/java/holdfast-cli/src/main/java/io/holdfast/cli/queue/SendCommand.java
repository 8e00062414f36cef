package io.holdfast.cli.queue;

import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Target;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sends messages to a queue. */
public final class SendCommand {

    private final Invocation invocation;

    public SendCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(
            name = "queue send",
            description = "send a message, or one for each line of the input; prints their ids",
            footer = MessageOptions.TYPE_NOTE)
    public void send(
            @Parameters(paramLabel = "NAME") String name,
            @Mixin MessageOptions options,
            @Option(names = "--lines", description = "send each line of standard input, without its line break")
                    boolean lines,
            @Parameters(paramLabel = "BODY", arity = "0..1", defaultValue = "-", description = MessageOptions.BODY)
                    String body)
            throws IOException, InterruptedException {
        var cluster = invocation.cluster();
        var input = invocation.shell().in();
        if (lines) {
            if (!body.equals("-")) {
                throw misused("queue send: --lines reads standard input; omit the body");
            }
            if (options.id != null) {
                throw misused("queue send: --id identifies one message, and cannot be used with --lines");
            }
            if (invocation.output().isJson()) {
                throw misused("queue send: --lines prints only the ids; omit -o json");
            }
            new LineSender(invocation, cluster.client().queue(Input.name(name)), options).sendAll(input);
            return;
        }
        var request = options.request(Target.of("queues", name, "messages"), body, input);
        var response = cluster.require(request, "nothing was sent to " + name);
        var output = invocation.output();
        if (!output.printIfJson(response)) {
            if (response.json().isTrue("duplicate")) {
                output.note("holdfast: duplicate not sent: a message with this --id already exists; printing its id");
            }
            output.say(response.json().text("id"));
        }
    }
}
