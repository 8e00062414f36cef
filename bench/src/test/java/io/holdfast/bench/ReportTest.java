package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;

/** Combines the results of several clusters, and formats them as a report. */
class ReportTest {

    static final MachineDescription MACHINE = new MachineDescription(2, "Linux", "a VM", "ext4", 0.25);

    private final ReportCommand command = (ReportCommand) BenchTest.parse("report");
    private final Results results = command.results;

    static Run run(String system, int round, int threads, long perSecond, double background) {
        var latencies = new Latencies(2, 2, 3, 4, 5);
        var cpu = new CpuClock.Reading(3, 1, 4 + background * CpuClock.CORES);
        return Run.of(system, round, threads, new Measurement(perSecond, 1, latencies, latencies, cpu));
    }

    /** Adds a cluster with one round. */
    private void add(String name, int threads, long holdfastRate, String peer, long peerRate) {
        add(name, run("holdfast", 1, threads, holdfastRate, 0.04), run(peer, 1, threads, peerRate, 0.04));
    }

    private void add(String name, Run holdfast, Run peer) {
        assertThat(command.plan()).extracting(Comparison::name).contains(name);
        results.add(name, List.of(holdfast, peer));
    }

    private String report() {
        return command.report(MACHINE).markdown();
    }

    @Test
    void everydayLoadIsReportedByCostAndLatencyInsteadOfItsRate() {
        add("20 lock cycles a second", 1, 20, "zookeeper", 20);

        assertThat(report())
                .contains("| Holdfast | 150.0 (150.0–150.0) | 2.0 (2.0–2.0) |")
                .doesNotContain("a second, ZooKeeper");
    }

    @Test
    void ratiosOfSeveralClustersAreCombinedWithoutMixingTheirRuns() {
        add("lock cycles", 64, 3_000, "zookeeper", 1_000);
        add("lock cycles", 64, 6_000, "zookeeper", 3_000);

        assertThat(new Ratios(results.of("lock cycles")).holdfastTo("zookeeper", 64, Ratios.Figure.RATE))
                .contains(new Ratios.Ratio(2.5, 2, 3, 2));
    }

    @Test
    void reportNamesTheThreadsOfEachRowAndKeepsWorseRatios() {
        add("lock cycles", 1, 300, "zookeeper", 600);
        add("cache with 10 % writes", 64, 8_000, "zookeeper", 4_000);
        add("cache with 10 % writes, 16 instances", 64, 3_000, "zookeeper", 5_000);

        assertThat(report().lines())
                .contains(
                        "| lock cycles, ZooKeeper | 1 | 300 | 0.50 (0.50–0.50) | 1.00 |  |  |  |",
                        "| cache with 10 % writes, ZooKeeper | 64 | 8,000 | 2.00 (2.00–2.00) | 1.00 | 3,000 "
                                + "| 0.60 (0.60–0.60) | 1.00 |",
                        "| Holdfast | 10.0 ms |",
                        "| Locks, one thread | ZooKeeper | 0.5 |  |",
                        "| Cache with 10 % writes, 64 threads | ZooKeeper | 2.0 | 0.6 |");
    }

    @Test
    void backgroundLoadDoesNotCountAgainstThePeer() {
        add("lock cycles", run("holdfast", 1, 64, 1_000, 0), run("zookeeper", 1, 64, 800, 0.2));

        assertThat(report().lines())
                .contains(
                        "| lock cycles, ZooKeeper | 64 | 1,000 | 1.00 (1.00–1.00) | 1.00 |  |  |  |",
                        "| Locks, 64 threads | ZooKeeper | 1.0 |  |");
    }

    @Test
    void reportHasTheDeliveriesAndTheWorkers() {
        add("single messages with prefetch, 16 instances", 16, 2_000, "rabbitmq", 1_000);
        add("TypeScript; amqplib; prefetch 0", 16, 3_000, "rabbitmq", 4_000);
        add("TypeScript; amqplib; prefetch 200", 16, 9_000, "rabbitmq", 9_000);

        assertThat(report().lines())
                .contains(
                        "| single messages with prefetch | 16 | 16 | 2, 4 ms | 2, 4 ms |",
                        "| TypeScript; amqplib | 16 | 3,000 | 0.75 (0.75–0.75) | 9,000 | 1.00 (1.00–1.00) |",
                        "| RabbitMQ | 4 (4–4) |");
    }

    @Test
    void reportCombinesIdleCostsAndOutagesOfAllClusters() {
        results.idleCosts.addAll(List.of(new IdleCost("etcd", 20, 0.01), new IdleCost("etcd", 30, 0.02)));
        List.of(300L, 200L, 1_100L).forEach(it -> results.outages.add(new Failover.Outage("killed", 16, it)));

        assertThat(report().lines())
                .contains("| etcd | 25 (20–30) | 1.5 (1.0–2.0) |", "| killed | 16 | 300 (200–1,100) |");
    }

    @Test
    void reportStatesItsMethodAndStartsWithItsWarnings() {
        results.discardedRounds = 3;
        assertThat(report())
                .startsWith("# Benchmark results")
                .contains("./holdfast bench report\n", "5 rounds of 5 s on each of 2 fresh clusters", "5 %", "3 in all")
                .doesNotContain("## Failover");

        results.warnings.add("The run is incomplete.");
        assertThat(report()).startsWith("# Resolve before publishing\n\n* The run is incomplete.\n");
    }

    @Test
    void chartIsWellFormedAndScalesItsBars() throws Exception {
        add("lock cycles", 64, 7_000, "zookeeper", 1_000);
        add("lock cycles, 16 instances", 64, 1_000, "zookeeper", 1_000);

        var svg = new RatioChart(results, List.of(1, 16)).svg();

        DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new ByteArrayInputStream(svg.getBytes(StandardCharsets.UTF_8)));
        assertThat(svg).contains("Locks, 64 threads (ZooKeeper)", "width=\"490\"", "width=\"70\"", ">7.00<");
    }

    @Test
    void residentMemoryIsReadFromTheStatusOfALiveProcess() throws IOException {
        assertThat(IdleCost.residentMebibytes("VmHWM:\t  999999 kB\nVmRSS:\t  409600 kB\nRssAnon:\t 1 kB\n"))
                .isEqualTo(400);
        assertThatIOException().isThrownBy(() -> IdleCost.residentMebibytes("State:\tZ (zombie)\n"));
    }
}
