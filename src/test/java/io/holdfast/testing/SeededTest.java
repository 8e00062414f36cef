package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SeededTest {

    @Test
    void theSameSeedProducesTheSameValues() {
        assertThat(drawn(new SeededRandom(7)))
                .isEqualTo(drawn(new SeededRandom(7)))
                .isNotEqualTo(drawn(new SeededRandom(8)));
    }

    @Test
    void rangesIncludeTheirBounds() {
        var seededRandom = new SeededRandom(1);

        var drawn = IntStream.range(0, 100)
                .mapToLong(_ -> seededRandom.between(3, 5))
                .boxed();

        assertThat(drawn).contains(3L, 4L, 5L).allMatch(value -> value >= 3 && value <= 5);
    }

    @Test
    void percentIsTrueWithTheGivenProbability() {
        var seededRandom = new SeededRandom(1);

        assertThat(IntStream.range(0, 1_000)
                        .filter(_ -> seededRandom.percent(50))
                        .count())
                .isBetween(400L, 600L);
        assertThat(IntStream.range(0, 1_000).allMatch(_ -> seededRandom.percent(100)))
                .isTrue();
        assertThat(IntStream.range(0, 1_000).noneMatch(_ -> seededRandom.percent(0)))
                .isTrue();
    }

    private static List<Long> drawn(SeededRandom seededRandom) {
        return IntStream.range(0, 20).mapToObj(_ -> seededRandom.bits()).toList();
    }
}
