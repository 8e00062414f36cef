package io.holdfast.cli;

import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Installation;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.Output;
import io.holdfast.cli.core.Problem;
import io.holdfast.cli.core.SharedOptions;
import io.holdfast.cli.core.Shell;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Runs one command line, and reports its failure. */
public final class Program {

    private final Shell shell;
    private final Installation installation;
    private final Catalog catalog;
    private final SharedOptions options = new SharedOptions();
    private final Output output;

    public Program(Shell shell, Installation installation) {
        this.shell = shell;
        this.installation = installation;
        catalog = new Catalog(installation);
        output = new Output(shell, options);
    }

    /** Returns the exit code. */
    public int run(List<String> arguments) {
        try {
            int exitCode = dispatch(new ArrayList<>(arguments));
            output.flush();
            return exitCode;
        } catch (CommandFailure e) {
            return report(e);
        } catch (IOException e) {
            return report(CommandFailure.failed(CommandFailure.describe(e)));
        } catch (UncheckedIOException e) {
            return report(CommandFailure.failed(CommandFailure.describe(Objects.requireNonNull(e.getCause()))));
        } catch (IllegalArgumentException e) { // the client has refused an argument
            return report(misused(String.valueOf(e.getMessage())));
        } catch (InterruptedException _) {
            return report(CommandFailure.failed("interrupted"));
        }
    }

    private int report(CommandFailure failure) {
        var message = String.valueOf(failure.getMessage());
        output.prompt(message.isEmpty() ? "" : "holdfast: " + message + "\n");
        if (failure.exitCode() == CommandFailure.MISUSED) {
            output.note("See: " + installation.name() + " help");
        }
        return failure.exitCode();
    }

    private int dispatch(List<String> arguments) throws IOException, InterruptedException {
        var word = takeWord(arguments);
        boolean isHelp = word.equals("help") || word.equals("-h") || word.equals("--help");
        if (isHelp) {
            word = takeWord(arguments);
        }
        if (word.isEmpty()) {
            Help.printOverview(catalog, installation, output);
            return 0;
        }
        word = word.equals("--version") ? "version" : word;
        var commands = catalog.commands(word);
        if (commands.isEmpty()) {
            throw misused("unknown " + (word.startsWith("-") ? "option" : "command") + " '" + word + "'");
        }
        if (word.equals("complete")) {
            arguments.addFirst("--"); // the words of another command line
        }
        var beforeSeparator =
                arguments.subList(0, arguments.contains("--") ? arguments.indexOf("--") : arguments.size());
        isHelp |= beforeSeparator.contains("-h") || beforeSeparator.contains("--help");
        int at = indexOfWord(arguments);
        var action = at < arguments.size() ? arguments.get(at) : "";
        var command = commands.get(word + " " + action);
        if (command == null) {
            command = commands.get(word);
        } else {
            arguments.remove(at);
        }
        if (isHelp) {
            Help.print(command == null ? commands.values() : List.of(command), installation, output);
            return 0;
        }
        if (command == null) {
            throw misused(word + ": " + (action.isEmpty() ? "" : "unknown action " + action + "; ")
                    + "specify an action: " + String.join(", ", catalog.actions(word)));
        }
        return execute(command, arguments);
    }

    /** Removes and returns the first argument that is not a shared option, or returns an empty string. */
    private static String takeWord(List<String> arguments) {
        int at = indexOfWord(arguments);
        if (at < arguments.size() && arguments.get(at).isEmpty()) {
            throw misused("unknown command ''");
        }
        return at < arguments.size() ? arguments.remove(at) : "";
    }

    private static int indexOfWord(List<String> arguments) {
        int at = 0;
        while (at < arguments.size()
                && SharedOptions.NAMES.contains(arguments.get(at).split("=", 2)[0])) {
            if (!arguments.get(at).contains("=") && ++at == arguments.size()) {
                throw misused(arguments.getLast() + " needs a value");
            }
            at++;
        }
        return at;
    }

    private int execute(Method command, List<String> arguments) throws IOException, InterruptedException {
        int separator = arguments.indexOf("--");
        var afterSeparator =
                separator < 0 ? List.<String>of() : List.copyOf(arguments.subList(separator + 1, arguments.size()));
        var values = ArgumentParser.parse(command, options, arguments);
        var prepared = installation.prepare(shell, output);
        try (var invocation = new Invocation(prepared, installation, options, afterSeparator, output)) {
            try {
                return invoke(command, values, invocation);
            } catch (HoldfastException e) {
                throw Problem.of(e).report(invocation, "");
            }
        }
    }

    private static int invoke(Method command, Object[] values, Invocation invocation)
            throws IOException, InterruptedException {
        try {
            var family =
                    command.getDeclaringClass().getConstructor(Invocation.class).newInstance(invocation);
            return command.invoke(family, values) instanceof Integer exitCode ? exitCode : 0;
        } catch (InvocationTargetException e) {
            switch (e.getCause()) {
                case IOException cause -> throw cause;
                case InterruptedException cause -> throw cause;
                case RuntimeException cause -> throw cause;
                case null, default -> throw new IllegalStateException(e.getCause());
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(command + " is not a valid command", e);
        }
    }
}
