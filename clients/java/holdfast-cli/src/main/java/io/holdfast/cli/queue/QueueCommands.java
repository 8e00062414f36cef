package io.holdfast.cli.queue;

import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Target;
import io.holdfast.cli.definition.ResourceCollection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** Creates, changes, pauses, purges and deletes queues. */
public final class QueueCommands {

    private static final Duration PURGE_LIMIT = Duration.ofSeconds(30);

    private static final String SETTINGS = """

            Settings (queue describe shows their values):
              shards                     a number or "auto"; cannot be changed later
              visibility                 how long a received message is hidden, such as "30s"
              failuresMax, attemptsMax   failures and deliveries after which a message is dead-lettered
              backoff, backoffMax        the first and the longest delay after a failure
              onFailure                  "block", "skip" or "bury-group": what a failure does to the rest of its message group
              ttl, keepDead              how long ready and dead messages are kept; "0s" for no limit
              onExpiry                   "drop" or "bury"
              deduplicationMode          "window", for the duration in deduplication, or "pending"
              messagesMax, bytesMax      limits of the whole queue
              inFlightMax                the limit of received, unsettled messages
              groupMessagesMax           the limit of messages in each group
              topic                      the topic to subscribe to; cannot be changed later
              match                      the patterns of the subscription: ["eu.*.paid","refund.#"]
              whenFull                   "reject" or "skip": what a full or paused subscription does with a publication
              groupConcurrency           messages in flight per group; makes groups unordered, and must be given at creation
              rate, groupRate            deliveries of the queue and of each group: {"count":100,"per":"1s","burst":10}

            In queue set, null resets a setting, and a rate keeps the fields that you omit.

            Example: holdfast queue set jobs '{"visibility":"2m","failuresMax":3}'""";

    private final Cluster cluster;
    private final Output output;
    private final ResourceCollection queues;

    public QueueCommands(Invocation invocation) {
        cluster = invocation.cluster();
        output = invocation.output();
        queues = new ResourceCollection(invocation, "queue");
    }

    @Command(name = "queue create", description = "create a queue, or replace all its settings", footer = SETTINGS)
    public void create(
            @Parameters(paramLabel = "NAME") String name,
            @Parameters(
                            paramLabel = "SETTINGS",
                            arity = "0..1",
                            defaultValue = "",
                            description = "JSON: '{\"shards\":3,\"ttl\":\"1d\"}'")
                    String settings)
            throws InterruptedException {
        queues.create(name, settings);
    }

    @Command(
            name = "queue set",
            description = "change these settings of a queue, and keep the others",
            footer = SETTINGS)
    public void set(@Parameters(paramLabel = "NAME") String name, @Parameters(paramLabel = "SETTINGS") String settings)
            throws InterruptedException {
        queues.change(name, settings);
    }

    @Command(name = "queue delete", description = "delete a queue and all its messages")
    public void delete(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--yes", description = "do not ask for confirmation") boolean yes)
            throws IOException, InterruptedException {
        queues.delete(name, yes, () -> contents(name));
    }

    private String contents(String name) throws InterruptedException {
        var messages = queues.completeStats(name).map(stats -> messageCount(stats) + " message(s)");
        var schedules = queues.readIfAvailable(
                        Target.of("queues", name, "schedules").with("limit", 1))
                .filter(page -> page.has("schedules.0"));
        return messages.orElse("all its data") + (schedules.isPresent() ? " and its schedules" : "");
    }

    private static long messageCount(Document stats) {
        return Stream.of("ready", "inFlight", "delayed", "dead")
                .mapToLong(stats::number)
                .sum();
    }

    @Command(name = "queue pause", description = "pause sending and receiving; of a subscription, only receiving")
    public void pause(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--group", paramLabel = "G", description = "only this message group") @Nullable
                    String group,
            @Option(names = "--only", paramLabel = "send|receive", description = "only this direction") @Nullable
                    String direction,
            @Option(names = "--for", paramLabel = "10m", description = "by default, until resumed") @Nullable
                    String time)
            throws InterruptedException {
        var body = bodyFor(group);
        if (direction != null) {
            if (!direction.matches("send|receive")) {
                throw misused("queue pause: --only must be send or receive, not '" + direction + "'");
            }
            body.put(direction, true);
        }
        if (time != null) {
            if (time.matches("\\D*0[^1-9]*")) {
                throw misused("queue pause: --for must be longer than 0; omit it to pause until resumed");
            }
            body.put("for", time);
        }
        var response = cluster.require(Target.of("queues", name, "pause").request("POST", body), "");
        if (!output.printIfJson(response)) {
            output.say("Paused " + directions(response.json()) + " " + scope(name, group)
                    + (time == null ? "" : " for " + time) + ".");
        }
    }

    private static String directions(Document pause) {
        if (!pause.isTrue("sendingPaused")) {
            return "receiving from";
        }
        return pause.isTrue("receivingPaused") ? "sending to and receiving from" : "sending to";
    }

    @Command(name = "queue resume", description = "resume sending and receiving")
    public void resume(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--group", paramLabel = "G", description = "this message group") @Nullable String group)
            throws InterruptedException {
        // An earlier release would ignore the group in a request to /resume, and resume the queue.
        var request = group == null
                ? Target.of("queues", name, "resume").request("POST")
                : Target.of("queues", name, "pause")
                        .request("POST", bodyFor(group).put("send", false).put("receive", false));
        if (!output.printIfJson(cluster.require(request, ""))) {
            output.say("Resumed " + scope(name, group) + ".");
        }
    }

    @Command(name = "queue purge", description = "delete messages; by default all but those in flight")
    public void purge(
            @Parameters(index = "0", paramLabel = "NAME") String name,
            @Option(names = "--group", paramLabel = "G", description = "only those of this message group") @Nullable
                    String group,
            @Parameters(index = "1..*", paramLabel = "STATE", description = "ready, delayed, dead or in-flight")
                    @Nullable
                    List<String> states)
            throws InterruptedException {
        var target = Target.of("queues", name, "purge");
        var body = bodyFor(group);
        if (states != null) {
            states.forEach(body.putArray("states")::add);
        }
        long purged = 0;
        Document step;
        do { // each request purges for a few seconds, and the next one continues where it stopped
            var response = cluster.require(target.request("POST", body).within(PURGE_LIMIT), "");
            output.printIfJson(response);
            step = response.json();
            purged += step.number("purged");
            body.set("upTo", step.at("upTo").node());
        } while (step.has("upTo"));
        if (!output.isJson()) {
            output.say("Forgot " + purged + " messages of " + scope(name, group) + ".");
        }
    }

    private static ObjectNode bodyFor(@Nullable String group) {
        var body = Document.JSON.createObjectNode();
        return group == null ? body : body.put("group", group);
    }

    private static String scope(String name, @Nullable String group) {
        return Formats.printable(group == null ? name : "the group " + group + " of " + name);
    }
}
