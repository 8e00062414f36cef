package io.holdfast.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Randomized
class DurationsTest {

    @ParameterizedTest
    @CsvSource({
        "500ms, 500",
        "0s, 0",
        "30s, 30000",
        "2m, 120000",
        "1h, 3600000",
        "1d, 86400000",
        "PT30S, 30000",
        "PT1M30S, 90000",
        "P1D, 86400000",
        "1m30s, 90000",
        "1h 30m, 5400000",
        "1d12h30m15s500ms, 131415500",
        "1.5h, 5400000",
        "0.5m, 30000",
        "0.001s, 1",
        "1.000000000d, 86400000",
        "30 s, 30000",
        "' 30s ', 30000",
        "30S, 30000",
        "5min, 300000",
        "30sec, 30000",
        "0, 0",
        "999999999999999ms, 999999999999999"
    })
    void humanReadableDurationsAreParsed(String text, long millis) {
        assertThat(Durations.millis("wait", text)).isEqualTo(millis);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "s",
                "-5s",
                "5M",
                "1,5s",
                "1.s",
                ".s",
                "0.0001s",
                "PT0.0001S",
                "1.0000000000s",
                "30s1m",
                "1m30",
                "1h--",
                "5w",
                "PT",
                "PT-5S",
                "P",
                "1000000000000000ms",
                "200000000000000d",
                "١s",
                "P999999999999999D",
                "30s30s"
            })
    void invalidDurationIsRefusedWithTheFieldName(String text) {
        assertThatThrownBy(() -> Durations.millis("wait", text))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining("\"wait\" is not a duration")
                .hasMessageContaining("write 500ms, 30s, 2m, 1h, 1d, or ISO-8601");
    }

    @ParameterizedTest
    @ValueSource(strings = {"30", "-1", "1.0", "1e3"})
    void numberWithoutAUnitGetsAHint(String text) {
        assertThatThrownBy(() -> Durations.millis("wait", text))
                .hasMessageContaining("\"wait\" needs a unit: write " + text + "s for seconds");
    }

    /** Compares with a reference parser that uses regular expressions and BigDecimal. */
    @ParameterizedTest
    @MethodSource("seeds")
    void durationsRoundTrip(long seed) {
        var random = new SeededRandom(seed);
        var pieces =
                List.of("1", "30", "0.5", "1.25", "007", "99999999999999", "s", "m", "h", "d", "ms", "S", " ", ".");
        for (int i = 0; i < 2_000; i++) {
            var text = IntStream.rangeClosed(0, random.below(6))
                    .mapToObj(_ -> random.pick(pieces))
                    .collect(Collectors.joining());
            var expected = naive(text);
            if (expected == null) {
                assertThatThrownBy(() -> Durations.millis("wait", text))
                        .as(text)
                        .isInstanceOf(ProblemException.class);
            } else {
                assertThat(Durations.millis("wait", text)).as(text).isEqualTo(expected);
            }
        }
    }

    static Stream<Named<Long>> seeds() {
        return Seeds.count(3).soak(300).arguments();
    }

    private static Long naive(String text) {
        if (!text.strip().matches("([0-9]{1,15}(\\.[0-9]{1,9})? *(ms|s|S|m|h|d) *)+")) {
            return null;
        }
        var units = List.of("ms", "s", "m", "h", "d");
        var millis = List.of(1L, 1_000L, 60_000L, 3_600_000L, 86_400_000L);
        var sum = BigDecimal.ZERO;
        int before = units.size();
        var part = Pattern.compile("([0-9.]+) *([a-zA-Z]+)").matcher(text);
        while (part.find()) {
            int unit = units.indexOf(part.group(2).toLowerCase(Locale.ROOT));
            var value = new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(millis.get(unit)));
            if (unit >= before || value.stripTrailingZeros().scale() > 0) {
                return null;
            }
            sum = sum.add(value);
            before = unit;
        }
        return sum.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0 ? null : sum.longValueExact();
    }

    @Test
    void durationsHaveLimits() {
        assertThat(Durations.millis("poll", "60s", Duration.ofMinutes(1))).isEqualTo(60_000);
        assertThatThrownBy(() -> Durations.millis("poll", "61s", Duration.ofMinutes(1)))
                .hasMessageContaining("\"poll\" must be at most 60s, not \"61s\"");
    }

    @ParameterizedTest
    @CsvSource({"0, 0ms", "999, 999ms", "28999, 28s", "119999, 119s", "120000, 2m", "7200000, 2h"})
    void durationsAreFormattedForMessages(long millis, String words) {
        assertThat(Durations.words(millis)).isEqualTo(words);
    }
}
