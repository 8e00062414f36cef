package io.holdfast.cache.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.Concurrent;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the state machine's results, events and views with those of a naive implementation after each random
 * operation. A failure reports its seed and a minimal failing sequence.
 */
@Randomized
@Concurrent
class CacheModelTest {

    private static final int MOVES = 500;
    private static final Seeds SEEDS = Seeds.count(20).thorough(200).soak(200_000);

    @Test
    void machineMatchesTheReferenceModel() {
        SEEDS.forEach(seed -> CommandShrinker.run(CacheMove.draw(new SeededRandom(seed), MOVES), CacheRun::inOneStep));
    }

    /** The sweep runs one row at a time, so commands encounter purged and expired entries that are not yet removed. */
    @Test
    void machineMatchesTheReferenceModelWhileSweeping() {
        SEEDS.forEach(seed -> CommandShrinker.run(CacheMove.draw(new SeededRandom(seed), MOVES), CacheRun::rowByRow));
    }

    @Test
    void generatorCoversEveryOperationType() {
        var kinds = CacheMove.draw(new SeededRandom(1), 2_000).stream()
                .map(Object::getClass)
                .collect(Collectors.toSet());
        var all = Arrays.stream(CacheMove.class.getPermittedSubclasses()).collect(Collectors.toSet());

        assertThat(kinds).isEqualTo(all);
    }
}
