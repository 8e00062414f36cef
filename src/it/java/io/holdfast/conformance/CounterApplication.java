package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Eventually;
import io.holdfast.testing.Ports;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** A running application of {@code clients/conformance/frameworks}, and the values that it has returned. */
final class CounterApplication implements AutoCloseable {

    static final Path DIRECTORY = Path.of("target", "frameworks");
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    final String name;
    final List<Integer> values = new CopyOnWriteArrayList<>();

    private final int port = Ports.free();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path log;
    private final Process process;

    /** @param command a command line that is complete once the port is appended */
    CounterApplication(String name, String command, Map<String, String> environment) throws IOException {
        this.name = name;
        log = DIRECTORY.resolve(name + ".log");
        var builder = new ProcessBuilder("sh", "-c", "exec " + command + port);
        builder.environment().keySet().removeIf(it -> it.startsWith("HOLDFAST_") || it.equals("PYTHONPATH"));
        builder.environment().putAll(environment);
        builder.environment().put("NEXT_TELEMETRY_DISABLED", "1");
        process = builder.directory(DIRECTORY.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    void awaitReady() {
        Eventually.until(TIMEOUT, name + " to be ready", this::isReady, Boolean::booleanValue);
    }

    private boolean isReady() {
        assertThat(process.isAlive()).as("%s is running; see %s", name, log).isTrue();
        return http.sendAsync(request("ready"), BodyHandlers.discarding())
                .handle((response, _) -> response != null && response.statusCode() == 200)
                .join();
    }

    void increment(String key) throws IOException, InterruptedException {
        var response = http.send(request("increment/" + key), BodyHandlers.ofString());
        assertThat(response.statusCode())
                .as("the status of %s; see %s", name, log)
                .isEqualTo(200);
        values.add(Integer.valueOf(response.body()));
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + path))
                .timeout(TIMEOUT)
                .build();
    }

    /** Kills the master process first, because it would replace its workers. */
    @Override
    public void close() {
        var workers = process.descendants().toList();
        process.destroyForcibly();
        workers.forEach(ProcessHandle::destroyForcibly);
        http.shutdownNow();
    }
}
