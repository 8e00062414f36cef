package io.holdfast.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ArchiveDescriptionTest {

    private final ArchiveDescription description =
            new ArchiveDescription(ArchiveDescription.FORMAT, "billing", "c1", "2026-12-22T10:00:00Z", 3);

    @Test
    void inventoryIsWrittenButNotRead() throws DamagedArchiveException {
        var json = description.encode(Map.of("queues", Map.of("count", 7)));

        assertThat(new String(json, UTF_8)).containsIgnoringWhitespaces("\"inventory\":{\"queues\":{\"count\":7}}");
        assertThat(ArchiveDescription.decode(json)).isEqualTo(description);
    }

    @Test
    void oversizedInventoryIsOmitted() {
        assertThat(description.encode(Map.of("queues", "x".repeat(ArchiveDescription.BYTES_MAX))))
                .isEqualTo(description.encode());
    }
}
