package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.RequestOutcomes;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

@Randomized
class RequestComparisonTest {

    private static final Seeds SEEDS = Seeds.count(500).soak(50_000);
    private static final String KIND = "lookup";

    private final RequestOutcomes outcomes = new RequestOutcomes();
    private RequestComparison comparison = new RequestComparison();

    @Test
    void kindThatOnlyThisNodeFailsIsConfirmedWithinThirtyRounds() {
        SEEDS.forEach(seed -> {
            var random = new SplittableRandom(seed);
            comparison = new RequestComparison();
            int ownPace = random.nextInt(1, 6);
            int otherPace = random.nextInt(1, 6);
            String failure = null;
            for (int round = 1; round <= 30; round++) {
                outcomes.served("another kind");
                failure = round(round % ownPace == 0, round % otherPace == 0);
            }

            assertThat(failure).isEqualTo("detail");
        });
    }

    /** Each node has a request rate of its own, and notices the end of an outage up to 10 s late. */
    @Test
    void outagesOfADependencyOfAllNodesConfirmNothing() {
        SEEDS.forEach(seed -> {
            var random = new SplittableRandom(seed);
            int nodes = random.nextInt(3, 17);
            var rates = random.doubles(nodes).map(rate -> rate * rate).toArray();
            var lags = random.ints(nodes, 0, 11).toArray();
            int duration = random.nextInt(1, 90);
            int period = duration + random.nextInt(30, 90);
            var servedByOthers = new ArrayList<Set<String>>(List.of(Set.of(), Set.of()));
            comparison = new RequestComparison();
            for (int round = 0; round < 300; round++) {
                var served = new HashSet<>(Set.of("another kind"));
                for (int node = 0; node < nodes; node++) {
                    boolean isDown = round >= period && round % period < duration + lags[node];
                    if (random.nextDouble() >= rates[node]) {
                        continue;
                    }
                    if (node == 0 && isDown) {
                        outcomes.failed(KIND, "detail");
                    } else if (node == 0) {
                        outcomes.served(KIND);
                    } else if (!isDown) {
                        served.add(KIND);
                    }
                }
                servedByOthers.add(served);

                assertThat(comparison.round(outcomes.take(), servedByOthers.removeFirst()))
                        .isNull();
            }
        });
    }

    @Test
    void failureEndsWithTheNextSuccessOrAMinuteWithoutRequests() {
        confirm();
        outcomes.served(KIND);
        assertThat(round(true, true)).isNull();

        confirm();
        for (int round = 1; round < 60; round++) {
            assertThat(round(false, true)).isNotNull();
        }
        assertThat(round(false, true)).isNull();
    }

    @Test
    void firstRequestThatFailsAfterThatMinuteNeedsNoNewConfirmation() {
        confirm();
        for (int round = 1; round <= 70; round++) {
            round(false, true);
        }

        assertThat(round(true, true)).isNotNull();
    }

    private void confirm() {
        for (int round = 1; round < 20; round++) {
            assertThat(round(true, true)).isNull();
        }
        assertThat(round(true, true)).isNotNull();
    }

    private String round(boolean fails, boolean isServedElsewhere) {
        if (fails) {
            outcomes.failed(KIND, "detail");
        }
        return comparison.round(outcomes.take(), isServedElsewhere ? Set.of(KIND) : Set.of());
    }
}
