package io.holdfast.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Tool;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A running adapter with one client. Each line of its output can be taken once. */
final class AdapterProcess implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(45);

    /** Starting costs most of an adapter's processor time. One at a time leaves enough for the running scenarios. */
    private static final Semaphore STARTS = new Semaphore(1, true);

    private final Process process;
    private final Thread reader;
    private final List<JsonNode> lines = new ArrayList<>();
    private final StringBuilder transcript = new StringBuilder();

    AdapterProcess(Adapter adapter, Map<String, String> environment, ObjectNode options)
            throws IOException, InterruptedException {
        var defaults =
                JsonPatterns.object(Map.of("sessionName", adapter.name(), "sessionTtl", 120, "requestTimeout", 30));
        var builder = adapter.command(defaults.setAll(options));
        builder.environment().putAll(environment);
        STARTS.acquire();
        try {
            process = builder.start();
            Thread.ofPlatform()
                    .daemon()
                    .start(() -> process.errorReader(UTF_8).lines().forEach(this::log));
            reader = Thread.ofPlatform()
                    .daemon()
                    .start(() -> process.inputReader(UTF_8).lines().forEach(this::add));
            if (poll(JsonPatterns.object(Map.of("event", "ready")), TIMEOUT).isEmpty()) {
                close();
                throw new IOException(adapter.name() + " did not start:\n" + transcript());
            }
        } finally {
            STARTS.release();
        }
    }

    private synchronized void log(String line) {
        transcript.append(line).append('\n');
    }

    private synchronized void add(String line) {
        log("< " + line);
        if (line.startsWith("{")) {
            lines.add(JsonPatterns.JSON.readTree(line));
            notifyAll();
        }
    }

    synchronized String transcript() {
        return transcript.toString();
    }

    /** Sends a call, and returns the pattern of its result. */
    JsonNode start(ObjectNode call) throws IOException {
        var id = call.path("id").asString(UUID.randomUUID().toString());
        log("> " + call.put("id", id));
        process.getOutputStream().write((call + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
        return JsonPatterns.object(Map.of("id", id));
    }

    JsonNode attempt(String call, String name, Map<String, ?> arguments) throws IOException, InterruptedException {
        return take(start(JsonPatterns.object(arguments).put("call", call).put("name", name)));
    }

    JsonNode call(String call, String name, Map<String, ?> arguments) throws IOException, InterruptedException {
        var result = attempt(call, name, arguments);
        assertThat(result.has("error")).as("%s failed: %s", call, result).isFalse();
        return result;
    }

    JsonNode take(JsonNode pattern) throws InterruptedException {
        return take(pattern, TIMEOUT);
    }

    JsonNode take(JsonNode pattern, Duration time) throws InterruptedException {
        return poll(pattern, time).orElseThrow(() -> new AssertionError("no line matches " + pattern));
    }

    synchronized Optional<JsonNode> poll(JsonNode pattern, Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        while (true) {
            var found = lines.stream()
                    .filter(line -> JsonPatterns.matches(pattern, line))
                    .findFirst();
            if (found.isPresent() || end - System.nanoTime() <= 0 || !reader.isAlive()) {
                found.ifPresent(lines::remove);
                return found;
            }
            wait(100);
        }
    }

    void signal(String name) {
        new Tool("sh").run("-c", "kill -" + name + " " + process.pid());
    }

    /** Ends the input, after which nothing of a closed client may keep the process alive. */
    int awaitExit() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertThat(process.waitFor(TIMEOUT)).as("the process exits").isTrue();
        return process.exitValue();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.toHandle().destroyForcibly();
    }
}
