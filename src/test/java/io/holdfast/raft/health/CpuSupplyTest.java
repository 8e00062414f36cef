package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.raft.peer.ServiceReport.Cpu;
import io.holdfast.raft.peer.ServiceReport.Load;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Randomized
class CpuSupplyTest {

    private static final List<Cpu> UNLIMITED = others(100, 100);

    private int benchmarks;
    private final CpuSupply supply = new CpuSupply(() -> ++benchmarks);

    @ParameterizedTest
    @CsvSource({
        "12, 100, 100, STARVED",
        "28, 100, 100, STARVED",
        "12, 100, 12, CONSTRAINED",
        "12, -1, -1, CONSTRAINED",
        "4, 20, 20, CONSTRAINED",
        "40, 200, 200, CONSTRAINED",
        "60, 200, 200, SATURATED"
    })
    void saturatedNodeIsStarvedOnlyIfMostOthersGetMuchMore(int own, int second, int third, Load expected) {
        run(8, 250, own, true);

        assertThat(supply.compare(others(second, third))).isEqualTo(new Cpu(expected, own));
    }

    @Test
    void noLoadStarvesANodeWithTheQuotaOfTheOthers() {
        Seeds.count(500).forEach(seed -> {
            var random = new SplittableRandom(seed);
            int quota = random.nextInt(3, 400);
            run(32, 250, 1, false);
            for (int phase = 0; phase < 20; phase++) {
                boolean isLoaded = random.nextBoolean();
                run(random.nextInt(20), isLoaded ? random.nextInt(150, 2_000) : 250, isLoaded ? quota : 1, isLoaded);

                var measured = others(random.nextInt(quota, 2 * quota), random.nextInt(quota, 2 * quota));
                assertThat(supply.compare(measured).load()).isNotEqualTo(Load.STARVED);
            }
        });
    }

    @Test
    void pausesAreComparedBeforeTheyCountAndRegardlessOfEarlierLoad() {
        run(32, 250, 200, true);
        run(32, 250, 5, false);

        run(3, 400, 10, false);
        assertThat(supply.compare(others(-1, -1)).load()).isEqualTo(Load.CONSTRAINED);
        assertThat(supply.isPaused()).isFalse();

        run(3, 400, 10, false);
        assertThat(supply.isPaused()).isTrue();
    }

    @Test
    void twoLateChecksOfAStarvedProcessArePauses() {
        run(8, 250, 10, true);
        run(1, 400, 10, true);
        assertThat(supply.compare(UNLIMITED).load()).isEqualTo(Load.STARVED);
        assertThat(supply.isPaused()).isFalse();

        run(1, 400, 10, true);
        assertThat(supply.isPaused()).isTrue();

        supply.compare(others(10, 10));
        assertThat(supply.isPaused()).isFalse();
    }

    @Test
    void singlePauseIsNormal() {
        run(1, 30_000, 0, true);

        assertThat(supply.compare(UNLIMITED)).isEqualTo(Cpu.UNKNOWN);
    }

    @Test
    void benchmarkRunsOnlyWhileAnotherNodeMayBeStarved() {
        supply.compare(List.of(Cpu.UNKNOWN, new Cpu(Load.NORMAL, 10), new Cpu(Load.SATURATED, 90)));
        assertThat(benchmarks).isZero();

        supply.compare(List.of(new Cpu(Load.CONSTRAINED, 10)));
        assertThat(benchmarks).isOne();
    }

    private void run(int checks, long stepMillis, int percent, boolean hasBacklog) {
        for (int check = 0; check < checks; check++) {
            supply.record(new CpuSupply.Step(stepMillis, stepMillis * percent / 100, hasBacklog));
        }
    }

    private static List<Cpu> others(int second, int third) {
        return List.of(new Cpu(Load.NORMAL, second), new Cpu(Load.NORMAL, third));
    }
}
