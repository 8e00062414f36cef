package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableIndexTest {

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = directory.resolve("durable");
    }

    private long reopened() {
        try (var marker = DurableIndex.open(file)) {
            return marker.value();
        }
    }

    @Test
    void aNewFileHasNoIndex() {
        assertThat(reopened()).isEqualTo(DurableIndex.NONE);
        assertThat(reopened()).isEqualTo(DurableIndex.NONE);
    }

    @Test
    void aRaisedIndexIsDurable() {
        try (var marker = DurableIndex.open(file)) {
            for (long index = 0; index < 10; index++) {
                marker.raise(index);
                assertThat(marker.value()).isEqualTo(index - 1);
                marker.store();
                assertThat(marker.value()).isEqualTo(index);
                assertThat(reopened()).isEqualTo(index);
            }
        }
    }

    @Test
    void oneWritePersistsSeveralIndexIncreases() {
        try (var marker = DurableIndex.open(file)) {
            assertThat(marker.raise(5)).isTrue();
            assertThat(marker.raise(6)).isFalse();
            marker.store();
            assertThat(marker.raise(6)).isFalse();
            assertThat(marker.raise(7)).isTrue();
            assertThat(reopened()).isEqualTo(6);
        }
    }

    @Test
    void anIndexThatWasTruncatedBeforeItWasStoredIsNeverStored() {
        try (var marker = DurableIndex.open(file)) {
            marker.raise(100);
            marker.truncated(marker.truncate(41));
            marker.store();
            assertThat(reopened()).isEqualTo(40);
        }
    }

    @Test
    void nothingIsWrittenAfterClosing() {
        var marker = DurableIndex.open(file);
        marker.raise(100);
        marker.close();
        marker.store();
        marker.lower(DurableIndex.NONE);
        assertThat(reopened()).isEqualTo(DurableIndex.NONE);
    }

    @Test
    void theIndexDecreasesOnlyWhenEntriesAreTruncated() {
        try (var marker = DurableIndex.open(file)) {
            marker.raise(100);
            marker.raise(50);
            marker.store();
            assertThat(marker.value()).isEqualTo(100);

            marker.lower(200);
            assertThat(marker.value()).isEqualTo(100);

            marker.lower(80);
            assertThat(reopened()).isEqualTo(80);
        }
    }

    @Test
    void aTornWriteLeavesTheOldValueOrTheNew() throws IOException {
        for (long before : List.of(0L, 1L, 7L)) {
            raiseTo(before);
            var old = Files.readAllBytes(file);
            raiseTo(before + 1);
            var next = Files.readAllBytes(file);

            for (int torn : slotBytes(next.length)) {
                var bytes = old.clone();
                System.arraycopy(next, 0, bytes, 0, torn);
                Files.write(file, bytes);
                assertThat(reopened()).isIn(before, before + 1);
            }
            Files.write(file, old);
        }
    }

    @Test
    void aDamagedByteLosesAtMostTheLastUpdate() throws IOException {
        raiseTo(41);
        raiseTo(42);
        var sound = Files.readAllBytes(file);

        for (int i : slotBytes(sound.length - 1)) {
            var bytes = sound.clone();
            bytes[i] ^= 0x10;
            Files.write(file, bytes);
            assertThat(reopened()).isIn(41L, 42L);
        }
    }

    /** Byte offsets in and around the two slots; the bytes between the slots are never read. */
    private static int[] slotBytes(int last) {
        return IntStream.rangeClosed(0, last)
                .filter(at -> at % 4_096 < 24 || at == last)
                .toArray();
    }

    private void raiseTo(long index) {
        try (var marker = DurableIndex.open(file)) {
            marker.raise(index);
            marker.store();
        }
    }

    @Test
    void aFileWithoutAValidValueIsRejected() throws IOException {
        raiseTo(42);
        for (int length : List.of(0, 10, 8_192)) {
            Files.write(file, new byte[length]);

            assertThatThrownBy(() -> DurableIndex.open(file))
                    .isInstanceOf(UnsafeStorageException.class)
                    .hasMessageContaining(file.toString());
        }
    }
}
