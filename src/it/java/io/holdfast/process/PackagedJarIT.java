package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.PackagedJar;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Prepares the jar, which runs a cluster under load, before the tests that depend on it. */
@Tag(Lane.SMOKE)
@Timeout(600)
class PackagedJarIT {

    /** A JVM silently ignores a cache that it cannot use, which would triple the cost of starting a node. */
    @Test
    void jvmAcceptsTheAotCache() throws IOException, InterruptedException {
        var jar = PackagedJar.prepared();
        var command = new ArrayList<>(jar.jvmOptions());
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:AOTMode=on", "-jar", jar.path().toString(), "--help"));

        var process = new ProcessBuilder(command).redirectErrorStream(true).start();

        assertThat(process.inputReader().readAllAsString()).contains("Starts a Holdfast node");
        assertThat(process.waitFor()).isZero();
    }
}
