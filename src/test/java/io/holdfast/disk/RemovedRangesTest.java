package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RemovedRangesTest {

    @Test
    void cancelledCompactionIsNotAFailure(@TempDir Path directory) throws RocksDBException {
        RocksDB.loadLibrary();
        var isClosing = new AtomicBoolean();
        try (var removed = new RemovedRanges();
                var listener =
                        new AbstractEventListener(AbstractEventListener.EnabledEventCallback.ON_COMPACTION_BEGIN) {
                            @Override
                            public void onCompactionBegin(RocksDB database, CompactionJobInfo job) {
                                if (isClosing.getAndSet(false)) {
                                    removed.cancel();
                                }
                            }
                        };
                var options = new Options()
                        .setCreateIfMissing(true)
                        .setDisableAutoCompactions(true)
                        .setListeners(List.of(listener));
                var database = RocksDB.open(options, directory.toString())) {
            var value = new byte[1 << 20];
            new Random(1).nextBytes(value);
            for (byte key = 0; key < 24; key++) {
                database.put(new byte[] {key}, value);
            }
            database.compactRange();
            database.deleteRange(new byte[] {0}, new byte[] {20});
            removed.add(new byte[] {0}, new byte[] {20});
            isClosing.set(true);

            assertThatNoException().isThrownBy(() -> removed.compact(database));
            assertThat(isClosing).as("no compaction has begun").isFalse();
            assertThat(database.getLongProperty("rocksdb.live-sst-files-size"))
                    .as("the compaction was not interrupted")
                    .isGreaterThan(20L << 20);
        }
    }
}
