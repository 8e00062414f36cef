package io.holdfast.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupPriorityTest {

    /** Prints the niceness of three threads; a child process inherits that of the thread that starts it. */
    private static final String PROGRAM = """
            void main() throws InterruptedException {
                printNiceness();
                Thread.ofPlatform().start(this::printNiceness).join();
                Thread.ofVirtual().start(this::printNiceness).join();
            }

            void printNiceness() {
                try {
                    IO.println(new ProcessBuilder("nice").start().inputReader().readLine());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            """;

    @Test
    void onlyTheMainThreadHasTheHigherPriority(@TempDir Path directory) throws IOException {
        assumeTrue(StartupPriority.isAvailable(), "this process may not raise priorities");
        var program = Files.writeString(directory.resolve("Niceness.java"), PROGRAM);
        var command = StartupPriority.javaCommand();
        var arguments = Stream.concat(command.stream().skip(1), Stream.of(program.toString()));
        int own = Integer.parseInt(new Tool("nice").run().strip());

        var output = new Tool(command.getFirst()).run(arguments.toArray(String[]::new));

        assertThat(output.lines().map(Integer::valueOf)).containsExactly(Math.max(own - 10, -20), 0, 0);
    }
}
