package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BoundsTest {

    @ParameterizedTest
    @CsvSource({
        "0, 0s",
        "500, 500ms",
        "1000, 1s",
        "90000, 1m30s",
        "43200000, 12h",
        "31536000000, 365d",
        "90061001, 1d1h1m1s1ms"
    })
    void durationsAreFormattedInRequestSyntax(long millis, String text) {
        assertThat(Bounds.duration(millis)).isEqualTo(text);
    }

    @Test
    void theMessageNamesTheBounds() {
        assertThatCode(() -> Bounds.check("max", 100, 1, 100)).doesNotThrowAnyException();
        assertThatThrownBy(() -> Bounds.check("max", 101, 1, 100)).hasMessage("max must be between 1 and 100, not 101");
        assertThatCode(() -> Bounds.checkMillis("wait", 1_000, 1_000, 2_000)).doesNotThrowAnyException();
        assertThatThrownBy(() -> Bounds.checkMillis("wait", 999, 1_000, 43_200_000))
                .hasMessage("wait must be between 1s and 12h, not 999ms");
    }
}
