package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NearestNameTest {

    @ParameterizedTest
    @CsvSource({
        "memebers, members",
        "member, members",
        "tll, ttl",
        "MAX_BYTES, maxBytes",
        "dely, delay",
        "id,",
        "colour,"
    })
    void theNearestNameIsWithinTwoEdits(String given, String nearest) {
        assertThat(NearestName.of(given, List.of("members", "ttl", "maxBytes", "delay", "in")))
                .isEqualTo(nearest);
    }
}
