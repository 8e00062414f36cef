package io.holdfast.cli.schedule;

import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Response;
import io.holdfast.cli.core.Table;
import io.holdfast.cli.core.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, shows, pauses, runs and deletes the schedules of a queue. */
public final class ScheduleCommands {

    private static final String EXAMPLE = """

            Example: holdfast schedule create reports nightly --cron '30 2 * * *' --zone Europe/Berlin '{"kind":"daily"}'""";

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public ScheduleCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(
            name = "schedule create",
            description = "create or replace a schedule, which sends a message at the times of --cron or --every",
            footer = EXAMPLE)
    public void create(
            @Parameters(paramLabel = "QUEUE") String queue,
            @Parameters(paramLabel = "NAME") String name,
            @Mixin ScheduleOptions options,
            @Parameters(paramLabel = "BODY") String body)
            throws InterruptedException {
        if (body.equals("-")) {
            throw misused("schedule create: give the body as an argument, not on standard input");
        }
        var request = target(queue, name).request("PUT", options.definition(body));
        var response = cluster.require(request, name + " was not saved");
        report(response, (response.status() == 201 ? "Created " : "Updated ") + name);
    }

    private static Target target(String queue, String name) {
        return Target.of("queues", queue, "schedules", name);
    }

    private void report(Response response, String outcome) {
        var schedule = response.json();
        output.warnings(schedule);
        if (!output.printIfJson(response)) {
            var state = schedule.isTrue("paused") ? "paused" : "next due at " + schedule.text("next.0");
            output.say(outcome + "; it is " + state + ".");
        }
    }

    @Command(
            name = "schedule list",
            description = "list the schedules with their next times; in a pipe, only their names")
    public void list(
            @Parameters(paramLabel = "QUEUE", arity = "0..1", description = "by default, all queues") @Nullable
                    String queue,
            @Option(
                            names = "--prefix",
                            paramLabel = "PREFIX",
                            description = "only those of the queues with this prefix")
                    @Nullable
                    String prefix)
            throws InterruptedException {
        var target = (queue == null ? Target.of("schedules") : Target.of("queues", queue, "schedules"))
                .with("limit", 100)
                .with("prefix", prefix);
        var keys = queue == null ? new String[] {"queue", "schedule"} : new String[] {"schedule"};
        if (!output.isForReading()) {
            cluster.forEach(target, "schedules", schedule -> output.say(String.join("\t", schedule.texts(keys))));
            return;
        }
        var headings = List.of("QUEUE", "SCHEDULE", "WHEN", "ZONE", "NEXT", "SENT", "SKIPS-IN-A-ROW", "STATE");
        var table = new Table().add(headings.subList(queue == null ? 0 : 1, headings.size()));
        cluster.forEach(target, "schedules", schedule -> {
            var cells = new ArrayList<>(schedule.texts(keys));
            cells.add(schedule.text("every").isEmpty() ? schedule.text("cron") : "every " + schedule.text("every"));
            cells.addAll(schedule.texts("zone", "next.0", "sent", "consecutiveSkips"));
            cells.add(state(schedule));
            table.add(cells);
        });
        table.print(output);
    }

    private static String state(Document schedule) {
        if (!schedule.text("blocked").isEmpty()) {
            return schedule.text("blocked");
        }
        if (schedule.isTrue("paused")) {
            return "paused";
        }
        return schedule.number("consecutiveSkips") > 0 ? "skipping" : "active";
    }

    @Command(
            name = "schedule describe",
            description = "show the next times, the last message, and why occurrences were skipped")
    public void describe(@Parameters(paramLabel = "QUEUE") String queue, @Parameters(paramLabel = "NAME") String name)
            throws InterruptedException {
        var response = cluster.get(target(queue, name));
        output.warnings(response.json());
        if (!output.printIfJson(response)) {
            new Table()
                    .addFields(
                            response.json(),
                            "Cron=cron",
                            "Every=every",
                            "Zone=zone",
                            "Overlap=overlap",
                            "Catch up=catchUp",
                            "Paused:flag=paused",
                            "Principal=principal",
                            "Next=next.0",
                            "Then=next.1",
                            "Then=next.2",
                            "Blocked by=blocked",
                            "Sent=sent",
                            "Last message=lastMessage.id",
                            "Last message due=lastMessage.scheduledAt",
                            "Skipped (overlap)=skipped.overlap",
                            "Skipped (missed)=skipped.missed",
                            "Skipped (queue full)=skipped.queueFull",
                            "Skipped (queue paused)=skipped.queuePaused",
                            "Last skip=lastSkip.reason",
                            "Last skip due=lastSkip.scheduledAt",
                            "Message=message")
                    .print(output);
        }
    }

    @Command(name = "schedule pause", description = "send nothing until the schedule is resumed")
    public void pause(@Parameters(paramLabel = "QUEUE") String queue, @Parameters(paramLabel = "NAME") String name)
            throws InterruptedException {
        if (!output.printIfJson(post(queue, name, "pause"))) {
            output.say("Paused " + name + ".");
        }
    }

    @Command(name = "schedule resume", description = "continue with the next occurrence")
    public void resume(@Parameters(paramLabel = "QUEUE") String queue, @Parameters(paramLabel = "NAME") String name)
            throws InterruptedException {
        report(post(queue, name, "resume"), "Resumed " + name);
    }

    @Command(name = "schedule run", description = "send the message now; prints its id")
    public void run(@Parameters(paramLabel = "QUEUE") String queue, @Parameters(paramLabel = "NAME") String name)
            throws InterruptedException {
        var response = post(queue, name, "run");
        if (!output.printIfJson(response)) {
            output.say(response.json().text("id"));
        }
    }

    private Response post(String queue, String name, String action) throws InterruptedException {
        return cluster.require(
                Target.of("queues", queue, "schedules", name, action).request("POST"), "");
    }

    @Command(name = "schedule delete", description = "delete a schedule, but not the messages that it has sent")
    public void delete(
            @Parameters(paramLabel = "QUEUE") String queue,
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--yes", description = "do not ask for confirmation") boolean yes)
            throws IOException, InterruptedException {
        var request = target(queue, name).request("DELETE");
        invocation.confirm("delete the schedule " + name + " of " + queue, yes);
        if (!output.printIfJson(cluster.require(request, name + " was not deleted"))) {
            output.say("Deleted " + name + ".");
        }
    }
}
