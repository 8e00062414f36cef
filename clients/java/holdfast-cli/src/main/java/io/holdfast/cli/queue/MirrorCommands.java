package io.holdfast.cli.queue;

import static io.holdfast.cli.core.CommandFailure.failed;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Target;
import java.io.IOException;
import java.time.Duration;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** Shows the queue mirror in Redis, and restores or discards the queues that another cluster left in it. */
public final class MirrorCommands {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(1);

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;
    private final Target mirror = Target.of("mirror");

    public MirrorCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(name = "mirror", description = "show the state of the queue mirror in Redis")
    public void show() throws InterruptedException {
        var response = cluster.get(mirror);
        if (!output.printIfJson(response)) {
            output.say(
                    response.json().text("node") + " says: " + response.json().text("state"));
        }
    }

    @Command(name = "mirror status", hidden = true, description = "the same as mirror")
    public void status() throws InterruptedException {
        show();
    }

    @Command(name = "mirror discard", description = "discard the queues that another cluster left in the mirror")
    public void discard() throws InterruptedException {
        if (!output.printIfJson(cluster.require(mirror.request("DELETE").within(LIMIT), ""))) {
            output.say("Discarded the data of the other cluster; the mirror now follows this cluster.");
        }
    }

    @Command(name = "restore", description = "the same as mirror restore; for a backup, see backup restore")
    public void restoreByShortName() throws InterruptedException {
        restore();
    }

    @Command(
            name = "mirror restore",
            description = "restore the queues that another cluster left in the mirror, into a cluster without queues")
    public void restore() throws InterruptedException {
        var request = Target.of("mirror", "restore").request("POST").within(LIMIT);
        var node = cluster.require(request, "").json().text("node");
        var progress = progressAt(node);
        while (!progress.isTrue("done")) {
            output.note(progress.number("messages") + " messages restored so far");
            Thread.sleep(PROGRESS_INTERVAL);
            progress = progressAt(node);
        }
        output.say("Restored " + progress.number("queues") + " queues with " + progress.number("messages")
                + " messages; refused " + progress.number("refused") + ", expired " + progress.number("expired") + ".");
        if (progress.number("refused") > 0) {
            throw failed("the restore is incomplete, because messages were refused");
        }
        var missing =
                progress.list("missing").stream().map(part -> part.text("")).collect(Collectors.joining(", "));
        if (!missing.isEmpty()) {
            throw failed("the mirror was incomplete, and the cluster now runs without " + missing);
        }
    }

    private Document progressAt(String node) {
        var progress = viewOf(node).at("restore");
        if (!progress.text("failure").isEmpty()) {
            throw failed("the restore was interrupted: " + progress.text("failure") + "; run it again to continue");
        }
        if (!progress.has("done")) {
            throw failed("the restore was interrupted because its node restarted; run it again to continue");
        }
        return progress;
    }

    /** Only the node that runs a restore knows its progress. */
    private Document viewOf(String node) {
        var connection = invocation.connection();
        for (var address : connection.nodes()) {
            try (var body =
                    connection.open(address, mirror.encoded(), PROGRESS_TIMEOUT).getInputStream()) {
                var view = Document.parse(body.readAllBytes());
                if (view.text("node").equals(node)) {
                    return view;
                }
            } catch (IOException _) {
                // The restore may run on one of the other nodes.
            }
        }
        throw failed("the node " + node + ", which runs the restore, does not respond; run it again to continue");
    }
}
