package io.holdfast.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Drives a Python or JavaScript program of {@code bench/features}, which times its operations itself. The program
 * reads one command from each line, and replies with one line, which is {@code failed} after an error.
 *
 * <ul>
 *   <li>{@code prepare FEATURE SIZE} returns {@code ok}, or {@code none} if the program lacks the feature.
 *   <li>{@code time MILLIS} returns the result of {@link Trial#millis}.
 *   <li>{@code close} ends the trial.
 * </ul>
 */
final class ProgramDriver implements FeatureDriver, AutoCloseable {

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(15);

    private final String program;
    private final Process process;

    /** @param side the program's argument, {@code holdfast} or {@code peer} */
    ProgramDriver(String program, String side, Map<String, String> environment) throws IOException {
        var interpreter = program.endsWith(".py") ? Programs.PYTHON : "node";
        var builder = new ProcessBuilder(interpreter, "bench/features/" + program, side)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(environment);
        builder.environment().put("PYTHONPATH", "clients/python/src");
        this.program = program;
        this.process = builder.start();
    }

    @Override
    public Optional<Trial> prepare(Feature feature, int size, Cleanup cleanup) throws IOException {
        cleanup.add(() -> request("close"));
        return request("prepare " + feature + " " + size).equals("none")
                ? Optional.empty()
                : Optional.of(time -> Double.parseDouble(request("time " + time.toMillis())));
    }

    private String request(String command) throws IOException {
        process.outputWriter(UTF_8).append(command).append('\n').flush();
        var reply = process.inputReader(UTF_8).readLine();
        if (reply == null || reply.equals("failed")) {
            throw new IOException(program + " failed at: " + command);
        }
        return reply;
    }

    /** Lets the program exit normally, so that it closes the lease of its copies. */
    @Override
    public void close() throws IOException {
        try {
            process.outputWriter(UTF_8).close();
            process.waitFor(EXIT_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}
