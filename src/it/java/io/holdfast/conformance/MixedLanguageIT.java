package io.holdfast.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.Lane;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a {@link MixedLanguageLoad} on three nodes. */
@Tag(Lane.CONFORMANCE)
@EnabledOnOs(OS.LINUX)
class MixedLanguageIT {

    @Test
    void clientsShareALockAndAQueueUnderLeaderKillsAndPauses(@TempDir Path directory) throws Exception {
        var adapters = Adapter.selected();
        assumeTrue(Scenario.selects("mixed") && adapters.size() > 1);
        try (var cluster = new ConformanceCluster(directory)) {
            cluster.start();
            new MixedLanguageLoad(cluster).run(adapters);
        }
    }
}
