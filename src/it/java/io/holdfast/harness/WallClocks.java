package io.holdfast.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Sets the wall clocks of nodes. As with a clock step by NTP or an operator, the monotonic clocks are unaffected.
 * Processes need libfaketime; without it, a test is skipped unless {@code -Dholdfast.faketime=required}.
 */
public final class WallClocks {

    /** The file that holds the clock offset, relative to a node's working directory. */
    private static final String FILE = "faketime";

    private WallClocks() {}

    /** Makes the nodes' clocks adjustable. */
    public static ClusterPlan adjustable(ClusterPlan plan) {
        return plan.isEmbedded() ? plan : plan.withEnvironment(adjustable());
    }

    /** Returns the environment for a node whose clock is adjustable. */
    public static Map<String, String> adjustable() {
        return environment("FAKETIME_TIMESTAMP_FILE", FILE);
    }

    /** Returns the environment for processes whose wall clocks run on from this instant. */
    public static Map<String, String> startingAt(Instant instant) {
        return environment(
                "FAKETIME",
                "%+d".formatted(Duration.between(Instant.now(), instant).toSeconds()));
    }

    private static Map<String, String> environment(String variable, String value) {
        var library = Stream.of("x86_64", "aarch64")
                .map(machine -> Path.of("/usr/lib", machine + "-linux-gnu", "faketime", "libfaketimeMT.so.1"))
                .filter(Files::exists)
                .findFirst();
        assumeTrue(
                library.isPresent() || "required".equals(System.getProperty("holdfast.faketime")),
                "libfaketime is not installed");
        return Map.of(
                "LD_PRELOAD",
                library.orElseThrow().toString(),
                variable,
                value,
                "FAKETIME_CACHE_DURATION",
                "1",
                "FAKETIME_DONT_FAKE_MONOTONIC",
                "1",
                "FAKETIME_FORCE_MONOTONIC_FIX",
                "0",
                "NO_FAKE_STAT",
                "1");
    }

    /** Sets the wall clock offset of a node, which may be stopped. A running node notices within a second. */
    public static void writeOffset(ProcessCluster cluster, String node, Duration offset) {
        var file = cluster.dataDirectory(node).resolveSibling(FILE);
        try {
            Files.move(
                    Files.writeString(file.resolveSibling(FILE + ".new"), "%+d".formatted(offset.toSeconds())),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets the node's wall clock offset, and waits until it takes effect. */
    public static void set(ProcessCluster cluster, String node, Duration offset) {
        if (cluster.node(node).isEmbedded()) {
            cluster.node(node).offsetClock(offset);
            return;
        }
        writeOffset(cluster, node, offset);
        try (var client = HttpClient.newHttpClient()) {
            var request = HttpRequest.newBuilder(cluster.url(node).resolve("/actuator/health/liveness"))
                    .build();
            Eventually.until(
                    Duration.ofSeconds(30),
                    "the clock of " + node + " to be off by " + offset,
                    () -> client.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                            .join()
                            .headers()
                            .firstValue("Date")
                            .orElseThrow(),
                    date -> Duration.between(
                                            Instant.now().plus(offset),
                                            Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date)))
                                    .abs()
                                    .toMinutes()
                            == 0);
        }
    }
}
