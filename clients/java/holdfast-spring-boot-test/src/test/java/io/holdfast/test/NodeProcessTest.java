package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.mock.env.MockEnvironment;

/** Tests starts without a server. The tests that need a running node share the one of the sample. */
class NodeProcessTest {

    @TempDir
    private Path directory;

    private static void start(Path jar) {
        NodeProcess.sharedUrl(new MockEnvironment().withProperty("holdfast.test.jar", jar.toString()));
    }

    @Test
    void missingJarIsReportedWithItsSetting() {
        assertThatIllegalStateException()
                .isThrownBy(() -> start(directory.resolve("missing.jar")))
                .withMessageContainingAll("missing.jar", "holdfast.test.jar");
    }

    @Test
    void missingJdkIsReportedWithItsSetting() {
        var environment = new MockEnvironment().withProperty("HOLDFAST_JAVA_HOME", directory.toString());

        assertThatIllegalStateException()
                .isThrownBy(() -> NodeProcess.sharedUrl(environment))
                .withMessageContainingAll(directory.toString(), "HOLDFAST_JAVA_HOME");
    }

    @Test
    void failedStartIsReportedWithTheLog() throws IOException {
        var jar = Files.writeString(directory.resolve("damaged.jar"), "not a jar");

        assertThatIllegalStateException()
                .isThrownBy(() -> start(jar))
                .withMessageContainingAll("ended before it was ready", "damaged.jar");
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void copyOfTheBundledJarIsDeletedOnceTheNodeIsReady() throws IOException {
        var java = Files.createDirectory(directory.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\ntest -f \"$3\" && echo \"http://127.0.0.1:1 $3\"\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();

        var output = NodeProcess.sharedUrl(
                new MockEnvironment().withProperty("holdfast.test.java-home", directory.toString()));

        assertThat(Path.of(output.split(" ", 2)[1])).hasFileName("holdfast.jar").doesNotExist();
    }
}
