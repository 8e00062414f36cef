package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import io.holdfast.linearizability.Verdict;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a {@link CopyHistory} and a {@link MixedLanguageLoad} on three nodes. */
@Tag(Lane.CONFORMANCE)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MixedLanguageIT {

    @AutoClose
    private static ConformanceCluster cluster;

    private static List<Adapter> adapters;

    @BeforeAll
    static void start(@TempDir Path directory) {
        adapters = Adapter.selected();
        assumeTrue(Scenario.selects("copies") || (Scenario.selects("mixed") && adapters.size() > 1));
        cluster = new ConformanceCluster(directory);
        cluster.start();
    }

    @Test
    @Order(1)
    void readsFromCopiesAreLinearizableWhileNodesAndClientsAreKilledAndPaused() throws Exception {
        assumeTrue(Scenario.selects("copies"));
        assertThat(CopyHistory.check(cluster, adapters, 1)).isInstanceOf(Verdict.Linearizable.class);
    }

    /** Runs last, because it does not restart a node that it has killed. */
    @Test
    @Order(2)
    void clientsShareALockAndAQueueUnderLeaderKillsAndPauses() throws Exception {
        assumeTrue(Scenario.selects("mixed") && adapters.size() > 1);
        new MixedLanguageLoad(cluster).run(adapters);
    }
}
