package io.holdfast.cli.topic;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Input;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Target;
import io.holdfast.cli.queue.MessageOptions;
import java.io.IOException;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Publishes messages, and lists topics and their subscriptions. */
public final class TopicCommands {

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public TopicCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(
            name = "topic publish",
            description = "send a message to all matching subscriptions",
            footer = MessageOptions.TYPE_NOTE)
    public void publish(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--subject", paramLabel = "S", description = "the words that subscriptions match") @Nullable
                    String subject,
            @Option(names = "--optional", description = "the topic need not have a subscription") boolean optional,
            @Option(names = "--mandatory", description = "a subscription must match") boolean mandatory,
            @Mixin MessageOptions options,
            @Parameters(paramLabel = "BODY", arity = "0..1", defaultValue = "-", description = MessageOptions.BODY)
                    String body)
            throws IOException, InterruptedException {
        var target = Target.of("topics", name, "messages")
                .with("subject", subject)
                .with("optional", optional ? "true" : null)
                .with("mandatory", mandatory ? "true" : null);
        var request = options.request(target, body, invocation.shell().in());
        var response = cluster.require(request, "nothing was sent to " + name);
        var counts = response.json().texts("queues", "duplicates", "skipped");
        if (!optional && counts.stream().allMatch("0"::equals)) {
            output.warn("no subscription matches the subject, so the message was dropped;"
                    + " --mandatory makes this an error");
        }
        if (!output.printIfJson(response)) {
            output.say("Published to %s queue(s); %s duplicate(s), %s skipped.".formatted(counts.toArray()));
        }
    }

    @Command(name = "topic list", description = "list the topics that have subscriptions")
    public void list(@Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "") String prefix)
            throws InterruptedException {
        var topics = Target.of("topics");
        if (prefix.isEmpty()
                && cluster.send(topics.with("limit", 1).request("GET")).status() == 403) {
            listFromQueues();
            return;
        }
        var target = topics.with("limit", 500).with("prefix", prefix);
        if (output.isForReading()) {
            cluster.printList(target, "topics", "TOPIC=topic", "SUBSCRIPTIONS=subscriptions", "TEMPORARY=temporary");
        } else {
            cluster.forEach(target, "topics", topic -> output.say(topic.text("topic")));
        }
    }

    /** A key with rules only for queues finds the topics in the settings of the queues. */
    private void listFromQueues() throws InterruptedException {
        var names = new TreeSet<String>();
        cluster.forEach(Target.of("queues").with("limit", 500), "queues", queue -> names.add(queue.text("topic")));
        names.remove("");
        names.forEach(output::say);
    }

    @Command(
            name = "topic describe",
            description = "list the subscriptions of a topic: the queues with the setting \"topic\"")
    public void describe(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        cluster.printList(
                Target.of("queues").with("limit", 500).with("topic", Input.name(name)),
                "queues",
                "QUEUE=queue",
                "MATCH=match.*",
                "WHEN-FULL=whenFull",
                "SESSION=session");
    }
}
