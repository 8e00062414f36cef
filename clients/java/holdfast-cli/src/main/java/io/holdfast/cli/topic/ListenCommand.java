package io.holdfast.cli.topic;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Response;
import io.holdfast.cli.core.Target;
import io.holdfast.cli.lock.Caller;
import io.holdfast.client.HoldfastException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Prints the publications of a topic, through a queue that ends with a session. The client's temporary queues do not suit,
 * because {@code -o json} prints the node's responses, and a lost subscription must end the command.
 */
public final class ListenCommand {

    private static final Duration POLL = Duration.ofSeconds(5);
    private static final Duration KEEPALIVE_INTERVAL = Duration.ofSeconds(10);
    private static final Duration END_LIMIT = Duration.ofSeconds(4);
    private static final int BATCH = 100;
    private static final int NAME_SUFFIX_CHARS = 16;

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;
    private volatile boolean isEnding;

    public ListenCommand(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(
            name = "topic listen",
            description = "subscribe with a temporary queue, and print each body and a line break",
            footer = "%nOn a terminal, the subject precedes the body. With -o json, each line is one document.")
    public void listen(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1..*", paramLabel = "PATTERN") @Nullable List<String> patterns)
            throws InterruptedException {
        var settings = Document.JSON.createObjectNode().put("topic", Input.name(name));
        if (patterns != null) {
            patterns.forEach(settings.putArray("match")::add);
        }
        var opening =
                Target.of("sessions").request("POST", Map.of("name", Caller.name(invocation.shell()), "ttl", "1m"));
        var session =
                cluster.require(opening, "could not open a session").json().exact("session");
        // A hook also runs while this thread is blocked by a reader of its output.
        var cleanup = new Thread(() -> end(session));
        Runtime.getRuntime().addShutdownHook(cleanup);
        try {
            var queue = name + ".tmp-" + session.substring(0, Math.min(session.length(), NAME_SUFFIX_CHARS));
            var subscription = Target.of("queues", queue).request("PUT", settings.put("session", session));
            output.warnings(cluster.require(subscription, "could not subscribe to " + name)
                    .json());
            output.note("Listening to " + name + ".");
            printPublications(queue, session);
        } finally {
            if (!isEnding) {
                end(session);
                Runtime.getRuntime().removeShutdownHook(cleanup);
            }
        }
    }

    private void printPublications(String queue, String session) throws InterruptedException {
        var target = Target.of("queues", queue, "receive")
                .with("max", output.isJson() ? 1 : BATCH)
                .with("wait", POLL.toSeconds() + "s");
        var receive = target.request("POST").held(POLL);
        if (!output.isJson()) {
            receive.header("Prefer", "base64");
        }
        long renewed = System.nanoTime();
        while (true) {
            if (System.nanoTime() - renewed > KEEPALIVE_INTERVAL.toNanos()) {
                renewed = System.nanoTime();
                cluster.send(Target.of("sessions", session, "keepalive").request("POST"));
            }
            var response = cluster.send(receive);
            if (response.status() == 404) {
                var message = isEnding ? "" : "the subscription has ended, so messages may have been missed";
                throw new CommandFailure(CommandFailure.LOST, message);
            }
            var messages =
                    cluster.require(response, "no message was received").json().list("messages");
            if (!messages.isEmpty()) {
                // The queue ends with this program, so a later acknowledgement would save no message.
                var receipts = messages.stream().map(message -> message.exact("receipt"));
                cluster.send(Target.of("queues", queue, "settle").request("POST", Map.of("acks", receipts.toList())));
                print(response, messages);
            }
        }
    }

    private void print(Response response, List<Document> messages) {
        if (output.isJson()) {
            output.say(new String(response.body(), UTF_8).replaceAll("[\r\n]", ""));
        } else {
            for (var message : messages) {
                var subject = message.text("attributes.subject");
                if (output.isForReading() && !subject.isEmpty()) {
                    output.write(("[" + subject + "] ").getBytes(UTF_8));
                }
                output.write(Base64.getDecoder().decode(message.exact("body")));
                output.say("");
            }
        }
        output.flush();
    }

    /** Ends the session, which deletes the queue. */
    private void end(String session) {
        isEnding = true;
        try {
            cluster.send(Target.of("sessions", session).request("DELETE").within(END_LIMIT));
        } catch (HoldfastException | IllegalStateException | InterruptedException _) {
            // The cluster is unavailable or the client is closed. The session expires within a minute.
        }
    }
}
