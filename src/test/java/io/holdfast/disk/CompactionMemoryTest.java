package io.holdfast.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.PeakMemory;
import io.holdfast.testing.Slow;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Measures the native memory of a compaction that moves message bodies, in a process of its own. */
@Slow
@Timeout(600)
@EnabledOnOs(OS.LINUX)
class CompactionMemoryTest {

    private static final int BODY_BYTES = 1_000 << 10;

    /** The number of blob files matters, so one body per file stands for a larger backlog. A full write buffer has 8. */
    private static final int BODIES_PER_FILE = Integer.getInteger("holdfast.bodies-per-file", 1);

    @TempDir
    private Path directory;

    @Test
    void memoryForACompactionDoesNotGrowWithTheBacklog() throws IOException, InterruptedException {
        long small = riseBytes(24);
        long large = riseBytes(240);

        assertThat(large).isLessThan(small + 16 * BODY_BYTES);
    }

    private long riseBytes(int files) throws IOException, InterruptedException {
        var command = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-Xint",
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED",
                Compaction.class.getName(),
                directory.resolve("files-" + files).toString(),
                Integer.toString(files),
                Integer.toString(BODIES_PER_FILE));
        command.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        // Freed buffers return to the system at once; otherwise they would hide a rise.
        command.environment().put("MALLOC_MMAP_THRESHOLD_", "131072");
        var process = command.redirectErrorStream(true).start();
        try {
            var output = new String(process.getInputStream().readAllBytes(), UTF_8);
            assertThat(process.waitFor()).as(output).isZero();
            long rise = Long.parseLong(output.lines().toList().getLast());
            System.out.printf(
                    "backlog of %d messages: a compaction takes %.1f MiB%n", files * BODIES_PER_FILE, rise / 1048576.0);
            return rise;
        } finally {
            process.destroyForcibly();
        }
    }

    /** Writes a backlog, compacts it, and prints the rise of the resident memory during the compaction. */
    static final class Compaction {

        private Compaction() {}

        static void main(String[] arguments) throws IOException, RocksDBException {
            int bodiesPerFile = Integer.parseInt(arguments[2]);
            var body = new byte[BODY_BYTES];
            new SplittableRandom(1).nextBytes(body);
            try (var memory = new StoreMemory(64 << 20);
                    var settings = new RocksSettings(memory.shared());
                    var database = RocksDB.open(settings.options().setDisableAutoCompactions(true), arguments[0]);
                    var unlogged = new WriteOptions().setDisableWAL(true);
                    var flush = new FlushOptions().setWaitForFlush(true);
                    var all =
                            new CompactRangeOptions().setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
                for (int i = 1; i <= Integer.parseInt(arguments[1]) * bodiesPerFile; i++) {
                    database.put(unlogged, ByteBuffer.allocate(4).putInt(i).array(), body);
                    if (i % bodiesPerFile == 0) {
                        database.flush(flush);
                    }
                }
                var peak = new PeakMemory(ProcessHandle.current().pid());
                database.compactRange(database.getDefaultColumnFamily(), null, null, all);
                System.out.println(peak.riseBytes());
            }
        }
    }
}
