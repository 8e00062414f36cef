package io.holdfast.cli.definition;

import io.holdfast.cli.core.Cluster;
import io.holdfast.cli.core.Document;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Target;
import io.holdfast.client.ApiRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;

/** Exports and applies definitions files. */
public final class DefinitionsCommands {

    private static final Duration FILE_LIMIT = Duration.ofMinutes(1);
    private static final Duration CHANGE_LIMIT = Duration.ofSeconds(30);

    private static final String FORMAT = """

            The file has the settings of queue create and cache create. Omitted settings are reset to their defaults,
            except that a paused schedule stays paused, with a warning, unless the file has "paused": false.
              {"queues": {"jobs": {"ttl": "1d"}}, "caches": {"users": {}}, "semaphores": {"db": {"permits": 3}},
               "schedules": {"jobs": {"nightly": {"cron": "@daily", "message": {"text": "report"}}}}}""";

    private final Invocation invocation;
    private final Cluster cluster;
    private final Output output;

    public DefinitionsCommands(Invocation invocation) {
        this.invocation = invocation;
        cluster = invocation.cluster();
        output = invocation.output();
    }

    @Command(
            name = "definitions export",
            description = "print the settings of all queues, schedules, caches and semaphores as JSON",
            footer = FORMAT)
    public void export(
            @Option(
                            names = "--prefix",
                            paramLabel = "PREFIX",
                            defaultValue = "",
                            description = "only those whose names have this prefix")
                    String prefix)
            throws InterruptedException {
        var request = Target.of("definitions").with("prefix", prefix).request("GET");
        var response = cluster.require(request.within(FILE_LIMIT), "");
        if (!output.printIfJson(response)) {
            output.say(indented(response.json()));
        }
    }

    private static String indented(Document document) {
        var separators = Separators.createDefaultInstance()
                .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                .withObjectEmptySeparator("")
                .withArrayEmptySeparator("");
        var indenter = new DefaultIndenter("  ", "\n");
        var printer = new DefaultPrettyPrinter(separators)
                .withObjectIndenter(indenter)
                .withArrayIndenter(indenter);
        return Document.JSON.writer().with(printer).writeValueAsString(document.node());
    }

    /** The server validates the whole file and computes the changes. Each is then an ordinary, conditional request. */
    @Command(
            name = "definitions apply",
            description = "create and update what a file defines, after showing the differences; deletes nothing",
            footer = FORMAT)
    public void apply(
            @Parameters(paramLabel = "FILE", description = "- for standard input") String file,
            @Option(names = "--dry-run", description = "only show the differences") boolean isDryRun,
            @Option(names = "--yes", description = "do not ask for confirmation") boolean yes)
            throws IOException, InterruptedException {
        var request = Target.of("definitions", "plan").request("POST").body(read(file), "application/json");
        var response = cluster.require(request.within(FILE_LIMIT), "nothing was applied");
        var plan = response.json();
        if (!output.printIfJson(response)) {
            printPlan(plan);
        }
        var changes = plan.list("changes");
        long creates = changes.stream().filter(DefinitionsCommands::isCreation).count();
        long updates = changes.size() - creates;
        if (!isDryRun) {
            invocation.confirm("change the settings of " + updates + " existing resource(s)", yes || updates == 0);
            makeChanges(changes);
        }
        if (!output.isJson()) {
            var summary = isDryRun
                    ? "Dry run: " + creates + " to create, " + updates + " to update, "
                    : "Applied: " + creates + " created, " + updates + " updated, ";
            output.say(summary + plan.number("unchanged") + " unchanged.");
        }
    }

    private byte[] read(String file) throws IOException {
        var shell = invocation.shell();
        return file.equals("-") ? shell.in().readAllBytes() : Files.readAllBytes(shell.readable(file));
    }

    private static boolean isCreation(Document change) {
        return change.exact("action").equals("CREATE");
    }

    private void printPlan(Document plan) {
        for (var change : plan.list("changes")) {
            var queue = change.text("queue").isEmpty() ? "" : " of " + change.text("queue");
            output.say((isCreation(change) ? "create " : "update ") + subject(change) + queue);
            for (var difference : change.list("differences")) {
                var before = isCreation(change) ? "" : orNone(difference.text("before")) + " -> ";
                output.say("  " + difference.text("setting") + ": " + before + orNone(difference.text("after")));
            }
        }
        // The warnings are part of the plan, which is often saved or reviewed.
        plan.list("warnings").forEach(warning -> output.say("holdfast: warning: " + warning.text("")));
    }

    private static String subject(Document change) {
        return change.text("kind") + " " + change.text("name");
    }

    private static String orNone(String value) {
        return value.isEmpty() ? "none" : value;
    }

    private void makeChanges(List<Document> changes) throws InterruptedException {
        output.flush();
        for (int made = 0; made < changes.size(); made++) {
            var change = changes.get(made);
            var progress =
                    "stopped at the " + subject(change) + ", after " + made + " of " + changes.size() + " changes";
            output.warnings(cluster.require(requestOf(change), progress).json());
        }
    }

    private static ApiRequest requestOf(Document change) {
        var collection = change.exact("kind") + "s";
        var target = change.exact("queue").isEmpty()
                ? Target.of(collection, change.exact("name"))
                : Target.of("queues", change.exact("queue"), collection, change.exact("name"));
        var request = target.request("PUT", change.at("settings").node()).within(CHANGE_LIMIT);
        if (isCreation(change)) {
            return request.header("If-None-Match", "*");
        }
        var version = change.exact("version");
        return version.isEmpty() ? request : request.header("If-Match", '"' + version + '"');
    }
}
