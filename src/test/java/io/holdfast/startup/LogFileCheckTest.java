package io.holdfast.startup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.logging.LogFile;
import org.springframework.mock.env.MockEnvironment;

class LogFileCheckTest {

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private LogFile check(Path file) {
        var environment = new MockEnvironment().withProperty("logging.file.name", file.toString());
        new LogFileCheck(new PrintStream(err, true, UTF_8)).check(environment);
        return LogFile.get(environment);
    }

    @Test
    void unwritableFileIsReportedInOneLineAndNotUsed(@TempDir Path directory) throws IOException {
        var file = Files.createFile(directory.resolve("file")).resolve("node.log");

        assertThat(check(file)).isNull();
        assertThat(err.toString(UTF_8)).hasLineCount(1).contains(file.toString(), "logging.file.name");
    }

    @Test
    void writableFileIsUsedAndKeepsItsContent(@TempDir Path directory) throws IOException {
        var file = directory.resolve("logs/node.log");
        assertThat(check(file)).hasToString(file.toString());
        Files.writeString(file, "earlier");

        assertThat(check(file)).isNotNull();
        assertThat(file).hasContent("earlier");
        assertThat(err.size()).isZero();
    }
}
