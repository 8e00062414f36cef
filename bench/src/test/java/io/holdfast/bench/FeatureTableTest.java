package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FeatureTableTest {

    @Test
    void cellHasTheMedianOfTheRatiosWithinEachRound() {
        assertThat(FeatureTable.cell(List.of(1.0, 2.0, 30.0), List.of(0.1, 4.0, 10.0)))
                .isEqualTo("2 (3×)");
    }

    @Test
    void timesHaveTwoDigitsAndNoExponent() {
        assertThat(FeatureTable.cell(List.of(0.000_123_4), List.of())).isEqualTo("0.00012");
        assertThat(FeatureTable.cell(List.of(1_234.0), List.of())).isEqualTo("1200");
    }

    @Test
    void onlyTheRowOfTheSmallInputNamesTheFeature() {
        var table = FeatureTable.head(List.of(ClientInterface.JAVA, ClientInterface.KEYV))
                + FeatureTable.row(Feature.HIT, 1_000, List.of("1", "2"))
                + FeatureTable.row(Feature.HIT, 100_000, List.of("3", "4"));

        assertThat(table).isEqualTo("""
                | feature | size | Java | Keyv |
                |---|---|---|---|
                | hit (bytes) | 1,000 | 1 | 2 |
                |  | 100,000 | 3 | 4 |
                """);
    }
}
