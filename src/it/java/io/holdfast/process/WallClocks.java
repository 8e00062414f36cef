package io.holdfast.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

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
 * Sets the wall clocks of nodes with libfaketime. As with a clock step by NTP or an operator, the monotonic clocks are
 * unaffected.
 */
final class WallClocks {

    /** The file that holds the clock offset, relative to a node's working directory. */
    private static final String FILE = "faketime";

    private WallClocks() {}

    /**
     * Makes the nodes' clocks adjustable. Skips the test if libfaketime is missing, unless {@code
     * -Dholdfast.faketime=required}.
     */
    static ClusterPlan adjustable(ClusterPlan plan) {
        var library = Stream.of("x86_64", "aarch64")
                .map(machine -> Path.of("/usr/lib", machine + "-linux-gnu", "faketime", "libfaketimeMT.so.1"))
                .filter(Files::exists)
                .findFirst();
        assumeTrue(
                library.isPresent() || "required".equals(System.getProperty("holdfast.faketime")),
                "libfaketime is not installed");
        return plan.withEnvironment(Map.of(
                "LD_PRELOAD", library.orElseThrow().toString(),
                "FAKETIME_TIMESTAMP_FILE", FILE,
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "NO_FAKE_STAT", "1"));
    }

    /** Sets the node's wall clock offset, and waits until it takes effect. */
    static void set(ProcessCluster cluster, String node, Duration offset) {
        var file = cluster.dataDirectory(node).resolveSibling(FILE);
        try (var client = HttpClient.newHttpClient()) {
            Files.move(
                    Files.writeString(file.resolveSibling(FILE + ".new"), "%+d".formatted(offset.toSeconds())),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
            var request = HttpRequest.newBuilder(cluster.url(node).resolve("/actuator/health/liveness"))
                    .build();
            Await.until(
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
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
