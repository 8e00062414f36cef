package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.CommandLineProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code holdfast audit verify} on files that the server has written. */
@DisabledOnOs(OS.WINDOWS)
class AuditVerificationTest {

    @TempDir
    private Path directory;

    private record Verdict(int exitCode, String text) {}

    @Test
    void rotatedFilesWithUnusualValuesPassInAnyOrder() throws IOException {
        write(1_000, 20, "x\"}\n{\"previous\":\"\u2028\ud800");

        var verdict = verify("audit.1.jsonl", "audit.2.jsonl", "audit.3.jsonl", "audit.jsonl");

        assertThat(verdict.exitCode()).as(verdict.text()).isZero();
    }

    @Test
    void changedOrDeletedLinesAreDetected() throws IOException {
        write(1 << 20, 6, "lock");
        var file = directory.resolve("audit.jsonl");
        var lines = new ArrayList<>(Files.readAllLines(file));
        assertThat(verify("audit.jsonl").text()).contains("6 lines");

        lines.set(2, lines.get(2).replace("alice", "mallo"));
        Files.write(file, lines);
        assertBrokenAt(4);

        lines.remove(2);
        Files.write(file, lines);
        assertBrokenAt(3);
    }

    private void assertBrokenAt(int line) throws IOException {
        var verdict = verify("audit.jsonl");
        assertThat(verdict.exitCode()).isOne();
        assertThat(verdict.text()).contains("line " + line + " breaks the hash chain");
    }

    private void write(long fileBytes, int count, String lock) throws IOException {
        var line = new AuditLine(
                Instant.EPOCH, "alice", "0123456789abcdef", "127.0.0.1", "key", "acquireLock", lock, 200, "", "");
        try (var file = new AuditFile(directory, "n1", fileBytes, 3)) {
            for (int i = 0; i < count; i++) {
                file.append(List.of(line));
            }
        }
    }

    private Verdict verify(String... files) throws IOException {
        var arguments = Stream.concat(Stream.of("audit", "verify"), Stream.of(files));
        var process = CommandLineProgram.process(arguments.toArray(String[]::new))
                .directory(directory.toFile())
                .start();
        var text = process.inputReader().readAllAsString();
        return new Verdict(process.onExit().join().exitValue(), text);
    }
}
