package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuarantineTest {

    private static final Instant NOW = Instant.parse("2026-03-04T05:06:07Z");

    @TempDir
    private Path data;

    private Quarantine quarantine;

    @BeforeEach
    void fill() throws IOException {
        Files.createDirectories(data.resolve("raft"));
        for (var file : List.of("raft/log", "identity.json", "durable-data-0", "diverged-data-0", "feature-level")) {
            Files.writeString(data.resolve(file), file);
        }
        quarantine = new Quarantine(data);
    }

    /** @param moved the number of steps completed before the crash */
    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4})
    void anInterruptedMoveIsCompletedAtTheNextStart(int moved) throws IOException {
        var directory = data.resolve("quarantine/20260304T050607Z-diverged");
        Files.createDirectory(data.resolve("quarantine-pending-" + directory.getFileName()));
        for (var name : List.of("raft", "durable-data-0", "diverged-data-0", "identity.json")
                .subList(0, moved)) {
            Files.move(
                    data.resolve(name),
                    data.resolve("quarantine-pending-" + directory.getFileName())
                            .resolve(name));
        }

        quarantine.complete();

        assertThat(data.toFile().list()).containsExactlyInAnyOrder("quarantine", "feature-level");
        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("raft", "identity.json", "durable-data-0", "diverged-data-0");
        assertThat(quarantine.entries())
                .containsExactly(new Quarantine.Entry("20260304T050607Z-diverged", NOW, "diverged"));
    }

    @Test
    void aMoveThatHasNotBegunIsCancelled() throws IOException {
        var pending = Files.createDirectory(data.resolve("quarantine-pending-20260304T050607Z-diverged"));

        quarantine.complete();

        assertThat(pending).doesNotExist();
        assertThat(data.resolve("raft/log")).exists();
    }

    @Test
    void oneGroupIsMovedWithCopiesOfItsFiles() throws IOException {
        var group = Files.createDirectory(data.resolve("raft/group"));

        var directory = quarantine.moveGroup(NOW, "diverged", group, List.of(data.resolve("diverged-data-0")));

        assertThat(directory.resolve("raft/group")).exists();
        assertThat(data.resolve("raft").toFile().list()).containsExactly("log");
        assertThat(directory.resolve("identity.json")).hasSameTextualContentAs(data.resolve("identity.json"));
        assertThat(quarantine.entriesOf("data-0")).hasSize(1);
        assertThat(quarantine.entriesOf("data-1")).isEmpty();
    }

    @Test
    void emptyingTheQuarantineDoesNotCauseLiveDataToBeMoved() throws IOException {
        Files.createDirectories(data.resolve("quarantine/20260304T050607Z-diverged"));
        Files.createDirectories(data.resolve("quarantine/notes"));

        quarantine.complete();

        assertThat(data.resolve("identity.json")).exists();
        assertThat(quarantine.entries()).hasSize(1);
    }
}
