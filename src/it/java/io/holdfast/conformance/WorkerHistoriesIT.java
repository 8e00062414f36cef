package io.holdfast.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.ConcurrentChecks;
import io.holdfast.fixture.Lane;
import io.holdfast.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs seeded histories on the workers of all clients; see {@code clients/conformance/README.md}. */
@Tag(Lane.CONFORMANCE)
@EnabledOnOs(OS.LINUX)
class WorkerHistoriesIT {

    /**
     * Seed 4 has unanswered extensions and a lowered limit, 54 overlapping retries on two shards, 39 uncertain receives,
     * and 85 many slow extensions.
     */
    private static final Seeds HISTORIES =
            Seeds.count(1).from(4).including(39, 85, 4, 54).thorough(20).soak(200);

    @TestFactory
    List<DynamicTest> messagesFailOnlyIfTheirHandlersDo(@TempDir Path directory) throws Exception {
        var adapters = Adapter.selected();
        assumeTrue(Scenario.selects("histories"));
        var workers = Adapter.andSpring(adapters);
        var processes = new LinkedHashMap<String, AdapterProcess>();
        var checks = new ConcurrentChecks();
        // Otherwise the seeds are dealt out, so that each seed and each worker runs at least once.
        boolean isExhaustive = Scenario.isThorough() || Boolean.getBoolean("holdfast.soak");
        // The proxies cause all faults, so one node suffices, at a fraction of the processor time.
        try (var cluster = new ConformanceCluster(directory, "histories", 1, 1)) {
            cluster.start();
            for (var adapter : workers) {
                processes.put(
                        adapter.name(),
                        new AdapterProcess(adapter, cluster.environment(), JsonPatterns.object(Map.of())));
            }
            var seeds = HISTORIES.arguments().toList();
            for (int round = 0; round < seeds.size(); round++) {
                var seed = seeds.get(round);
                var history = WorkerHistory.of(seed.getPayload());
                for (int i = 0; i < workers.size(); i++) {
                    var name = workers.get(i).name();
                    if (isExhaustive || i % seeds.size() == round || i == round % workers.size()) {
                        checks.add(
                                name + " history " + seed.getName(),
                                () -> HistoryRun.run(cluster, processes.get(name), history));
                    }
                }
                Thread.sleep(Duration.ofSeconds(2)); // starting costs most of a history's processor time
            }
            checks.awaitAll();
        } finally {
            processes.values().forEach(AdapterProcess::close);
        }
        return checks.tests();
    }
}
