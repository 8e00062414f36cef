package io.holdfast.cli;

import static io.holdfast.cli.core.CommandFailure.misused;

import io.holdfast.cli.core.SharedOptions;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.MethodParam;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.OverwrittenOptionException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses the arguments of one command with picocli, and refuses those that would be ignored. */
final class ArgumentParser {

    /** Replaces the first {@code --}, so that picocli accepts {@code --group=--}. No argument can contain it. */
    private static final String SEPARATOR = "\0";

    private ArgumentParser() {}

    /** Sets the shared options, and returns the values for the parameters of the method. */
    static Object[] parse(Method command, SharedOptions options, List<String> arguments) {
        var parser = new CommandLine(command)
                .setExpandAtFiles(false)
                .setEndOfOptionsDelimiter(SEPARATOR)
                .setPosixClusteredShortOptionsAllowed(false)
                .setAllowOptionsAsOptionParameters(true)
                .setCaseInsensitiveEnumValuesAllowed(true);
        var own = parser.getCommandSpec().args().stream()
                .filter(argument -> argument.userObject() instanceof MethodParam)
                .toList()
                .iterator();
        parser.addMixin("shared", options);
        var name = parser.getCommandName();
        try {
            var parsed = parser.parseArgs(withSeparator(name, arguments).toArray(String[]::new));
            parsed.matchedOptionsSet().forEach(option -> requireValue(name, option));
        } catch (ParameterException e) {
            throw misused(name + ": " + describe(e));
        }
        if (!options.format.matches("|json|table")) {
            throw misused("the output format must be json or table, not '" + options.format + "'");
        }
        if (!options.url.isEmpty() && !options.context.isEmpty()) {
            throw misused("use either --context or --url, not both");
        }
        var mixins = parser.getCommandSpec().mixins().values().iterator();
        return Stream.of(command.getParameters())
                .map(parameter -> parameter.isAnnotationPresent(Mixin.class)
                        ? mixins.next().userObject()
                        : own.next().getValue())
                .toArray();
    }

    /** A last {@code --} is an operand where a script's empty list of filters would otherwise select everything. */
    private static List<String> withSeparator(String command, List<String> arguments) {
        var marked = new ArrayList<>(arguments);
        int at = arguments.indexOf("--");
        if (at >= 0) {
            marked.set(at, SEPARATOR);
            if (at == arguments.size() - 1 && command.matches("cache purge|queue redrive")) {
                marked.add("--");
            }
        }
        return marked;
    }

    /** A value may be a line of a file, with its line break. An unset variable must not pass for a missing filter. */
    private static void requireValue(String command, OptionSpec option) {
        if (option.arity().max() > 0
                && option.originalStringValues().stream().anyMatch(value -> value.matches("\n*"))) {
            throw misused(command + ": " + option.longestName() + " needs a value");
        }
        if (option.getValue() instanceof String value) {
            option.setValue(value.replaceFirst("\n+\\z", ""));
        }
    }

    private static String describe(ParameterException error) {
        return switch (error) {
            case UnmatchedArgumentException unmatched
            when unmatched.isUnknownOption() ->
                "unknown option '" + unmatched.getUnmatched().getFirst()
                        + "'; put a name that begins with a dash after --";
            case UnmatchedArgumentException unmatched ->
                "unexpected argument '" + unmatched.getUnmatched().getFirst() + "'";
            case OverwrittenOptionException repeated
            when repeated.getOverwritten() instanceof OptionSpec option ->
                option.longestName() + " can be given only once";
            case MissingParameterException missing -> describeMissing(missing);
            default -> String.valueOf(error.getMessage());
        };
    }

    private static String describeMissing(MissingParameterException error) {
        // An unknown option may have been meant as the missing operand.
        var unmatched = error.getCommandLine().getUnmatchedArguments();
        if (!unmatched.isEmpty()) {
            return describe(new UnmatchedArgumentException(error.getCommandLine(), unmatched));
        }
        return error.getMissing().stream()
                .map(missing -> missing instanceof OptionSpec option
                        ? option.longestName() + " needs a value"
                        : "specify " + missing.paramLabel())
                .collect(Collectors.joining("; "));
    }
}
