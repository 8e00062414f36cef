package io.holdfast.cli.queue;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Formats;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import io.holdfast.cli.definition.ResourceCollection;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists queues, and shows their statistics, message groups and consumers. */
public final class QueueInspection {

    private static final List<String> STATS_FOR_SCRIPTS = List.of(
            "ready",
            "inFlight",
            "delayed",
            "dead",
            "bytes",
            "oldestReadyMillis",
            "oldestInFlightMillis",
            "groups",
            "blockedGroups",
            "waiters");

    private static final String SORT_KEYS = """

            Sort keys: name, topic, ready, inFlight, delayed, dead, bytes, oldestReadyMillis, oldestBlockedMillis and
            usedPercent. A leading minus sorts in descending order.

            Example: holdfast queue list --sort -dead""";

    private final Cluster cluster;
    private final Output output;
    private final ResourceCollection queues;

    public QueueInspection(Invocation invocation) {
        cluster = invocation.cluster();
        output = invocation.output();
        queues = new ResourceCollection(invocation, "queue");
    }

    @Command(
            name = "queue list",
            description = "list the queues with their message counts; in a pipe, only their names",
            footer = SORT_KEYS)
    public void list(
            @Parameters(paramLabel = "PREFIX", arity = "0..1", defaultValue = "") String prefix,
            @Option(names = "--search", paramLabel = "WORDS", description = "search names and topics") @Nullable
                    String search,
            @Option(names = "--sort", paramLabel = "KEY", description = "by default, name") @Nullable String sort)
            throws InterruptedException {
        UnaryOperator<Target> query =
                target -> target.with("prefix", prefix).with("search", search).with("sort", sort);
        if (!output.isForReading()) {
            queues.printNames(query);
            return;
        }
        var table = new Table("QUEUE", "READY", "IN-FLIGHT", "DELAYED", "DEAD", "SIZE", "OLDEST", "STATE");
        for (var row : queues.rows(query)) {
            var stats = row.stats();
            long oldest = Math.max(stats.number("oldestReadyMillis"), stats.number("oldestBlockedMillis"));
            var cells = new ArrayList<>(List.of(row.resource().text("queue")));
            cells.addAll(stats.texts("ready", "inFlight", "delayed", "dead"));
            cells.add(stats.has("bytes") ? Formats.size(stats.number("bytes")) : "");
            cells.add(oldest > 0 || stats.has("oldestReadyMillis") ? Formats.duration(oldest) : "");
            cells.add(row.isComplete() ? state(stats) : "unavailable; counts are incomplete");
            table.add(cells);
        }
        table.print(output);
    }

    private static String state(Document stats) {
        var conditions = new ArrayList<String>();
        if (stats.isTrue("full")) {
            conditions.add("full");
        }
        if (stats.isTrue("sendingPaused")) {
            conditions.add(stats.isTrue("receivingPaused") ? "paused" : "sending paused");
        } else if (stats.isTrue("receivingPaused")) {
            conditions.add("receiving paused");
        }
        if (stats.number("fullGroups") > 0) {
            conditions.add(stats.number("fullGroups") + " full group(s)");
        }
        return conditions.isEmpty() ? "active" : String.join(", ", conditions);
    }

    @Command(name = "queue describe", description = "show the state, message counts and settings of a queue")
    public void describe(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        queues.describe(name, this::printStats);
    }

    @Command(name = "queue stats", description = "show the number of messages by state, and their size and age")
    public void stats(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        var response = cluster.get(Target.of("queues", name, "stats"));
        if (output.isForReading()) {
            printStats(response.json());
        } else if (!output.printIfJson(response)) {
            for (var field : STATS_FOR_SCRIPTS) {
                output.say("%-20s  %12s".formatted(field, response.json().text(field)));
            }
        }
    }

    private void printStats(Document stats) {
        new Table()
                .addFields(
                        stats,
                        "Ready=ready",
                        "In flight=inFlight",
                        "Delayed=delayed",
                        "Dead=dead",
                        "Size:size=bytes",
                        "Oldest ready:time=oldestReadyMillis",
                        "Oldest in flight:time=oldestInFlightMillis",
                        "Message groups=groups",
                        "Blocked groups=blockedGroups",
                        "Waiting consumers=waiters",
                        "Sending paused:flag=sendingPaused",
                        "Receiving paused:flag=receivingPaused",
                        "Runnable=runnable",
                        "Throttled groups=throttledGroups",
                        "Waits for=waitReason",
                        "Missed publications=counts.skipped",
                        "Full:flag=full",
                        "Oldest blocked:time=oldestBlockedMillis",
                        "Paused groups=pausedGroups",
                        "Missing nodes=missingNodes.*",
                        "Full groups=fullGroups",
                        "Schedules=schedules",
                        "Skipping schedules=skippingSchedules",
                        "Resumes in:limit=pauseRemainingMillis",
                        "Unavailable shards=unavailable.*")
                .print(output);
    }

    @Command(name = "queue groups", description = "list the message groups of a queue, and what each waits for")
    public void groups(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--sort", paramLabel = "-ready|-messages", description = "the largest groups first")
                    @Nullable
                    String sort,
            @Option(names = "--paused", description = "only the paused groups") boolean paused,
            @Option(names = "--full", description = "only the full groups") boolean full)
            throws InterruptedException {
        var target = Target.of("queues", name, "groups")
                .with("limit", 100)
                .with("sort", sort)
                .with("paused", paused ? "true" : null)
                .with("full", full ? "true" : null);
        var columns = new ArrayList<>(List.of(
                "GROUP=group",
                "READY=ready",
                "IN-FLIGHT=inFlight",
                "DELAYED=delayed",
                "BLOCKED:flag=blocked",
                "WAITS-FOR=waitReason"));
        if (output.isForReading()) {
            columns.addAll(List.of(
                    "DEAD=dead",
                    "OLDEST:time=oldestMillis",
                    "SEND-PAUSED:flag=sendingPaused",
                    "RECEIVE-PAUSED:flag=receivingPaused",
                    "FULL:flag=full"));
        }
        cluster.printList(target, "groups", columns.toArray(String[]::new));
    }

    @Command(name = "queue consumers", description = "list the consumers of a queue on all nodes")
    public void consumers(@Parameters(paramLabel = "NAME") String name) throws InterruptedException {
        cluster.printList(
                Target.of("queues", name, "consumers").with("limit", 100),
                "consumers",
                "CONSUMER=consumer",
                "WAITING=waiting",
                "IN-FLIGHT=inFlight",
                "IDLE:time=idleMillis",
                "NODES=nodes.*",
                "ADDRESSES=addresses.*");
    }
}
