package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Randomized
@Concurrent
class InstantsTest {

    @ParameterizedTest
    @CsvSource({
        "2030-01-31T08:00:00Z, 2030-01-31T08:00:00Z",
        "2030-01-31t08:00:00z, 2030-01-31T08:00:00Z",
        "2030-01-31 08:00:00Z, 2030-01-31T08:00:00Z",
        "2030-01-31 08:00:00 Z, 2030-01-31T08:00:00Z",
        "2030-01-31T08:00Z, 2030-01-31T08:00:00Z",
        "2030-01-31T08:00:00.123456789Z, 2030-01-31T08:00:00.123456789Z",
        "2030-01-31T08:00:00+02:00, 2030-01-31T06:00:00Z",
        "2030-01-31T08:00:00+0200, 2030-01-31T06:00:00Z",
        "2030-01-31T08:00:00+02, 2030-01-31T06:00:00Z",
        "2030-01-31 08:00:00 +0200, 2030-01-31T06:00:00Z",
        "2030-01-31T08:00:00-0330, 2030-01-31T11:30:00Z",
        // a plus sign decoded from a query string
        "2030-01-31T08:00:00 02:00, 2030-01-31T06:00:00Z",
        "2030-01-31 08:00:00.5 0200, 2030-01-31T06:00:00.500Z",
        "1896076800, 2030-01-31T08:00:00Z",
        "1896076800000, 2030-01-31T08:00:00Z"
    })
    void supportedTimeFormatsAreParsed(String text, Instant instant) {
        assertThat(Instants.read("deliverAt", text)).isEqualTo(instant);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "tomorrow",
                "2030-01-31",
                "2030",
                "20300131",
                "203001310800",
                "20300131080000",
                "2030-01-31T08:00:00",
                "2030-01-31 08:00",
                "31.01.2030 08:00Z",
                "01/02/2030 08:00Z",
                "2030-02-30T08:00:00Z",
                "2030-01-31T25:00:00Z",
                "2030-01-3108:00:00Z",
                "2030-01-31T 08:00:00Z",
                "-5"
            })
    void ambiguousOrInvalidTimeIsRefused(String text) {
        assertThatThrownBy(() -> Instants.read("deliverAt", text))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("\"deliverAt\" must be a time with its zone, such as 2030-01-31T08:00:00Z");
    }

    /** Random instants in several formats are parsed correctly. */
    @ParameterizedTest
    @MethodSource("seeds")
    void instantsRoundTrip(long seed) {
        var random = new SeededRandom(seed);
        for (int i = 0; i < 1_000; i++) {
            var instant = Instant.ofEpochSecond(random.between(0, 99_999_999_999L));
            var zone = ZoneOffset.ofTotalSeconds(60 * (int) random.between(-18 * 60, 18 * 60));
            var pattern = random.pick(List.of(
                    "uuuu-MM-dd'T'HH:mm:ssXXX",
                    "uuuu-MM-dd HH:mm:ssXX",
                    "uuuu-MM-dd HH:mm:ss XX",
                    "uuuu-MM-dd'T'HH:mm:ss.SSSXXX"));
            var text = OffsetDateTime.ofInstant(instant, zone).format(DateTimeFormatter.ofPattern(pattern));

            assertThat(Instants.read("t", text)).as(text).isEqualTo(instant);
            assertThat(Instants.read("t", text.replace('+', ' '))).as(text).isEqualTo(instant);
        }
    }

    static Stream<Named<Long>> seeds() {
        return Seeds.count(3).soak(300).arguments();
    }
}
