package io.holdfast.raft;

import static io.holdfast.raft.StoreTestPrimitive.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Eventually;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ratis leaves its metadata files empty if the disk is full. */
@Slow
@Concurrent
class MetadataRepairTest {

    @TempDir
    private Path data;

    private List<Path> smallFiles() throws IOException {
        try (var files = Files.walk(data.resolve("n1").resolve("raft"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("raft-meta"))
                    .toList();
        }
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            return 0;
        }
    }

    @Test
    void anEmptiedConfigurationIsRestoredFromTheLog() throws IOException {
        try (var cluster = new LocalCluster(data, 1, List.of(STORE)).startAll()) {
            cluster.stop("n1");
            for (var file : smallFiles()) {
                if (file.toString().endsWith(".conf")) {
                    Files.write(file, new byte[0]);
                }
            }

            cluster.start("n1");

            cluster.awaitReady("n1");
            assertThat(smallFiles()).allMatch(file -> size(file) > 0);
        }
    }

    @Test
    void emptiedFilesAreRestoredAndTheNodeStartsAgain() throws IOException {
        try (var cluster = new LocalCluster(data, 1, List.of(STORE)).startAll()) {
            var files = smallFiles();
            assertThat(files).hasSize(4);
            for (var file : files) {
                Files.write(file, new byte[0]);
            }

            Eventually.until(
                    () -> files.stream().allMatch(file -> size(file) > 0),
                    () -> files.stream().filter(file -> size(file) == 0).toList() + " are empty");
            cluster.stop("n1");

            cluster.start("n1");
            cluster.awaitReady("n1");
        }
    }
}
