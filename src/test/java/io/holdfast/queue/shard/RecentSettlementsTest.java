package io.holdfast.queue.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.queue.QueueLimits;
import io.holdfast.queue.Settlement;
import io.holdfast.queue.Settlement.Verdict;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.SeededRandom;
import io.holdfast.testing.Seeds;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Randomized
class RecentSettlementsTest {

    static Stream<Named<Long>> seeds() {
        return Seeds.count(1).arguments();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theLastSettlementsSurviveSnapshots(long seed) {
        var seededRandom = new SeededRandom(seed);
        var ring = new RecentSettlements();
        var last = new ArrayDeque<Settlement>();
        for (int i = 0; i < 3 * QueueLimits.SETTLED_MAX; i++) {
            var settlement = new Settlement(
                    i,
                    i * 1024L,
                    seededRandom.bits(),
                    seededRandom.pick(List.of(Verdict.ACK, Verdict.FAIL, Verdict.BURY)),
                    -1,
                    null);
            ring.add(settlement);
            last.add(settlement);
            if (last.size() > QueueLimits.SETTLED_MAX) {
                assertThat(ring.has(last.removeFirst())).isFalse();
            }
            if (seededRandom.below(3_000) == 0) {
                var again = new RecentSettlements();
                again.unpack(ring.pack());
                assertThat(again.pack()).isEqualTo(ring.pack());
                ring = again;
            }
        }

        assertThat(last).allMatch(ring::has);
        assertThat(ring.size()).isEqualTo(QueueLimits.SETTLED_MAX);
    }

    @Test
    void onlyTheSameSettlementIsRecognised() {
        var ring = new RecentSettlements();
        ring.add(new Settlement(1, 2, 3, Verdict.ACK, -1, null));

        assertThat(ring.has(new Settlement(1, 2, 3, Verdict.ACK, 500, "why"))).isTrue();
        assertThat(ring.has(new Settlement(1, 2, 3, Verdict.FAIL, -1, null))).isFalse();
        assertThat(ring.has(new Settlement(1, 2, 4, Verdict.ACK, -1, null))).isFalse();
        assertThat(ring.has(new Settlement(2, 2, 3, Verdict.ACK, -1, null))).isFalse();
    }
}
