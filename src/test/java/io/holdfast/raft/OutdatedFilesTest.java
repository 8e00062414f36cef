package io.holdfast.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.storage.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes below feature level 7 moved outdated data to a directory of its own, which now becomes part of the quarantine. */
class OutdatedFilesTest {

    private static final List<String> MOVED = List.of("raft", "durable-coordination", "absent-data-0");

    @TempDir
    private Path root;

    /** The process is killed after this many files were moved. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void anInterruptedMoveIsCompletedAtTheNextStart(int moves) throws IOException {
        var data = new DataDirectory(root, InstantSource.system());
        var before = data.identity("n1", null);
        Files.writeString(root.resolve("raft").resolve("log"), "entries");
        Files.writeString(root.resolve("durable-coordination"), "7");
        Files.writeString(root.resolve("absent-data-0"), "vote");
        Files.writeString(root.resolve("feature-level"), "2");
        var outdated = Files.createDirectories(root.resolve("outdated"));
        for (int move = 0; move < Math.min(moves, MOVED.size()); move++) {
            Files.move(root.resolve(MOVED.get(move)), outdated.resolve(MOVED.get(move)));
        }
        if (moves > MOVED.size()) {
            Files.move(root.resolve("identity.json"), outdated.resolve("identity.json"));
        }

        var after = new DataDirectory(root, InstantSource.system()).identity("n1", null);

        assertThat(after.birth()).isNotEqualTo(before.birth());
        assertThat(outdated).doesNotExist();
        var entry = data.quarantine().entries().getFirst();
        var kept = root.resolve("quarantine").resolve(entry.name());
        assertThat(entry.isOutdated()).isTrue();
        assertThat(kept.resolve("raft").resolve("log")).hasContent("entries");
        assertThat(kept).isDirectoryContaining(file -> file.endsWith("identity.json"));
        assertThat(root.resolve("raft")).isEmptyDirectory();
        assertThat(root.resolve("feature-level")).exists();
        assertThat(new DataDirectory(root, InstantSource.system()).identity("n1", null))
                .isEqualTo(after);
    }
}
