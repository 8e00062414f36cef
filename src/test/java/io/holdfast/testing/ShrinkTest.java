package io.holdfast.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkTest {

    private static final List<Integer> HUNDRED =
            IntStream.rangeClosed(1, 100).boxed().toList();

    @Test
    void irrelevantCommandsAreRemoved() {
        assertThat(CommandShrinker.fewest(HUNDRED, commands -> commands.contains(13) && commands.contains(77)))
                .containsExactly(13, 77);
    }

    @Test
    void shrinkingPreservesCommandOrder() {
        Predicate<List<Integer>> threeEven =
                commands -> commands.stream().filter(n -> n % 2 == 0).count() >= 3;

        assertThat(CommandShrinker.fewest(HUNDRED, threeEven)).hasSize(3).isSorted();
    }

    @Test
    void anUnconditionalFailureShrinksToAnEmptyList() {
        assertThat(CommandShrinker.fewest(HUNDRED, _ -> true)).isEmpty();
    }

    @Test
    void theFailureMessageContainsTheCauseAndTheCommands() {
        assertThatThrownBy(() -> CommandShrinker.run(HUNDRED, commands -> {
                    if (commands.contains(13)) {
                        throw new IllegalStateException("thirteen");
                    }
                }))
                .isInstanceOf(AssertionError.class)
                .hasMessage("thirteen\n1 of 100 commands suffice:\n    13")
                .hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void passingCommandsAreNotShrunk() {
        assertThatCode(() -> CommandShrinker.run(
                        HUNDRED, commands -> assertThat(commands).hasSize(100)))
                .doesNotThrowAnyException();
    }
}
