package io.holdfast.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.fixture.ConcurrentChecks;
import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Tool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the conformance suite; see {@code clients/conformance/README.md}. */
@Tag(Lane.CONFORMANCE)
@EnabledOnOs(OS.LINUX)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConformanceIT {

    private static final Map<String, ?> BODIES = Map.of(
            "json",
            Map.of("to", "Müller 😀", "items", List.of(1, true, 2.5)),
            "text",
            "Grüße\n😀",
            "base64",
            "AP/+gA0K");

    @AutoClose
    private static ConformanceCluster cluster;

    private static List<Adapter> adapters;

    @BeforeAll
    static void start(@TempDir Path directory) {
        adapters = Adapter.selected();
        assumeFalse(System.getProperty("holdfast.scenarios", "").matches("histories|mixed|copies|job-results"));
        // The proxies cause the faults, so one node suffices, at a fraction of the processor time.
        cluster = new ConformanceCluster(directory, "conformance", 1, Scenario.isThorough() ? 3 : 1);
        cluster.start();
    }

    /** Runs first, which also warms the nodes up. */
    @Test
    @Order(1)
    void clientsReadEachOthersBodies() throws Exception {
        var clients = new ArrayList<AdapterProcess>();
        try {
            for (var adapter : adapters) {
                clients.add(new AdapterProcess(adapter, cluster.environment(), JsonPatterns.object(Map.of())));
            }
            for (var reader : clients) {
                var name = "bodies" + clients.indexOf(reader);
                cluster.require("PUT", "queues/" + name, Map.of());
                cluster.require("PUT", "caches/" + name, Map.of());
                reader.call("consume", name, Map.of());
                reader.call("lock", name, Map.of());
                for (var writer : clients) {
                    exchangeBodies(writer, reader, name);
                }
            }
        } finally {
            clients.forEach(AdapterProcess::close);
        }
    }

    private static void exchangeBodies(AdapterProcess writer, AdapterProcess reader, String name) throws Exception {
        for (var kind : BODIES.keySet()) {
            var body = JsonPatterns.object(BODIES).get(kind);
            writer.call("send", name, Map.of(kind, body));
            writer.call("set", name, Map.of("key", "k", kind, body));
            var message = reader.take(JsonPatterns.object(Map.of("event", "message")));
            reader.call("finish", name, Map.of("task", message.get("task")));
            assertThat(List.of(message, reader.call("get", name, Map.of("key", "k"))))
                    .extracting(it -> it.get(kind.equals("base64") ? kind : "value"))
                    .containsOnly(body);
        }
    }

    @TestFactory
    @Order(2)
    List<DynamicTest> clientsFollowTheRules() throws IOException {
        assumeFalse(LoadTable.NAME.equals(System.getProperty("holdfast.scenarios")));
        var checks = new ConcurrentChecks();
        if (Scenario.selects("examples") && adapters.equals(Adapter.all())) {
            var url = "HOLDFAST_URL=" + cluster.environment().get("HOLDFAST_URL");
            var key = "HOLDFAST_KEY=" + cluster.key("admin");
            for (var source : Scenario.isThorough() ? List.of("wheel", "git", "npm") : List.of("wheel", "npm")) {
                checks.add(
                        "examples from " + source,
                        () -> new Tool("env").run(url, key, "clients/conformance/check-package", source));
            }
        }
        var scenarios = Scenario.all().stream()
                .filter(it -> it.isSelected() && !it.isHeavy())
                .collect(Collectors.partitioningBy(Scenario::isTimed));
        add(checks, scenarios.get(false));
        add(checks, scenarios.get(true));
        checks.awaitAll();
        add(
                checks,
                Scenario.all().stream()
                        .filter(it -> it.isSelected() && it.isHeavy())
                        .toList());
        return checks.tests();
    }

    private static void add(ConcurrentChecks checks, List<Scenario> scenarios) {
        for (var adapter : adapters) {
            for (var scenario : scenarios) {
                if (adapter.runs(scenario)) {
                    checks.add(adapter.name() + " " + scenario.name(), () -> {
                        scenario.balancer().map(Tool::new).ifPresent(Tool::isNeeded);
                        ScenarioRun.run(cluster, adapter, scenario);
                    });
                }
            }
        }
    }

    @TestFactory
    @Order(3)
    List<DynamicTest> programsOfTheGuidesPrintWhatThePagesShow() throws IOException {
        assumeTrue(Scenario.selects("examples") && adapters.equals(Adapter.all()));
        return new GuidePrograms(cluster).run();
    }

    @TestFactory
    @Order(4)
    List<DynamicTest> loadsEndWithoutLongWaitsStampedesOrReplacedValues() throws Exception {
        assumeTrue(Scenario.selects(LoadTable.NAME));
        try (var table = new LoadTable(cluster)) {
            return table.run(Adapter.andSpring(adapters));
        }
    }
}
