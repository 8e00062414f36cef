package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the benchmark against a cluster for a few seconds. It does not call {@code bench/run}, whose build would
 * interfere with concurrent builds of the Java client.
 */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class BenchmarkIT {

    private static final Path CLASS_PATH = Path.of("bench/target/classpath");

    @Test
    void benchmarkRunsWithoutErrors(@TempDir Path work) throws IOException, InterruptedException {
        assumeTrue(
                "required".equals(System.getProperty("holdfast.bench")) || Files.exists(CLASS_PATH),
                "the benchmark has not been built: ./holdfast bench --help");
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        var command = new ArrayList<>(List.of(java.toString(), "@bench/jvm-options", "-XX:TieredStopAtLevel=1"));
        command.addAll(
                List.of("-cp", "bench/target/classes:" + Files.readString(CLASS_PATH), "io.holdfast.bench.Bench"));
        // these parts use each kind of operation of the client
        command.addAll(List.of("client", "--parts", "contended,mix-copies,messages", "--dir", work.toString()));
        command.addAll(
                List.of("--url", "http://127.0.0.1:" + SharedCluster.launcher().httpPort(1)));
        command.addAll(List.of("--clients", "2", "--rounds", "1", "--burn-in", "0s"));
        // longer than a stall of a busy machine: a run without any cycle is invalid
        command.addAll(List.of("--measure", "4s"));
        var log = work.resolve("output");

        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        boolean ended = process.waitFor(Duration.ofMinutes(5));
        process.destroy();

        var output = Files.readString(log);
        assertThat(ended).as(output).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
        assertThat(output).contains("== one contended lock", "== cache", "== single messages", "Results: " + work);
    }
}
