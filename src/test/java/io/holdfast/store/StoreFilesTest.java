package io.holdfast.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreFilesTest {

    @Test
    void filesAreCopiedOnAFileSystemWithoutHardLinks(@TempDir Path directory) throws IOException {
        try (var zip = FileSystems.newFileSystem(directory.resolve("disk.zip"), Map.of("create", true))) {
            var snapshot = Files.writeString(zip.getPath("/snapshot.1_9"), "state");
            Files.writeString(Files.createDirectory(StoreFiles.of(snapshot)).resolve("1.sst"), "rows");
            var live = Files.createDirectory(zip.getPath("/live"));

            StoreFiles.link(StoreFiles.of(snapshot), live);
            SnapshotCopy.of(snapshot, zip.getPath("/backup"));

            assertThat(live.resolve("1.sst")).hasContent("rows");
            assertThat(zip.getPath("/backup", SnapshotCopy.SNAPSHOT)).hasContent("state");
        }
    }
}
