package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.core.Installation;
import io.holdfast.cli.core.Shell;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that run the program in this JVM, in a directory of its own and against a stub node. */
@Timeout(120)
public abstract class CommandTest {

    /** The exit code of a command, and its standard output and error together. */
    public record Outcome(int exitCode, String output) {}

    @TempDir
    protected Path home;

    protected RecordingServer node;
    protected final Map<String, String> environment = new HashMap<>();
    protected Installation installation = Installation.STANDALONE;
    protected InputStream input = InputStream.nullInputStream();
    protected boolean isTerminal;

    /** The signal handlers that a running command has registered, by name. */
    protected final Map<String, IntConsumer> signals = new ConcurrentHashMap<>();

    /** The output of the latest command, which may still be running. */
    protected volatile ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @BeforeEach
    protected void startNode() throws IOException {
        node = new RecordingServer();
        environment.put("HOLDFAST_URL", node.url());
        environment.put("XDG_CONFIG_HOME", home.resolve("settings").toString());
        environment.put("PATH", System.getenv("PATH"));
    }

    @AfterEach
    protected void stopNode() {
        node.close();
    }

    protected void setInput(String text) {
        input = new ByteArrayInputStream(text.getBytes(UTF_8));
    }

    /** Runs a line whose words are separated by spaces. As in a shell, single quotation marks keep a word together. */
    protected Outcome run(String line) {
        return run(words(line));
    }

    protected Outcome run(String... arguments) {
        return run(List.of(arguments));
    }

    protected Outcome run(List<String> arguments) {
        var output = new ByteArrayOutputStream();
        printed = output;
        var program = List.of(installation.name());
        var shell = new Shell(program, environment, home, input, output, output, isTerminal, isTerminal, signals::put);
        int exitCode = new Program(shell, installation).run(arguments);
        return new Outcome(exitCode, output.toString(UTF_8));
    }

    protected static List<String> words(String line) {
        return Pattern.compile("(?:'[^']*'|[^ '])+")
                .matcher(line)
                .results()
                .map(word -> word.group().replace("'", ""))
                .toList();
    }
}
