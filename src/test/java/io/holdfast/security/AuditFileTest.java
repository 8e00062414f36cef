package io.holdfast.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

/** Tests how the audit trail's hash chain is written. */
class AuditFileTest {

    private static final long LARGE = 1 << 20;

    @TempDir
    private Path directory;

    @Test
    void eachLineHasTheHashOfTheLineBefore() throws Exception {
        write(3);

        var lines = lines("audit.jsonl");
        assertThat(lines).hasSize(3);
        assertThat(lines.get(0)).startsWith("{\"previous\":\"" + AuditFile.BEGINNING + "\",\"number\":1,");
        assertThat(lines.get(1))
                .startsWith("{\"previous\":\"" + AuditFile.hash(lines.get(0) + "\n") + "\",\"number\":2,");
        assertChain("audit.jsonl");
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void theFileIsPrivateInASharedDirectory() throws Exception {
        var shared = PosixFilePermissions.fromString("rwxr-xr-x");
        Files.setPosixFilePermissions(directory, shared);

        write(1);

        assertThat(Files.getPosixFilePermissions(directory)).isEqualTo(shared);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve("audit.jsonl"))))
                .endsWith("---");
    }

    @Test
    void theChainContinuesAfterARestart() throws Exception {
        write(2);
        write(2);

        assertThat(lines("audit.jsonl").getLast()).contains("\"number\":4,");
        assertThat(lines("audit.jsonl")).hasSize(4);
        assertChain("audit.jsonl");
    }

    @Test
    @SuppressWarnings("try") // The file is closed and written to again, as when a server is stopped and started.
    void theChainContinuesAfterTheFileIsReopened() throws Exception {
        try (var file = new AuditFile(directory, "n1", 1_000_000, 3)) {
            file.append(List.of(line("before")));
            file.close();
            file.append(List.of(line("after")));
        }

        assertThat(lines("audit.jsonl")).hasSize(2);
        assertChain("audit.jsonl");
    }

    /** The next line refers to the lost one, so the loss can still be detected. */
    @ParameterizedTest
    @ValueSource(strings = {"delete", "delete directory", "truncate", "replace"})
    void theChainContinuesInANewFileAfterTheOpenOneIsLost(String loss) throws Exception {
        var path = directory.resolve("audit.jsonl");
        try (var file = new AuditFile(directory, "n1", LARGE, 3)) {
            file.append(List.of(line("lost")));
            var lost = lines("audit.jsonl").getFirst();
            switch (loss) {
                case "delete" -> Files.delete(path);
                case "delete directory" -> FileSystemUtils.deleteRecursively(directory);
                case "truncate" -> Files.writeString(path, "");
                default -> Files.copy(Files.move(path, directory.resolve("moved")), path);
            }

            file.append(List.of(line("kept")));

            assertThat(lines("audit.jsonl"))
                    .hasSize(loss.equals("replace") ? 2 : 1)
                    .last(STRING)
                    .startsWith(startAfter(lost, 2));
        }
    }

    @Test
    void retentionIsReportedOnceRotationDeletesFiles() throws Exception {
        try (var file = new AuditFile(directory, "n1", 1, 2)) {
            file.append(List.of(line("first")));
            assertThat(file.retentionSeconds(0)).isInfinite();

            file.append(List.of(line("second")));
            long written = Files.getLastModifiedTime(directory.resolve("audit.2.jsonl"))
                    .toMillis();
            assertThat(file.retentionSeconds(written + 60_000)).isEqualTo(60);
        }
    }

    @Test
    void aTornLineIsTruncated() throws Exception {
        write(2);
        Files.writeString(directory.resolve("audit.jsonl"), "{\"previous\":\"12", StandardOpenOption.APPEND);

        write(1);

        assertThat(lines("audit.jsonl")).hasSize(3);
        assertChain("audit.jsonl");
    }

    /** One of three consecutive lengths starts a block within a character. A power cut can leave many zeros. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, AuditFile.BLOCK_BYTES - 1, AuditFile.BLOCK_BYTES, 2 * AuditFile.BLOCK_BYTES + 1})
    void aTornLineIsTruncatedInAFileOfSeveralBlocks(int tornBytes) throws Exception {
        try (var file = new AuditFile(directory, "n1", LARGE, 3)) {
            file.append(Collections.nCopies(3, line("€".repeat(10_000))));
        }
        Files.write(directory.resolve("audit.jsonl"), new byte[tornBytes], StandardOpenOption.APPEND);

        write(1);

        var lines = lines("audit.jsonl");
        assertThat(lines).hasSize(4);
        assertThat(lines.getLast()).startsWith(startAfter(lines.get(2), 4));
    }

    @Test
    void theChainContinuesIfTheFirstLineAfterARotationIsTorn() throws Exception {
        try (var file = new AuditFile(directory, "n1", 1, 3)) {
            file.append(List.of(line("rotated")));
        }
        Files.writeString(directory.resolve("audit.jsonl"), "{\"previous\":\"12");

        write(1);

        assertThat(lines("audit.jsonl").getFirst())
                .startsWith(startAfter(lines("audit.1.jsonl").getFirst(), 2));
    }

    private static String startAfter(String previous, int number) {
        return "{\"previous\":\"%s\",\"number\":%d,".formatted(AuditFile.hash(previous + "\n"), number);
    }

    @Test
    void theChainContinuesAcrossRotatedFiles() throws Exception {
        try (var file = new AuditFile(directory, "n1", 1_000, 3)) {
            for (int i = 0; i < 20; i++) {
                file.append(List.of(line("lock-" + i)));
            }
        }
        write(1);

        assertThat(directory.resolve("audit.3.jsonl")).exists();
        assertThat(directory.resolve("audit.4.jsonl")).doesNotExist();
        assertChain("audit.3.jsonl", "audit.2.jsonl", "audit.1.jsonl", "audit.jsonl");
    }

    @Test
    void valuesCannotForgeALine() throws Exception {
        try (var file = new AuditFile(directory, "n1", LARGE, 3)) {
            file.append(List.of(line("x\"}\n{\"previous\":\"\u2028\ud800")));
        }

        assertThat(lines("audit.jsonl")).hasSize(1);
        assertChain("audit.jsonl");
    }

    private void write(int count) throws IOException {
        try (var file = new AuditFile(directory, "n1", LARGE, 3)) {
            for (int i = 0; i < count; i++) {
                file.append(List.of(line("lock-" + i)));
            }
        }
    }

    private static AuditLine line(String object) {
        return new AuditLine(
                Instant.EPOCH, "alice", "0123456789abcdef", "127.0.0.1", "key", "acquireLock", object, 200, "", "");
    }

    private List<String> lines(String file) throws IOException {
        return Files.readString(directory.resolve(file)).lines().toList();
    }

    /** Asserts that each line has the hash of the one before it. The oldest file comes first. */
    private void assertChain(String... files) throws IOException {
        var all = new ArrayList<String>();
        for (var file : files) {
            all.addAll(lines(file));
        }
        for (int i = 1; i < all.size(); i++) {
            assertThat(all.get(i)).startsWith("{\"previous\":\"" + AuditFile.hash(all.get(i - 1) + "\n"));
        }
    }
}
