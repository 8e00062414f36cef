package io.holdfast.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the benchmark compiles, and runs against a cluster for a few seconds without errors. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
class BenchmarkIT {

    private static final int MINUTES_MAX = 5;

    @TempDir
    private Path work;

    @ParameterizedTest
    @ValueSource(strings = {"locks", "queue"})
    void benchmarkRunsWithoutErrors(String workload) throws IOException, InterruptedException {
        var result = work.resolve("result.json");
        var output = work.resolve("output.txt");
        var command = new ProcessBuilder(
                        "./holdfast",
                        "bench",
                        "--url",
                        "http://127.0.0.1:" + SharedCluster.launcher().httpPort(1),
                        "--workload",
                        workload,
                        "--clients",
                        "2",
                        "--burn-in",
                        "0s",
                        "--warmup",
                        "1s",
                        "--measure",
                        "4s", // longer than a stall of a busy machine: a run without any cycle is invalid
                        "--out",
                        result.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        var process = command.start();
        boolean ended = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
        process.destroy();

        assertThat(ended).as(Files.readString(output)).isTrue();
        assertThat(process.exitValue()).as(Files.readString(output)).isZero();
    }
}
