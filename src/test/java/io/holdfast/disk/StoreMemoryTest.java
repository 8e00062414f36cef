package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.UsageTally;
import io.holdfast.core.Limit;
import io.holdfast.testing.Slow;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class StoreMemoryTest {

    /** Rows of this size stay in the tables, whose blocks are cached. */
    private static final byte[] VALUE = new byte[500];

    private static final int ROWS = 20_000;

    /** Together, the rounds read one and a half times the limit. */
    private static final int ROUNDS = 12;

    @Test
    void cachedBlocksOfReplacedFilesAccumulateOnlyUpToTheLimit(@TempDir Path directory) {
        try (var memory = new StoreMemory(StoredRows.HEAP_BYTES)) {
            assertThat(usage(memory).used()).isZero();
            try (var storage = new StoreDirectory(directory.resolve("group"), directory, memory, _ -> {}).open(null)) {
                for (int round = 0; round < ROUNDS; round++) {
                    for (int row = 0; row < ROWS; row++) {
                        storage.put(key(row), VALUE);
                    }
                    storage.freeze();
                    storage.writeTo(directory.resolve("checkpoint-" + round));
                    for (int row = 0; row < ROWS; row += 10) {
                        assertThat(storage.get(key(row))).isNotNull();
                    }
                }

                var usage = usage(memory);
                assertThat(usage.used()).isBetween(usage.max() / 2, usage.max());
            }
        }
    }

    private static UsageTally.Usage usage(StoreMemory memory) {
        var tally = new UsageTally();
        memory.reportUsage(tally);
        return tally.usages().get(Limit.STORE_MEMORY);
    }

    private static byte[] key(int row) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
    }
}
