package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.fixture.ConcurrentChecks;
import io.holdfast.linearizability.Verdict;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The checks of the conformance suite that take too long for CI. */
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConformanceTrial {

    private static final int ROUND = 20_000;
    private static final int MESSAGES = 100_000;
    private static final int COPY_ROUNDS = 6;

    /** Less than retaining the receipt of each message would take. */
    private static final long GROWTH_BYTES_MAX = 32L * MESSAGES;

    @AutoClose
    private static ConformanceCluster cluster;

    private static List<Adapter> adapters;

    @BeforeAll
    static void start(@TempDir Path directory) {
        adapters = Adapter.selected();
        cluster = new ConformanceCluster(directory);
        cluster.start();
    }

    @TestFactory
    @Order(1)
    Stream<DynamicTest> memoryOfAWorkerStaysFlat() {
        var needsWorker = Scenario.named("13-sigterm");
        return DynamicTest.stream(
                adapters.stream().filter(it -> it.runs(needsWorker)), Adapter::name, ConformanceTrial::drain);
    }

    /** The first round warms up. */
    private static void drain(Adapter adapter) throws Exception {
        var name = adapter.name();
        cluster.require("PUT", "queues/" + name, Map.of());
        var bytes = new ArrayList<Long>();
        try (var client = new AdapterProcess(adapter, cluster.environment(), JsonPatterns.object(Map.of()))) {
            client.call("drain", name, Map.of());
            for (int total = ROUND; total <= ROUND + MESSAGES; total += ROUND) {
                sendRound("queues/" + name, total);
                bytes.add(client.call("memory", name, Map.of()).get("bytes").asLong());
            }
        }
        System.out.printf("%s: bytes after every %d messages: %s%n", name, ROUND, bytes);
        assertThat(bytes.getLast() - bytes.getFirst()).as("growth of %s", bytes).isLessThan(GROWTH_BYTES_MAX);
    }

    private static void sendRound(String queue, int total) {
        var batch = Collections.nCopies(100, Map.of("text", "x".repeat(100)));
        for (int sent = 0; sent < ROUND; sent += batch.size()) {
            cluster.require("POST", queue + "/messages/batch", Map.of("messages", batch));
        }
        Eventually.until(
                Duration.ofMinutes(5),
                total + " acknowledgements",
                () -> cluster.require("GET", queue + "/stats", Map.of())
                                .at("/counts/acked")
                                .asInt()
                        == total,
                Boolean::booleanValue);
    }

    @TestFactory
    @Order(2)
    Stream<DynamicTest> nodesStoreEveryMessageOfABurst() {
        var scenario = Scenario.named("20-burst");
        return DynamicTest.stream(
                adapters.stream().filter(it -> it.runs(scenario)), Adapter::name, ConformanceTrial::burst);
    }

    /** Unlike in the scenario, no proxy replays responses, and the session has its default TTL. */
    private static void burst(Adapter adapter) throws Exception {
        var name = "burst-" + adapter.name();
        cluster.require("PUT", "queues/" + name, Map.of());
        var options = JsonPatterns.object(Map.of("sessionTtl", 15));
        try (var client = new AdapterProcess(adapter, cluster.environment(), options)) {
            var hold = client.call("lock", name, Map.of());
            var call = Map.of("call", "burst", "name", name, "each", "send", "count", ROUND, "text", "x");
            var result = client.take(client.start(JsonPatterns.object(call)), Duration.ofMinutes(5));
            assertThat(result.has("error")).as("%s", result).isFalse();
            client.call("release", name, Map.of("of", hold.get("id")));
        }
        var stats = cluster.require("GET", "queues/" + name + "/stats", Map.of());
        assertThat(stats.get("ready").asInt()).isEqualTo(ROUND);
    }

    @TestFactory
    @Order(3)
    List<DynamicTest> scenarioFailsIfItsRuleIsBroken() {
        var checks = new ConcurrentChecks();
        for (var rule : BrokenRule.all()) {
            var scenario = Scenario.named(rule.scenario());
            if (scenario.isSelected()) {
                checks.add(rule.scenario(), () -> {
                    var broken = pythonWith(rule);
                    assertThatThrownBy(() -> ScenarioRun.run(cluster, broken, scenario))
                            .hasMessageStartingWith("step " + rule.step() + " ");
                });
            }
        }
        return checks.tests();
    }

    private static Adapter pythonWith(BrokenRule rule) throws IOException {
        var python = Adapter.all().stream()
                .filter(it -> it.name().equals("python-asyncio"))
                .findFirst()
                .orElseThrow();
        return python.with("PYTHONPATH", rule.applyBelow(cluster.directory()).toString());
    }

    @Test
    @Order(4)
    void longHistoryWithCopiesIsLinearizable() throws Exception {
        assertThat(CopyHistory.check(cluster, adapters, COPY_ROUNDS)).isInstanceOf(Verdict.Linearizable.class);
    }

    @Test
    @Order(5)
    void historyIsNotLinearizableIfAClientIgnoresInvalidations() throws Exception {
        var rule = BrokenRule.all().stream()
                .filter(it -> it.scenario().equals("39-invalidations"))
                .findFirst()
                .orElseThrow();
        assertThat(CopyHistory.check(cluster, List.of(pythonWith(rule)), 1)).isInstanceOf(Verdict.Violation.class);
    }
}
