package io.holdfast.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/** The main class of the benchmark. */
@Command(
        name = "./holdfast bench",
        description = "Measures fresh clusters on loopback. The default command is: client --parts locks",
        subcommands = {
            ClientCommand.class,
            FeaturesCommand.class,
            WorkersCommand.class,
            FailoverCommand.class,
            RegressionCommand.class,
            ReportCommand.class
        })
final class Bench {

    /** Also accepts the form in which the help shows the defaults, such as PT2M. */
    private static final Pattern DURATION = Pattern.compile("(?:pt)?(\\d{1,6})(ms|s|m|)");

    @Option(names = "--help", usageHelp = true, scope = ScopeType.INHERIT, description = "Show this help.")
    boolean help;

    static void main(String[] arguments) {
        System.exit(commandLine().execute(withCommand(arguments)));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Bench())
                .registerConverter(Duration.class, Bench::duration)
                .registerConverter(Endpoint.class, Endpoint::of)
                .registerConverter(ClientPart.class, ClientPart::named)
                .setUsageHelpWidth(110)
                .setUsageHelpLongOptionsMaxWidth(32)
                .setExecutionExceptionHandler(Bench::explain);
    }

    /** Inserts the default command if the arguments name none. */
    static String[] withCommand(String... arguments) {
        var all = new ArrayList<>(List.of(arguments));
        if (all.isEmpty() || (all.getFirst().startsWith("-") && !all.contains("--help"))) {
            boolean hasParts = all.stream().anyMatch(argument -> argument.startsWith("--parts"));
            all.addAll(0, hasParts ? List.of("client") : List.of("client", "--parts=locks"));
        }
        return all.toArray(String[]::new);
    }

    /** Refuses an option's value, with the given message for the user. */
    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    static void requireRange(String option, int value, int lowest, int highest) {
        require(value >= lowest && value <= highest, option + " must be from " + lowest + " to " + highest);
    }

    private static Duration duration(String text) {
        var parts = DURATION.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 5s or 2m");
        }
        long number = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "ms" -> Duration.ofMillis(number);
            case "m" -> Duration.ofMinutes(number);
            default -> Duration.ofSeconds(number);
        };
    }

    private static int explain(Exception failure, CommandLine command, ParseResult arguments) throws Exception {
        switch (failure) {
            case IllegalArgumentException _ -> {
                command.getErr().println("bench: " + failure.getMessage());
                return ExitCode.USAGE;
            }
            case IOException _ -> command.getErr().println("bench: " + failure.getMessage());
            case InterruptedException _ -> command.getErr().println("bench: interrupted");
            default -> throw failure;
        }
        return ExitCode.SOFTWARE;
    }
}
