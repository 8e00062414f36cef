package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.harness.DiskImage;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control for {@link PowerCutIT}: a simulated power cut loses unsynced data, and nothing else. */
@Tag(Lane.STORAGE)
class DiskImageIT {

    private static final int FILES = 50;
    private static final byte[] CONTENT = new byte[10_000];

    @TempDir
    private Path directory;

    @Test
    void powerCutLosesOnlyUnsyncedWrites() throws IOException {
        try (var disk = DiskImage.create(directory, "disk")) {
            for (int i = 0; i < FILES; i++) {
                write(disk.mountPoint().resolve("forced-" + i), true);
            }
            for (int i = 0; i < FILES; i++) {
                write(disk.mountPoint().resolve("written-" + i), false);
            }

            disk.cut();
            disk.restore();

            assertThat(intact(disk, "forced-")).isEqualTo(FILES);
            assertThat(intact(disk, "written-")).isZero();
        }
    }

    private static void write(Path path, boolean force) throws IOException {
        try (var file = new RandomAccessFile(path.toFile(), "rw")) {
            file.write(CONTENT);
            if (force) {
                file.getFD().sync();
            }
        }
    }

    private static int intact(DiskImage disk, String name) throws IOException {
        int intact = 0;
        for (int i = 0; i < FILES; i++) {
            var file = disk.mountPoint().resolve(name + i);
            if (Files.exists(file) && Files.size(file) == CONTENT.length) {
                intact++;
            }
        }
        return intact;
    }
}
