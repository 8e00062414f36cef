package io.holdfast.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.disk.DurableIndex;
import io.holdfast.disk.GroupFiles;
import io.holdfast.disk.LogRepair;
import io.holdfast.fixture.Lane;
import io.holdfast.harness.DiskImage;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node is killed before it has synced its last entries, restarts, and then loses power. */
@Tag(Lane.STORAGE)
class LogRecoveryIT {

    @TempDir
    private Path directory;

    @Test
    void entriesRecoveredAtStartupSurviveAPowerCut() throws IOException {
        try (var disk = DiskImage.create(directory, "disk")) {
            var group = disk.mountPoint().resolve("group");
            new GroupFiles(group).open(0, 9, 0);
            long found = LogRepair.examine(group, DurableIndex.NONE, directory).lastIndex();

            disk.cut();
            disk.restore();

            assertThat(found).isEqualTo(9);
            assertThat(LogRepair.examine(group, DurableIndex.NONE, directory).lastIndex())
                    .isEqualTo(found);
        }
    }
}
