package io.holdfast.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.holdfast.testing.Randomized;
import io.holdfast.testing.Seeds;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/** Runs the real planner, executor and node registry against a model of the Raft groups. */
@Randomized
class MembershipSimulationTest {

    private static final Seeds SEEDS = Seeds.count(1_000).thorough(10_000).soak(200_000);

    /** The included seeds need a substitute for a failed node, in rare circumstances. */
    private static final Seeds LIVENESS_SEEDS =
            Seeds.count(200).including(589, 5025, 14189).thorough(5_000).soak(200_000);

    private static final int LINK_COUNT = 150;
    private static final Seeds LINK_SEEDS =
            Seeds.count(LINK_COUNT).thorough(500).including(983, 1177, 1404, 1691, 2537, 3149, 3248, 3427, 3456);
    private static final Logger EXECUTOR_LOG = (Logger) LoggerFactory.getLogger(MembershipExecutor.class);

    @BeforeAll
    static void silenceSimulatedFailures() {
        EXECUTOR_LOG.setLevel(Level.ERROR);
    }

    @AfterAll
    static void restoreLogging() {
        EXECUTOR_LOG.setLevel(null);
    }

    @Test
    void actionsAreSafeAndTheClusterConvergesOnceFaultsEnd() {
        SEEDS.forEach(seed -> MembershipHistory.run(seed, PlantedMistake.NONE));
    }

    @Test
    void removalsFinishAndDeadNodesAreReplacedIfFaultsOutsideAMajorityArePermanent() {
        LIVENESS_SEEDS.forEach(seed -> MembershipHistory.runWithPermanentFaults(seed, false));
    }

    /** The seeds are fixed, because a few others reach the limits that membership.md lists. */
    @Test
    void leadersSettleAndMembershipChangesFinishIfLinksOutsideAMajorityStayBlocked() {
        LINK_SEEDS
                .arguments()
                .limit(LINK_SEEDS.inEveryTier().count() - LINK_COUNT + LINK_SEEDS.draws())
                .forEach(seed -> assertThatCode(() -> MembershipHistory.runWithPermanentFaults(seed.getPayload(), true))
                        .as(seed.getName())
                        .doesNotThrowAnyException());
    }

    @Test
    void seedDeterminesTheHistory() {
        Seeds.count(20)
                .forEach(seed -> assertThat(MembershipHistory.run(seed, PlantedMistake.NONE))
                        .hasToString(
                                MembershipHistory.run(seed, PlantedMistake.NONE).toString()));
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void plantedMistakeIsDetected(PlantedMistake mistake) {
        SEEDS.assertDetects(mistake.name(), 20_000, seed -> {
            try {
                MembershipHistory.run(seed, mistake);
                return false;
            } catch (AssertionError e) {
                return e.getMessage().startsWith(mistake.violation);
            }
        });
    }
}
