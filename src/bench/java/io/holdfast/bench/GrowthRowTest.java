package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrowthRowTest {

    @Test
    void rowShowsMedianTimesAndHeapPerAddedOrDeletedItem() {
        var turns = List.of(new GrowthRow.Turn(9, 9), new GrowthRow.Turn(3, 2), new GrowthRow.Turn(2, 1));
        var levels = List.of(
                new GrowthRow.Level(10, List.of(new GrowthRow.Turn(2, 2)), 5_000),
                new GrowthRow.Level(110, turns, 25_000));

        assertThat(new GrowthRow("locks", "cycle", levels, 8_500).text())
                .isEqualTo("| locks | 10, 110 | cycle | 2.00, 3.00 | 1.00, 1.50 | 200 | 150 |\n");
    }

    @Test
    void liveHeapExcludesGcFillersAndLogObjects() throws IOException {
        var histogram = """
                   1:     7     700  [B (java.base@25)
                   2:     1     300  [Ljdk.internal.vm.FillerElement; (java.base@25)
                   3:     1      50  org.apache.ratis.proto.RaftProtos$LogEntryProto
                Total     9    1050
                """;

        assertThat(GrowthBench.liveBytes(histogram)).isEqualTo(700);
    }
}
