package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the benchmark compiles, and runs against a cluster for a few seconds without errors. */
@DisabledOnOs(OS.WINDOWS)
@Order(SharedCluster.LAST)
@Tag(Lane.INTERFACES)
class BenchmarkIT {

    private static final int MINUTES_MAX = 5;

    @TempDir
    private Path work;

    @Test
    void benchmarkRunsWithoutErrors() throws IOException, InterruptedException {
        // compiles the classes that the concurrent runs share
        awaitSuccess("help", start("help", "--help"));

        // runs beside the others to save time; these parts use each kind of operation of the client
        var client = start("client", "--workload", "client", "--parts", "contended,mix-copies,messages");
        try {
            for (String workload : List.of("locks", "queue")) {
                awaitSuccess(workload, start(workload, "--workload", workload));
            }
            awaitSuccess("client", client);
        } finally {
            client.destroy();
        }
    }

    private Process start(String name, String... options) throws IOException {
        var command = new ArrayList<>(List.of("./holdfast", "bench"));
        command.addAll(List.of(options));
        command.addAll(
                List.of("--url", "http://127.0.0.1:" + SharedCluster.launcher().httpPort(1)));
        command.addAll(List.of("--clients", "2", "--rounds", "1", "--burn-in", "0s", "--warmup", "1s"));
        // longer than a stall of a busy machine: a run without any cycle is invalid
        command.addAll(List.of("--measure", "4s"));
        command.addAll(List.of("--out", work.resolve(name + ".json").toString()));
        var process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(work.resolve(name).toFile());
        process.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return process.start();
    }

    private void awaitSuccess(String name, Process process) throws IOException, InterruptedException {
        boolean ended = process.waitFor(MINUTES_MAX, TimeUnit.MINUTES);
        process.destroy();

        String output = Files.readString(work.resolve(name));
        assertThat(ended).as(output).isTrue();
        assertThat(process.exitValue()).as(output).isZero();
    }
}
