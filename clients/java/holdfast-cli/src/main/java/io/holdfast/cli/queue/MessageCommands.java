package io.holdfast.cli.queue;

import static io.holdfast.cli.core.CommandFailure.failed;
import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Problem;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import io.holdfast.client.HoldfastException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Shows the messages of a queue without receiving them, and makes dead or delayed ones ready. */
public final class MessageCommands {

    private static final String LINE_FOR_SCRIPTS = "%-14s  %-9s  %8s  %8s  %12s  %s";
    private static final Duration REDRIVE_POLL = Duration.ofMillis(250);

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public MessageCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(name = "queue peek", description = "show the first messages, without receiving them")
    public void peek(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "STATE",
                            arity = "0..1",
                            defaultValue = "all",
                            description = "ready, in-flight, delayed or dead")
                    String state)
            throws InterruptedException {
        var target = Target.of("queues", name, "messages")
                .with("limit", output.isForReading() ? 10 : 100)
                .with("state", state);
        if (output.isForReading()) {
            printWithBodies(cluster.get(target.with("bodies", true)).json());
            return;
        }
        var response = cluster.get(target);
        if (!output.printIfJson(response)) {
            output.say(LINE_FOR_SCRIPTS.formatted("ID", "STATE", "ATTEMPTS", "FAILURES", "AGE (ms)", "GROUP"));
            for (var message : response.json().list("messages")) {
                var cells = message.texts("id", "state", "attempts", "failures", "ageMillis", "group");
                var reason = message.text("reason");
                output.say(
                        LINE_FOR_SCRIPTS.formatted(cells.toArray()) + (reason.isEmpty() ? "" : "  (" + reason + ")"));
            }
        }
    }

    private void printWithBodies(Document page) {
        var table = new Table(
                "ID=id",
                "STATE=state",
                "ATTEMPTS=attempts",
                "AGE:time=ageMillis",
                "SIZE:size=bytes",
                "GROUP=group",
                "FAILURE:short=failure",
                "BODY:short=body");
        for (var message : page.list("messages")) {
            var row = (ObjectNode) message.node();
            if (message.exact("failure").isEmpty()) {
                row.put("failure", message.exact("reason"));
            }
            if (message.exact("bodyEncoding").equals("base64")) {
                row.put("body", "(binary)");
            }
            table.add(new Document(row));
        }
        table.print(output);
        if (page.has("cursor")) {
            output.say("More may follow; in a pipe, this command lists up to 100 messages, without bodies.");
        }
    }

    @Command(name = "queue message", description = "show one message with its attributes, last failure and body")
    public void message(@Parameters(paramLabel = "NAME") String name, @Parameters(paramLabel = "ID") String id)
            throws InterruptedException {
        var response = cluster.get(Target.of("queues", name, "messages", id));
        if (!output.printIfJson(response)) {
            new Table()
                    .addFields(
                            response.json(),
                            "Id=id",
                            "State=state",
                            "Group=group",
                            "Priority=priority",
                            "Age:time=ageMillis",
                            "Attempts=attempts",
                            "Failures=failures",
                            "Consumer=consumer",
                            "Reason=reason",
                            "Last failure=failure",
                            "Attributes=attributes",
                            "Content type=contentType",
                            "Size:size=bytes",
                            "Waits for=waitReason",
                            "Encoding=bodyEncoding",
                            "Body=body")
                    .print(output);
        }
    }

    @Command(name = "queue redrive", description = "make dead messages ready again")
    public void redrive(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "REASON",
                            arity = "0..1",
                            description = "only those whose reason or last failure has this prefix")
                    @Nullable
                    String reason)
            throws InterruptedException {
        if (reason != null && reason.isEmpty()) {
            throw misused("queue redrive: the reason must not be empty; omit it to redrive all dead messages");
        }
        var target = Target.of("queues", name, "redrive");
        var started = cluster.require(target.request("POST", reason == null ? Map.of() : Map.of("reason", reason)), "");
        if (output.printIfJson(started)) {
            return;
        }
        var task = started.json().exact("task");
        Problem problem;
        try {
            var request = target.with("task", task).request("GET");
            var progress = cluster.send(request);
            while (progress.json().exact("state").equals("RUNNING")) {
                Thread.sleep(REDRIVE_POLL);
                progress = cluster.send(request);
            }
            if (progress.isSuccess()) {
                printRedriven(name, reason, progress.json());
                return;
            }
            problem = Problem.of(progress);
        } catch (HoldfastException e) {
            problem = Problem.of(e);
        }
        output.say("Started the redrive " + task + " of " + name + "; its result cannot be read: "
                + problem.reason(invocation.self()));
    }

    private void printRedriven(String name, @Nullable String reason, Document result) {
        var all = result.number("total") + " dead messages of " + name;
        if (reason != null && result.number("redriven") == 0 && result.number("total") > 0) {
            throw failed("none of the " + all + " has a reason or a last failure that begins with '" + reason + "'");
        }
        output.say("Redrove " + result.number("redriven") + " of " + all + ".");
    }

    @Command(name = "queue retry", description = "make exactly these dead messages ready again")
    public void retry(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1..*", paramLabel = "ID", arity = "1..*") List<String> ids)
            throws InterruptedException {
        var response = cluster.require(Target.of("queues", name, "redrive").request("POST", Map.of("ids", ids)), "");
        if (!output.printIfJson(response)) {
            output.say("Redrove " + response.json().number("redriven") + " dead message(s) of " + name + ".");
        }
        var skipped = response.json().list("skipped").stream()
                .map(message -> message.text("id") + " (" + message.text("code") + ")")
                .collect(Collectors.joining(", "));
        if (!skipped.isEmpty()) {
            throw failed("not redriven: " + skipped);
        }
    }

    @Command(name = "queue deliver", description = "make a delayed message ready now")
    public void deliver(@Parameters(paramLabel = "NAME") String name, @Parameters(paramLabel = "ID") String id)
            throws InterruptedException {
        var request = Target.of("queues", name, "messages", id).request("PATCH", Map.of("delay", "0s"));
        if (!output.printIfJson(cluster.require(request, ""))) {
            output.say("The message " + id + " is ready.");
        }
    }
}
