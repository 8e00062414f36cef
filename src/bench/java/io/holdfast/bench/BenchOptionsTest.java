package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BenchOptionsTest {

    @Test
    void withoutOptionsEverythingIsMeasured() {
        var options = BenchOptions.parse();

        assertThat(options.clients()).containsExactly(1, 16, 64, 256);
        assertThat(options.warmup()).isEqualTo(Duration.ofSeconds(8));
        assertThat(options.measure()).isEqualTo(Duration.ofSeconds(10));
        assertThat(options.peers()).containsExactly("etcd", "zookeeper", "redis");
        assertThat(options.measuresHoldfast()).isTrue();
        assertThat(options.implicit()).isFalse();
    }

    @Test
    void eachWorkloadHasItsOwnPeersAndDefaults() {
        var all = BenchOptions.parse("--workload", "all", "--rounds", "5");

        assertThat(BenchOptions.parse("--workload", "queue").peers()).containsExactly("rabbitmq", "nats");
        assertThat(all.measure()).isEqualTo(Duration.ofSeconds(4));
        assertThat(all.rounds()).isEqualTo(5);
        assertThat(Comparison.of(all).stream().map(Comparison::clients).toList())
                .isEqualTo(List.of(List.of(1, 16, 64, 256), List.of(64), List.of(1, 16, 64), List.of(16)));
    }

    @Test
    void partsOfTheClientWorkloadRunInTheirOwnOrder() {
        var options = BenchOptions.parse("--workload", "client", "--parts", "batches,mix-copies,locks");

        assertThat(Comparison.of(options))
                .extracting(Comparison::clients, Comparison::coldStart)
                .containsExactly(
                        tuple(List.of(1, 16, 64, 256), true), tuple(List.of(64), false), tuple(List.of(16), false));
        assertThat(options.holdfast().options().defaultGroups()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--parts=semaphores",
                "--parts=",
                "--peers=etcd",
                "--batch=10",
                "--implicit",
                "--instances=0",
                "--instances=",
                "--instances=257"
            })
    void theClientWorkloadRefusesOptionsThatItCannotObey(String argument) {
        assertThatIllegalArgumentException().isThrownBy(() -> BenchOptions.parse("--workload=client", argument));
    }

    @Test
    void optionValueFollowsASpaceOrAnEqualsSign() {
        var options = BenchOptions.parse(
                "--clients=4,8", "--warmup", "500ms", "--floor", "--secured", "--java-options=-Xmx1g -Da=b");

        assertThat(options.clients()).containsExactly(4, 8);
        assertThat(options.warmup()).isEqualTo(Duration.ofMillis(500));
        assertThat(options.measuresFloor()).isTrue();
        assertThat(options.measuresSecured()).isTrue();
        assertThat(options.javaOptions()).containsExactly("-Xmx1g", "-Da=b");
    }

    @Test
    void aRunningClusterIsMeasuredWithoutPeersUnlessTheyAreNamed() {
        assertThat(BenchOptions.parse("--url", "http://127.0.0.1:8081").peers()).isEmpty();
        assertThat(BenchOptions.parse("--url", "http://127.0.0.1:8081", "--peers", "etcd")
                        .peers())
                .containsExactly("etcd");
        assertThat(BenchOptions.parse("--peers", "none").peers()).isEmpty();
    }

    /**
     * The documented commands take minutes, so the build does not run them, but only checks that their options are
     * valid.
     */
    @Test
    void theDocumentedOptionsAreValid() throws IOException {
        var shown = Pattern.compile("(?m)^ +\\./holdfast bench((?: [^#\\n]*)?)")
                .matcher(Files.readString(Path.of("docs", "internals", "benchmark-method.md")))
                .results()
                .map(line -> Pattern.compile("\"([^\"]*)\"|[^\" ]+")
                        .matcher(line.group(1))
                        .results()
                        .map(word -> word.group(1) == null ? word.group() : word.group(1))
                        .toArray(String[]::new))
                .filter(arguments -> !List.of(arguments).contains("--help"))
                .toList();

        assertThat(shown).hasSizeGreaterThan(8).allSatisfy(BenchOptions::parse);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--speed=7",
                "--clients=0",
                "--clients=x",
                "--rounds=0",
                "--measure=10ms",
                "--peers=consul",
                "--peers=nats",
                "--url=https://n1",
                "--pids=x",
                "--parts=locks",
                "--instances=4",
                "semaphores",
                "--warmup"
            })
    void invalidOptionsAreRefused(String argument) {
        assertThatIllegalArgumentException().isThrownBy(() -> BenchOptions.parse(argument));
    }

    @Test
    void eachNumberOfInstancesIsComparedWithEnoughThreads() {
        var options = BenchOptions.parse("client", "--parts", "locks,reads", "--instances", "16,1");

        assertThat(Comparison.of(options))
                .extracting(Comparison::clients, Comparison::coldStart)
                .containsExactly(
                        tuple(List.of(16, 64, 256), true),
                        tuple(List.of(1, 16, 64, 256), false),
                        tuple(List.of(2), false));
    }

    @Test
    void reportMeasuresEverythingInRepeatedQuietRounds() {
        var options = BenchOptions.parse("report");

        assertThat(List.of(options.rounds(), options.clusters(), options.backgroundMaxPercent()))
                .containsExactly(5, 2, 5);
        assertThat(options.measure()).isEqualTo(Duration.ofSeconds(5));
        assertThat(ReportPart.values()).allMatch(options::includes);
        assertThat(IdleCost.systems(options))
                .extracting(Contender::name)
                .containsExactly("holdfast", "zookeeper", "etcd");
        assertThat(options.forFailover().clients()).containsExactly(16);
        assertThat(Headline.ALL)
                .allSatisfy(headline -> assertThat(Comparison.of(options))
                        .filteredOn(it -> it.name().equals(headline.part().comparisonName(1)))
                        .singleElement()
                        .matches(it -> it.clients().contains(headline.threads()))
                        .matches(it ->
                                it.sides().stream().anyMatch(side -> side.name().equals(headline.peer()))));
    }

    @Test
    void reportIsLimitedToItsParts() {
        var options = BenchOptions.parse("report", "--parts", "idle,contended");

        assertThat(options.parts()).containsExactly(ClientPart.CONTENDED);
        assertThat(ReportPart.values()).filteredOn(options::includes).containsExactly(ReportPart.IDLE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "report --no-holdfast",
                "report --parts=",
                "report --parts=sleep",
                "report --clusters=0",
                "report --background-max=0",
                "client --parts=idle",
                "client --clusters=2 --url=http://127.0.0.1:8081",
                "cache --clusters=2",
                "locks --background-max=5"
            })
    void repetitionsThatCannotBeObeyedAreRefused(String arguments) {
        assertThatIllegalArgumentException().isThrownBy(() -> BenchOptions.parse(arguments.split(" ")));
    }

    @Test
    void thePeerSetsTheRateOfPacedMessages() {
        var delivery =
                Comparison.of(BenchOptions.parse("client", "--parts=delivery")).getFirst();

        assertThat(delivery.sides()).extracting(Comparison.Side::name).containsExactly("rabbitmq", "holdfast");
    }
}
