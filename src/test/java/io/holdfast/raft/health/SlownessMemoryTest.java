package io.holdfast.raft.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cluster.Symptom.Cause;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlownessMemoryTest {

    private static final Impairment SLOW = new Impairment(Cause.SLOW_DISK, "slow", false);
    private static final Impairment UNREACHABLE = new Impairment(Cause.HTTP_ERROR, "unreachable", false);

    private final SlownessMemory memory = new SlownessMemory();

    @Test
    void timeoutsOutlastThePauseOfAnObserver() {
        var found = Map.of("n1", new Impairment(Cause.HTTP_TIMEOUT, "", false));
        memory.extend(found, 3, 0);

        assertThat(memory.extend(Map.of(), 3, 9_000)).isEqualTo(found);
    }

    @Test
    void slownessLastsTenSecondsBesideAnotherVerdict() {
        memory.extend(Map.of("n1", SLOW, "n5", UNREACHABLE), 5, 0);

        assertThat(memory.extend(Map.of("n5", UNREACHABLE), 5, 9_999)).containsOnlyKeys("n1", "n5");
        assertThat(memory.extend(Map.of("n5", UNREACHABLE), 5, 10_000)).containsOnlyKeys("n5");
    }

    @Test
    void failureEndsWithItsMeasurement() {
        memory.extend(Map.of("n1", SLOW), 3, 0);
        memory.extend(Map.of("n1", UNREACHABLE), 3, 250);

        assertThat(memory.extend(Map.of(), 3, 500)).isEmpty();
    }

    @Test
    void earlierSlownessNeverImpairsAMajority() {
        memory.extend(Map.of("n1", SLOW), 3, 0);

        assertThat(memory.extend(Map.of("n2", SLOW), 3, 250)).containsOnlyKeys("n2");
        assertThat(memory.extend(Map.of(), 3, 500)).containsOnlyKeys("n2");
    }
}
