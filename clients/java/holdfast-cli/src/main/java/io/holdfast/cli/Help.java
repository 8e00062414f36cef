package io.holdfast.cli;

import io.holdfast.cli.core.Build;
import io.holdfast.cli.core.Installation;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.SharedOptions;
import io.holdfast.cli.core.Table;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashSet;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;

/** Describes the program and its commands. The first line of a command's description is its summary. */
public final class Help {

    private static final int WIDTH = 120;

    private static final String NOTES = """
            Commands with --yes ask for confirmation without it. For help on one command: %1$s help queue set

            Names, keys and messages may be any text; put a value that begins with a dash after --, as in:
            %1$s queue send jobs -- -x

            Options default to HOLDFAST_URL, HOLDFAST_KEY (the API key itself) and HOLDFAST_CA.

            Exit codes: 0 success, 1 failure, 2 invalid arguments, 69 cluster unavailable, 75 lock not acquired, no message
            or no value, 76 lock lost, 77 access denied. Otherwise, lock and queue receive return their command's code.""";

    private final Invocation invocation;

    public Help(Invocation invocation) {
        this.invocation = invocation;
    }

    @Command(name = "version", description = "show the version of this program; on a terminal, also its feature level")
    public void version() throws IOException {
        var build = Build.read();
        var commit = build.commit().isEmpty() ? "" : "commit " + build.commit() + ", ";
        var details = " (" + commit + "feature level " + Build.FEATURE_LEVEL + ")";
        invocation.output().say(build.version() + (invocation.output().isForReading() ? details : ""));
    }

    static void printOverview(Catalog catalog, Installation installation, Output output) {
        output.say("Locks, queues and caches of a Holdfast cluster.");
        var shown = new HashSet<String>();
        for (var area : catalog.areas()) {
            var table = new Table();
            for (var word : area.words()) {
                Catalog.commands(area, word).forEach((name, method) -> {
                    var command = method.getAnnotation(Command.class);
                    if (!command.hidden() && shown.add(name)) {
                        table.add("", installation.name() + " " + name, command.description()[0]);
                    }
                });
            }
            output.say("\n" + area.title() + ":");
            table.print(output);
        }
        output.say("\nOptions, before or after the command, as --name VALUE or --name=VALUE:");
        output.say(configured(new SharedOptions()).getHelp().optionList());
        output.say(NOTES.formatted(installation.name()));
        if (!installation.help().isEmpty()) {
            output.say("\n" + installation.help().stripTrailing());
        }
    }

    static void print(Collection<Method> commands, Installation installation, Output output) {
        for (var method : commands) {
            var command = configured(method);
            command.setCommandName(installation.name() + " " + command.getCommandName());
            output.say(command.getUsageMessage(Ansi.OFF).stripTrailing());
        }
    }

    private static CommandLine configured(Object command) {
        var line = new CommandLine(command)
                .setSeparator(" ")
                .setUsageHelpWidth(WIDTH)
                .setUsageHelpLongOptionsMaxWidth(WIDTH / 3)
                .setColorScheme(CommandLine.Help.defaultColorScheme(Ansi.OFF));
        line.getCommandSpec().usageMessage().sortOptions(false).sortSynopsis(false);
        return line;
    }
}
