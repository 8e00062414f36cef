package io.holdfast.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Launcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Static checks of the documented commands; {@link DocumentedCommandsIT} runs them. */
@DisabledOnOs(OS.WINDOWS)
class DocumentedCommandsTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Pattern USAGE = Pattern.compile("(?m)^ {2}\\./holdfast ((?:[a-z]+ ?)+)");
    private static final Pattern MENTION = Pattern.compile("\\./holdfast ((?:[a-z]+ ?)+)");
    private static final Pattern FILE = Pattern.compile("(?<=^|\\s)(?:docker|k8s|bench)/[\\w./-]+");

    /** The commands that {@code LauncherIT} runs. */
    private static final List<String> IN_LAUNCHER_IT =
            List.of("up", "status", "logs", "stop", "kill", "start", "wipe", "down", "clean", "help");

    private static List<ShellExample> examples;

    @BeforeAll
    static void read() throws IOException {
        examples = DocumentedCommands.byPage().values().stream()
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void everySkippedCommandStillAppearsInTheDocs() {
        assertThat(DocumentedCommands.NOT_RUN.keySet())
                .allSatisfy(start -> assertThat(examples)
                        .extracting(ShellExample::command)
                        .anyMatch(command -> command.startsWith(start)));
    }

    @Test
    void skippedCommandsAreValidShellAndNameExistingFiles() throws IOException, InterruptedException {
        var notRun = examples.stream()
                .filter(example -> !DocumentedCommands.runs(example))
                .map(ShellExample::command)
                .toList();

        var shell = new ProcessBuilder("bash", "-n", "-c", String.join("\n", notRun))
                .inheritIO()
                .start();
        assertThat(shell.waitFor()).isZero();
        assertThat(notRun.stream().flatMap(command -> FILE.matcher(command).results()))
                .hasSizeGreaterThan(10)
                .allSatisfy(file -> assertThat(Path.of(file.group())).exists());
    }

    @Test
    void everyLauncherCommandIsExercised(@TempDir Path home) throws IOException {
        assertThat(usages(home))
                .hasSizeGreaterThan(35)
                .allMatch(usage -> IN_LAUNCHER_IT.contains(usage)
                        || examples.stream()
                                .anyMatch(example -> example.command().contains("./holdfast " + usage)));
    }

    /** Also covers commands that are mentioned in prose, outside the examples. */
    @Test
    void noPageNamesACommandThatTheLauncherDoesNotHave(@TempDir Path home) throws IOException {
        var usages = usages(home);
        for (var page : DocumentedCommands.pages()) {
            assertThat(MENTION.matcher(Files.readString(page))
                            .results()
                            .map(found -> found.group(1).strip()))
                    .as(page.toString())
                    .allMatch(mention -> usages.stream()
                            .anyMatch(usage -> (mention + " ").startsWith(usage + " ") || usage.startsWith(mention)));
        }
    }

    private static List<String> usages(Path home) throws IOException {
        var help = new Launcher(home).run(LIMIT, "help").output();
        return Stream.concat(
                        Stream.of("node"),
                        USAGE.matcher(help)
                                .results()
                                .map(usage -> usage.group(1).strip()))
                .toList();
    }
}
