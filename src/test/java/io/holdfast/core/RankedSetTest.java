package io.holdfast.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RankedSetTest {

    @Test
    void rankedSetBehavesLikeATreeSet() {
        var random = new Random(7);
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
