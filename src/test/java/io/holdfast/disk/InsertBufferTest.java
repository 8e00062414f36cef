package io.holdfast.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class InsertBufferTest {

    private static final byte[] MOST = new byte[(int) (InsertBuffer.bytesMax(StoredRows.HEAP_BYTES) * 2 / 3)];

    private final InsertBuffer buffer = new InsertBuffer(StoredRows.HEAP_BYTES);

    @Test
    void aRowThatDoesNotFitIsRefused() {
        assertThat(buffer.offer(StoredRows.key(1), MOST)).isTrue();

        assertThat(buffer.offer(StoredRows.key(2), MOST)).isFalse();
        assertThat(buffer.get(StoredRows.key(2))).isNull();
    }

    @Test
    void everyKindOfRowRemovalFreesBufferSpace() {
        buffer.offer(StoredRows.key(1), MOST);
        buffer.remove(StoredRows.key(1));
        assertThat(buffer.offer(StoredRows.key(2), MOST)).isTrue();

        buffer.removeRange(StoredRows.key(2), StoredRows.key(3));
        assertThat(buffer.offer(StoredRows.key(3), MOST)).isTrue();

        buffer.replace(StoredRows.key(3), new byte[1]);
        assertThat(buffer.offer(StoredRows.key(4), MOST)).isTrue();
    }
}
