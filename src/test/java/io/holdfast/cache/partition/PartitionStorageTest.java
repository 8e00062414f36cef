package io.holdfast.cache.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.cache.CacheKey;
import io.holdfast.cache.EntryContent;
import io.holdfast.core.InMemoryKeyValueStore;
import io.holdfast.core.Payload;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pins the bytes of stored text, so the expected values must never change. */
class PartitionStorageTest {

    private static final String TEXT = "a\0ö€𝄞";
    private static final String TEXT_BYTES = "6100c3b6e282acf09d849e";

    private final InMemoryKeyValueStore store = new InMemoryKeyValueStore();
    private final PartitionStorage storage = new PartitionStorage(store, 7);

    @Test
    void keyAndContentTypeAreStoredAsUtf8() {
        var content = new EntryContent(TEXT, false, new Payload(new byte[] {-1}));

        storage.putContent(TEXT, content);

        assertThat(onlyRow()).matches("0000000000000007.." + TEXT_BYTES + "=00000b" + TEXT_BYTES + "ff");
        assertThat(storage.content(TEXT)).isEqualTo(content);
    }

    @Test
    void keyAndTagsAreStoredAsUtf8() {
        var row = new EntryRow(TEXT);
        row.tags = List.of(TEXT, "b");

        storage.putHead(row);

        assertThat(onlyRow()).matches("0000000000000007.." + TEXT_BYTES + "=.*02000b" + TEXT_BYTES + "000162");
        var read = new ArrayList<EntryRow>();
        storage.scan(read::add);
        assertThat(read).singleElement().usingRecursiveComparison().isEqualTo(row);
    }

    /** The JDK would encode each as a question mark, so that different keys would share a row. */
    @ParameterizedTest
    @ValueSource(strings = {"\ud83d", "a\udd12", "\udd12\ud83d"})
    void unpairedSurrogateIsRefusedBeforeItIsStored(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> new CacheKey(CacheFixture.USERS, text));
        assertThatIllegalArgumentException().isThrownBy(() -> new EntryContent(text, false, new Payload(new byte[0])));
    }

    private String onlyRow() {
        var hex = HexFormat.of();
        var rows = new ArrayList<String>();
        store.scan(
                new byte[] {0},
                new byte[] {1},
                (key, value) -> rows.add(hex.formatHex(key) + "=" + hex.formatHex(value)));
        assertThat(rows).hasSize(1);
        return rows.getFirst();
    }
}
