package io.holdfast.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * The machine on which the results were measured.
 *
 * @param fileSystem the file system of the servers' data directory
 * @param syncMillis the median time to append and sync 4 KB there, a lower bound on single-client latency
 */
record MachineDescription(int cores, String system, String java, String fileSystem, double syncMillis) {

    private static final int SYNCS = 101;
    private static final int BLOCK_BYTES = 4_096;

    static MachineDescription look(Path directory) throws IOException {
        Files.createDirectories(directory);
        return new MachineDescription(
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("os.name") + " " + System.getProperty("os.version") + " "
                        + System.getProperty("os.arch"),
                System.getProperty("java.vm.name") + " " + System.getProperty("java.version"),
                Files.getFileStore(directory).type(),
                medianSyncMillis(directory));
    }

    String text() {
        var text = ReportText.format(
                "%d cores, %s, %s; data on %s, a sync takes %.2f ms", cores, system, java, fileSystem, syncMillis);
        return fileSystem.equals("tmpfs") || fileSystem.equals("ramfs")
                ? text + "\nWARNING: the data is kept in memory, so syncing costs nothing. Set --dir to a real disk."
                : text;
    }

    private static double medianSyncMillis(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "sync-", ".probe");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            long[] nanos = new long[SYNCS];
            var block = ByteBuffer.allocate(BLOCK_BYTES);
            for (int i = 0; i < SYNCS; i++) {
                long began = System.nanoTime();
                channel.write(block.rewind());
                channel.force(false);
                nanos[i] = System.nanoTime() - began;
            }
            Arrays.sort(nanos);
            return nanos[SYNCS / 2] / 1e6;
        } finally {
            Files.delete(file);
        }
    }
}
