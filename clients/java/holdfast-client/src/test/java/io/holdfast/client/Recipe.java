package io.holdfast.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** The example programs in clients/recipes. */
enum Recipe {
    PYTHON("lock.py", List.of("python3"), "python3", "-c", "import urllib.request"),
    TYPESCRIPT("lock.ts", List.of("node"), "node", "-e", "assert(process.features.typescript)"),
    GO("lock.go", List.of("go", "run"), "go", "version"),
    SHELL("lock.sh", List.of("bash"), "bash", "-c", "command -v curl");

    private static final Path SOURCES = Path.of(System.getProperty("holdfast.root"), "clients", "recipes");
    private static final int LIMIT_SECONDS = 60;

    private final String source;
    private final List<String> command;
    private final List<String> check;

    /**
     * @param command the interpreter
     * @param check a command that succeeds if the interpreter is installed
     */
    Recipe(String source, List<String> command, String... check) {
        this.source = source;
        this.command = command;
        this.check = List.of(check);
    }

    /** Returns the recipes whose interpreters are installed. */
    static List<Recipe> runnable() {
        return Stream.of(values()).filter(Recipe::isRunnable).toList();
    }

    boolean isRunnable() {
        try {
            return new ProcessBuilder(check)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    Path source() {
        return SOURCES.resolve(source);
    }

    /** Starts the program, which acquires the lock and works for one second per step. */
    Run start(String lock, int steps, String... nodes) throws IOException {
        var output = Files.createTempFile(Files.createDirectories(Path.of("target")), "recipe", ".out");
        var line = new ArrayList<>(command);
        line.addAll(List.of(source().toString(), lock, Integer.toString(steps)));
        var builder = new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("HOLDFAST_URL", this == SHELL ? nodes[0] : String.join(",", nodes));
        builder.environment().put("no_proxy", "127.0.0.1");
        builder.environment().remove("HOLDFAST_KEY");
        return new Run(builder.start(), output);
    }

    /** A running program and its output. */
    record Run(Process process, Path output) implements AutoCloseable {

        /** Returns the output without curl's reports of failed attempts, which the recipe retries. */
        String text() throws IOException {
            return Files.readString(output).replaceAll("(?m)^curl: .*\n?", "");
        }

        /** Waits for a condition, and fails if the program exits first. */
        void await(Callable<Boolean> condition) {
            Waits.eventually(() -> {
                if (!process.isAlive()) {
                    throw new AssertionError("the program has exited; its output: " + Files.readString(output));
                }
                return condition.call();
            });
        }

        /** Waits for the program to exit, and returns the exit code. */
        int end() throws IOException, InterruptedException {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new AssertionError("the program did not exit; its output: " + Files.readString(output));
            }
            return process.exitValue();
        }

        @Override
        public void close() {
            if (process.isAlive()) {
                var children = process.descendants().toList();
                process.destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
            }
        }
    }
}
