package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class ResultTest {

    private static final List<Run> TWO_ROUNDS = List.of(
            run("holdfast", 1, 16, 3_000, 0),
            run("etcd", 1, 16, 2_000, 0),
            run("etcd", 2, 16, 1_000, 0),
            run("holdfast", 2, 16, 2_000, 0));

    @Test
    void runIsInvalidAboveOneErrorPerThousand() {
        assertThat(run("holdfast", 1, 16, 9_990, 10).isValid()).isTrue();
        assertThat(run("holdfast", 1, 16, 9_980, 20).isValid()).isFalse();
        assertThat(run("holdfast", 1, 16, 0, 0).isValid()).isFalse();
        assertThat(Run.failed("etcd", 1, 16, "did not start").isValid()).isFalse();
    }

    @Test
    void ratiosCompareRunsOfTheSameRound() {
        var ratio = new Ratios(TWO_ROUNDS).holdfastTo("etcd", 16, Ratios.Figure.CYCLES);

        assertThat(ratio).hasValueSatisfying(it -> {
            assertThat(it.rounds()).isEqualTo(2);
            assertThat(it.lowest()).isEqualTo(1.5, within(1e-9));
            assertThat(it.highest()).isEqualTo(2.0, within(1e-9));
            assertThat(it.median()).isEqualTo(1.75, within(1e-9));
        });
    }

    @Test
    void eachPeerIsComparedWithTheSameKindOfClient() {
        var runs = List.of(
                run("holdfast", 1, 16, 3_000, 0),
                run("etcd", 1, 16, 1_000, 0),
                run("holdfast-java", 1, 16, 2_000, 0),
                run("zookeeper", 1, 16, 1_000, 0));

        assertThat(ResultTable.peers(runs)).containsExactly("etcd", "zookeeper");
        assertThat(rateRatio(runs, "etcd")).contains(3.0);
        assertThat(rateRatio(runs, "zookeeper")).contains(2.0);
        // the workload "client" has only one row for Holdfast
        assertThat(rateRatio(List.of(runs.getFirst(), runs.getLast()), "zookeeper"))
                .contains(3.0);
    }

    @Test
    void rawRunDoesNotReplaceAFailedRunOfTheJavaClient() {
        var runs = List.of(
                run("holdfast", 1, 16, 3_000, 0),
                Run.failed("holdfast-java", 1, 16, "timed out"),
                run("rabbitmq", 1, 16, 1_000, 0));

        assertThat(rateRatio(runs, "rabbitmq")).isEmpty();
    }

    @Test
    void invalidRunIsExcludedFromRatios() {
        var runs = List.of(run("holdfast", 1, 16, 3_000, 300), run("etcd", 1, 16, 2_000, 0));

        assertThat(new Ratios(runs).holdfastTo("etcd", 16, Ratios.Figure.CYCLES))
                .isEmpty();
        assertThat(new Ratios(runs).typical("holdfast", 16)).isEmpty();
        assertThat(ResultTable.row(runs.getFirst())).contains("INVALID: 300 errors, the first: not granted");
    }

    @Test
    void aRowShowsWhatWasMeasured() {
        assertThat(ResultTable.row(run("etcd", 1, 16, 2_000, 0)).split("\\s+"))
                .containsExactly("etcd", "16", "200", "2.00", "3.00", "4.00", "5.0", "3.000", "1.000", "0", "25%");
    }

    @Test
    void unknownCpuTimeIsShownAsADash() {
        var run = new Run(
                "holdfast",
                1,
                4,
                10,
                50,
                latencies(),
                Run.Latencies.UNKNOWN,
                noErrors(),
                Double.NaN,
                Double.NaN,
                Double.NaN,
                "");

        assertThat(ResultTable.row(run).split("\\s+")).contains("-", "-");
    }

    @Test
    void theSummaryHasARowPerSystemAndNumberOfClientsWithItsRange() {
        String summary = ResultTable.summary("cycles", TWO_ROUNDS);

        assertThat(summary.lines()).hasSize(3);
        assertThat(summary).contains("2 rounds: 200-300").contains("2 rounds: 100-200");
    }

    @Test
    void theRatiosAreShownWhenThereIsSomethingToCompare() {
        assertThat(ResultTable.ratios(TWO_ROUNDS)).contains("1.75 (1.50-2.00)");
        assertThat(ResultTable.ratios(List.of(run("etcd", 1, 16, 2_000, 0)))).isEmpty();
        assertThat(ResultTable.ratios(List.of(run("holdfast", 1, 16, 2_000, 0))))
                .isEmpty();
    }

    @Test
    void overviewDistinguishesUnmeasuredFromInvalid() {
        var comparisons = Comparison.of(BenchOptions.parse("--workload", "all"));
        var results = new LinkedHashMap<Comparison, List<Run>>();
        results.put(comparisons.getFirst(), TWO_ROUNDS);
        results.put(
                comparisons.getLast(),
                List.of(
                        run("holdfast", 1, 1, 100, 0),
                        run("nats", 1, 1, 400, 0),
                        run("holdfast", 1, 16, 100, 0),
                        Run.failed("nats", 1, 16, "timed out")));

        assertThat(ResultTable.overview(results)).isEqualTo("""
                | Holdfast / peer | 1 client | 16 clients |
                |---|---|---|
                | locks, cycles/s, against etcd |  | 1.75 (1.50-2.00) |
                | its p99 |  | 1.00 (1.00-1.00) |
                | messages by 100, messages/s, against nats | 0.25 | - |
                | its p99 | 1.00 | - |
                """);
    }

    @Test
    void theFileHoldsEveryRunAndTheRatios(@TempDir Path directory) throws Exception {
        var options = BenchOptions.parse("--no-holdfast", "--dir", directory.toString());
        var machineDescription = new MachineDescription(2, "Linux", "a VM", "ext4", 0.25);
        var file = new ResultFile(Instant.EPOCH, options, machineDescription, Map.of("redis", "not there"));

        Path written = file.write(
                Map.of(Comparison.of(options).getFirst(), TWO_ROUNDS),
                Map.of("etcd", "3.4"),
                Optional.empty(),
                List.of());

        JsonNode json = JsonMapper.shared().readTree(Files.readString(written));
        assertThat(written.getParent()).isEqualTo(directory);
        assertThat(json.at("/runs").size()).isEqualTo(4);
        assertThat(json.at("/runs/0/cyclesPerSecond").asDouble()).isEqualTo(300);
        assertThat(json.at("/systems/0/version").asString()).isEqualTo("3.4");
        assertThat(json.at("/skipped/redis").asString()).isEqualTo("not there");
        assertThat(json.at("/ratios/0/holdfastToPeer").asDouble()).isEqualTo(1.75);
    }

    @Test
    void theFirstMinuteIsComparedWithWarmRunsOfTheSameClientCount() {
        assertThat(ColdStart.of(ColdStart.Cause.START, run("holdfast", 0, 16, 500, 0), TWO_ROUNDS)
                        .text())
                .contains("at 25% of the warm rate");
        assertThat(ColdStart.of(ColdStart.Cause.START, run("holdfast", 0, 64, 500, 0), TWO_ROUNDS)
                        .share())
                .isNaN();
        assertThat(ColdStart.of(ColdStart.Cause.START, run("holdfast", 0, 16, 500, 9), TWO_ROUNDS)
                        .share())
                .isNaN();
    }

    @Test
    void textsAreEscapedAndUnknownNumbersAreNull() {
        String json = JsonText.of(Map.of("a \"b\"\\\n\u0001", List.of(Double.NaN, 0.12345, 7, true)));

        JsonNode read = JsonMapper.shared().readTree(json);
        JsonNode list = read.get("a \"b\"\\\n\u0001");
        assertThat(list.get(0).isNull()).isTrue();
        assertThat(list.get(1).asDouble()).isEqualTo(0.1235);
        assertThat(list.get(2).asInt()).isEqualTo(7);
        assertThat(list.get(3).asBoolean()).isTrue();
    }

    private static Optional<Double> rateRatio(List<Run> runs, String peer) {
        return new Ratios(runs).holdfastTo(peer, 16, Ratios.Figure.CYCLES).map(Ratios.Ratio::median);
    }

    private static Run run(String contender, int round, int clients, long cycles, long errors) {
        var trouble = new Run.Errors(errors, 0, errors == 0 ? "" : "not granted", 0, clients);
        return new Run(
                contender, round, clients, 10, cycles, latencies(), Run.Latencies.UNKNOWN, trouble, 6, 2, 0.25, "");
    }

    private static Run.Latencies latencies() {
        return new Run.Latencies(2.1, 2, 3, 4, 5);
    }

    private static Run.Errors noErrors() {
        return new Run.Errors(0, 0, "", 0, 4);
    }
}
