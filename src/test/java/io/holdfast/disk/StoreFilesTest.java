package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThatCode;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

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

    /** The operating system refuses a link to another device, as it does any link on FAT and many network mounts. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void fileIsCopiedIfTheOperatingSystemRefusesTheLink(
            @TempDir Path directory, @TempDir(factory = InSharedMemory.class) Path otherDevice) throws IOException {
        var file = Files.writeString(otherDevice.resolve("1.sst"), "rows");
        assumeThatCode(() -> Files.createLink(directory.resolve("link"), file)).isInstanceOf(FileSystemException.class);

        StoreFiles.link(otherDevice, directory);

        assertThat(directory.resolve("1.sst")).hasContent("rows");
    }

    private static final class InSharedMemory implements TempDirFactory {

        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            return Files.createTempDirectory(Path.of("/dev/shm"), "holdfast");
        }
    }
}
