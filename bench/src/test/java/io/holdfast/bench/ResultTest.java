package io.holdfast.bench;

import static io.holdfast.bench.ReportTest.run;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class ResultTest {

    private static final List<Run> TWO_ROUNDS = List.of(
            run("holdfast", 1, 16, 3_000, 0),
            run("redis", 1, 16, 2_000, 0),
            run("redis", 2, 16, 1_000, 0),
            run("holdfast", 2, 16, 2_000, 0));

    @Test
    void ratiosCompareRunsOfTheSameRound() {
        assertThat(new Ratios(TWO_ROUNDS).holdfastTo("redis", 16, Ratios.Figure.RATE))
                .contains(new Ratios.Ratio(1.75, 1.5, 2, 2));
    }

    @Test
    void runWithoutOperationsIsInvalidAndHasNoRatio() {
        var runs = List.of(run("holdfast", 1, 16, 0, 0), run("redis", 1, 16, 2_000, 0));

        assertThat(new Ratios(runs).typical("holdfast", 16)).isEmpty();
        assertThat(ResultTable.row(runs.getFirst())).endsWith("INVALID: no operation completed");
        assertThat(ResultTable.ratios(Map.of("cache", runs)))
                .endsWith("| cache, redis | 16 | - | - | - | - | - | - |\n");
    }

    @Test
    void rowShowsWhatWasMeasuredAndADashForWhatIsUnknown() {
        assertThat(ResultTable.row(run("redis", 1, 16, 2_000, 0.25)).split("\\s+"))
                .startsWith("redis", "16", "2000", "2.00", "3.00", "4.00", "5.0", "1.500", "0.500", "25%");
        assertThat(ResultTable.row(run("redis", 1, 16, 2_000, Double.NaN)).split("\\s+"))
                .contains("-");
    }

    @Test
    void summaryHasARowPerSystemAndNumberOfClientsWithItsRange() {
        assertThat(ResultTable.summary("calls", TWO_ROUNDS))
                .hasLineCount(3)
                .contains("2 rounds: 2000-3000", "2 rounds: 1000-2000");
    }

    @Test
    void ratiosAreShownOnlyWithAPeer() {
        assertThat(ResultTable.ratios(Map.of("cache", TWO_ROUNDS)))
                .contains("| cache, redis | 16 | 1.75 (1.50–2.00) |");
        assertThat(ResultTable.ratios(Map.of("cache", TWO_ROUNDS.subList(0, 1))))
                .isEmpty();
    }

    @Test
    void fileHoldsTheSettingsEveryRunAndTheRatios(@TempDir Path directory) throws IOException {
        var results = new Results();
        results.add("cache", TWO_ROUNDS);
        results.add("cache", List.of(Run.failed("redis", 1, 16, "timed out")));
        results.versions.put("redis", "8");
        var file = new ResultFile(
                Instant.EPOCH, new RoundOptions(), new NodeOptions(), ReportTest.MACHINE, Map.of("etcd", "not there"));

        var json = JsonMapper.shared().readTree(file.write(results, directory.resolve("new/result.json")));

        assertThat(json.at("/settings/measure").asString()).isEqualTo("PT4S");
        assertThat(json.at("/skipped/etcd").asString()).isEqualTo("not there");
        assertThat(json.at("/results/versions/redis").asString()).isEqualTo("8");
        assertThat(json.at("/results/runs/cache/0/measured/operations").asLong())
                .isEqualTo(3_000);
        assertThat(json.at("/results/runs/cache/4/measured/latencies/p99").isNull())
                .isTrue();
        assertThat(json.at("/ratios/0/ratios/RATE/median").asDouble()).isEqualTo(1.75);
    }

    @Test
    void firstMinuteIsComparedWithWarmRunsOfTheSameClientCount() {
        assertThat(firstMinute(run("holdfast", 0, 16, 500, 0)).text()).contains("at 25% of the warm rate");
        assertThat(firstMinute(run("holdfast", 0, 64, 500, 0)).share()).isNaN();
        assertThat(firstMinute(Run.failed("holdfast", 0, 16, "timed out")).share())
                .isNaN();
    }

    private static ColdStart firstMinute(Run run) {
        return ColdStart.of(ColdStart.Cause.START, run, TWO_ROUNDS);
    }
}
