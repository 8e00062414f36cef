package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.mock.env.MockEnvironment;

/** Tests starts that fail. The tests that need a running node share the one of the sample. */
class NodeProcessTest {

    @TempDir
    private Path directory;

    private static void start(Path jar) {
        var environment = new MockEnvironment().withProperty("holdfast.test.jar", jar.toString());
        environment.merge(new StandardEnvironment());
        NodeProcess.sharedUrl(environment);
    }

    @Test
    void missingJarIsReportedWithItsSetting() {
        assertThatIllegalStateException()
                .isThrownBy(() -> start(directory.resolve("missing.jar")))
                .withMessageContainingAll("missing.jar", "holdfast.test.jar");
    }

    @Test
    void failedStartIsReportedWithTheLog() throws IOException {
        var jar = Files.writeString(directory.resolve("damaged.jar"), "not a jar");

        assertThatIllegalStateException()
                .isThrownBy(() -> start(jar))
                .withMessageContainingAll("ended before it was ready", "damaged.jar");
    }
}
