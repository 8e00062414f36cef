package io.holdfast.cli;

import io.holdfast.cli.core.CommandFailure;
import io.holdfast.cli.core.Contexts;
import io.holdfast.cli.core.Invocation;
import io.holdfast.cli.core.SharedOptions;
import io.holdfast.cli.core.Target;
import io.holdfast.client.HoldfastException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shell completion. The scripts call this program, because they complete the names of the cluster's resources too. */
public final class Completion {

    private static final List<String> SHELLS = List.of("bash", "zsh", "fish");
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Invocation invocation;
    private final Catalog catalog;

    public Completion(Invocation invocation) {
        this.invocation = invocation;
        catalog = new Catalog(invocation.installation());
    }

    @Command(name = "completion", description = "print the completion script for bash, zsh or fish")
    public void printScript(@Parameters(paramLabel = "SHELL") String shell) throws IOException {
        if (!SHELLS.contains(shell)) {
            throw CommandFailure.misused("completion: unsupported shell '" + shell + "'; use bash, zsh or fish");
        }
        try (var script = Objects.requireNonNull(Completion.class.getResourceAsStream("completion." + shell))) {
            invocation.output().write(script.readAllBytes());
        }
    }

    @Command(name = "complete", hidden = true, description = "print the completions of the last word")
    public void complete(@Parameters(arity = "0..*") List<String> operands) throws IOException, InterruptedException {
        var words = invocation.afterSeparator();
        var part = words.isEmpty() ? "" : words.getLast();
        candidates(words.subList(0, Math.max(0, words.size() - 1)), part).stream()
                .filter(candidate -> candidate.startsWith(part))
                .forEach(invocation.output()::say);
    }

    private List<String> candidates(List<String> before, String part) throws IOException, InterruptedException {
        if (before.isEmpty() || before.equals(List.of("help"))) {
            var words = catalog.areas().stream().flatMap(area -> area.words().stream());
            return Stream.concat(words.filter(word -> !word.equals("complete")), Stream.of("help"))
                    .distinct()
                    .sorted()
                    .toList();
        }
        var word = before.getFirst();
        if (part.startsWith("--")) {
            return options(before);
        }
        return switch (before.size() + " " + word) {
            case "1 completion" -> SHELLS;
            case "1 lock", "1 unlock", "1 locks", "1 who", "1 why" -> names(Target.of("locks"), "lock", part);
            case "1 semaphores" -> names(Target.of(word), "semaphore", part);
            case "1 elections" -> names(Target.of(word), "election", part);
            case "2 context" -> new Contexts(invocation.shell(), invocation.self()).names();
            case "2 queue", "2 schedule" -> names(Target.of("queues"), "queue", part);
            case "2 topic", "2 group", "2 cache" -> names(Target.of(word + "s"), word, part);
            case "3 schedule" -> names(Target.of("queues", before.get(2), "schedules"), word, part);
            default -> before.size() == 1 ? catalog.actions(word) : List.of();
        };
    }

    private List<String> options(List<String> before) {
        var own = catalog.commands(before.getFirst()).entrySet().stream()
                .filter(command -> (String.join(" ", before) + " ").startsWith(command.getKey() + " "))
                .flatMap(
                        command -> new CommandLine(command.getValue()).getCommandSpec().optionsMap().keySet().stream());
        return Stream.concat(own, SharedOptions.NAMES.stream()).sorted().toList();
    }

    private List<String> names(Target list, String kind, String prefix) throws InterruptedException {
        var request = list.with("limit", 100).with("prefix", prefix).request("GET");
        try {
            return invocation.cluster().send(request.within(TIMEOUT)).json().list(kind + "s").stream()
                    .map(item -> item.text(kind))
                    .toList();
        } catch (HoldfastException _) {
            return List.of();
        }
    }
}
