package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.CommandShrinker;
import io.holdfast.testing.SeededRandom;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Compares the machine with the reference model {@link NaiveShard}: results, events and views, after each of many
 * random moves. A failure reports its seed and the smallest sequence of moves that fails.
 */
class QueueModelTest {

    private static final int MOVES = 250;
    private static final int CASES = 200;
    private static final int CASES_SOAKING = 200_000;

    @Test
    void theMachineAgreesWithTheNaiveShards() {
        SeededRandom.seeds(CASES, CASES_SOAKING).forEach(seed -> play(seed, BacklogPaging.Size.USUAL));
    }

    /** The same, with so few resident messages that nearly every message is paged out once. */
    @Test
    void pagingDoesNotChangeResults() {
        SeededRandom.seeds(CASES / 4, CASES_SOAKING)
                .forEach(seed -> play(seed, new BacklogPaging.Size((int) (seed & 3), 1 + (int) (seed >> 2 & 3))));
    }

    private static void play(long seed, BacklogPaging.Size paging) {
        CommandShrinker.run(seed, QueueMove.draw(new SeededRandom(seed), MOVES), moves -> QueueRun.play(moves, paging));
    }

    @Test
    void everyKindOfMoveIsDrawn() {
        var kinds = QueueMove.draw(new SeededRandom(1), 2_000).stream()
                .map(Object::getClass)
                .collect(Collectors.toSet());
        var all = Arrays.stream(QueueMove.class.getPermittedSubclasses()).collect(Collectors.toSet());

        assertThat(kinds).isEqualTo(all);
    }
}
