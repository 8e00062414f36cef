package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Randomized
class RankedSetTest {

    static Stream<Named<Long>> seeds() {
        return Seeds.count(1).from(7).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void rankedSetBehavesLikeATreeSet(long seed) {
        var random = new Random(seed);
        var set = new RankedSet<Integer>();
        var model = new TreeSet<Integer>();
        for (int step = 0; step < 2_000; step++) {
            int element = random.nextInt(40);
            if (random.nextBoolean()) {
                assertThat(set.add(element)).isEqualTo(model.add(element));
                assertThat(set.first()).isEqualTo(model.first());
            } else {
                set.discard(element);
                model.remove(element);
            }
            int bound = random.nextInt(41);
            assertThat(set.before(bound)).isEqualTo(List.copyOf(model.headSet(bound)));
            assertThat(List.copyOf(set)).isEqualTo(List.copyOf(model));
        }
    }
}
