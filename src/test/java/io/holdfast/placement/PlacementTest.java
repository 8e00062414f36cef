package io.holdfast.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.testing.Concurrent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Concurrent
class PlacementTest {

    @ParameterizedTest
    @CsvSource({"1, 3", "3, 3", "4, 3", "16, 5", "64, 6", "256, 10", "1024, 50"})
    void leaderCountsAreBalancedWithinOne(int groups, int nodes) {
        var placement = Placement.onAll(groups, nodes(nodes));

        assertThat(placement.leaders()).hasSize(groups);
        for (var node : nodes(nodes)) {
            assertThat(Collections.frequency(placement.leaders(), node))
                    .as(node)
                    .isBetween(groups / nodes, Math.ceilDiv(groups, nodes));
        }
    }

    @Test
    void theOrderOfTheNodesDoesNotMatter() {
        var nodes = new ArrayList<>(nodes(9));
        var placement = Placement.onAll(64, nodes);

        Collections.reverse(nodes);

        assertThat(Placement.onAll(64, nodes)).isEqualTo(placement);
    }

    /** Nodes of different versions must compute the same placement. */
    @Test
    void placementIsTheSameInEveryVersion() {
        assertThat(Placement.onAll(4, nodes(3)).leaders()).containsExactly("n3", "n2", "n1", "n3");
    }

    @Test
    void anEmptyNodeListIsRejected() {
        assertThatThrownBy(() -> Placement.onAll(3, List.of())).isInstanceOf(IllegalArgumentException.class);
        assertThat(Placement.onAll(0, nodes(3)).leaders()).isEmpty();
    }

    private static List<String> nodes(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(n -> "n" + n).toList();
    }
}
