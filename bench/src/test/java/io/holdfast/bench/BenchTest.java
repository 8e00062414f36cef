package io.holdfast.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Turns command lines into comparisons, without measuring them. */
class BenchTest {

    private static final Path ROOT = Path.of("..");

    private static String[] arguments(String line) {
        return Bench.withCommand(line.isBlank() ? new String[0] : line.strip().split(" +"));
    }

    static Object parse(String line) {
        return Bench.commandLine()
                .parseArgs(arguments(line))
                .subcommand()
                .commandSpec()
                .userObject();
    }

    private static List<Comparison> plan(String line) {
        return ((ComparisonCommand) parse(line)).plan();
    }

    @ParameterizedTest
    @CsvSource({
        "'', holdfast zookeeper",
        "--peers none, holdfast",
        "--parts read-mostly, holdfast zookeeper redis",
        "client --parts read-mostly --peers redis, holdfast redis",
        "--url http://127.0.0.1:8081, holdfast",
        "--url http://127.0.0.1:8081 --peers all, holdfast zookeeper",
        "client --parts delivery, rabbitmq holdfast",
        "regression --baseline old.jar --parts batches, holdfast baseline"
    })
    void optionsSelectTheSystemsAndTheirOrder(String line, String systems) {
        assertThat(plan(line))
                .singleElement()
                .satisfies(it ->
                        assertThat(it.sides()).extracting(Comparison.Side::name).containsExactly(systems.split(" ")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    features | holdfast redis rabbitmq
                    features --peers rabbitmq | holdfast rabbitmq
                    features --rows copied-hit,members --interfaces keyv | holdfast redis
                    """)
    void featuresStartOnlyThePeersOfTheirRows(String line, String systems) {
        assertThat(((FeaturesCommand) parse(line)).systems())
                .extracting(Contender::name)
                .containsExactly(systems.split(" "));
    }

    @Test
    void partsRunInTheirOwnOrderAndOnlyTheFirstLocksMeasureTheColdStart() {
        assertThat(plan("client --parts batches,everyday,locks --instances 16,1"))
                .extracting(Comparison::name, Comparison::clients, Comparison::coldStart)
                .containsExactly(
                        tuple("lock cycles, 16 instances", List.of(16, 64, 256), true),
                        tuple("lock cycles", List.of(1, 16, 64, 256), false),
                        tuple("20 lock cycles a second", List.of(1), false),
                        tuple("messages by 100, 16 instances", List.of(16), false),
                        tuple("messages by 100", List.of(16), false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--url http://127.0.0.1:8081", "--burn-in 0s", "regression --baseline old.jar"})
    void leaderIsNotPausedWithoutAWarmRateOfAFreshCluster(String line) {
        assertThat(plan(line)).isNotEmpty().noneMatch(Comparison::coldStart);
    }

    @Test
    void optionsOverrideTheDefaultsOfTheCommand() {
        var rounds = ((ComparisonCommand) parse("report --warmup=500ms --rounds 2")).rounds;

        assertThat(List.of(rounds.rounds, rounds.clusters, rounds.backgroundMaxPercent))
                .containsExactly(2, 2, 5);
        assertThat(List.of(rounds.warmup, rounds.measure, rounds.burnIn))
                .containsExactly(Duration.ofMillis(500), Duration.ofSeconds(5), Duration.ofMinutes(10));
    }

    @Test
    void reportMeasuresEveryHeadlineUnderAUniqueName() {
        var comparisons = plan("report");

        assertThat(comparisons).extracting(Comparison::name).doesNotHaveDuplicates();
        assertThat(Headline.ALL)
                .allSatisfy(headline -> assertThat(comparisons)
                        .filteredOn(it -> it.name().equals(headline.part().comparisonName(1)))
                        .singleElement()
                        .matches(it -> it.clients().contains(headline.threads()))
                        .matches(it ->
                                it.sides().stream().anyMatch(side -> side.name().equals(headline.peer()))));
    }

    @Test
    void reportIsLimitedToItsPartsAndPeers() {
        var report = (ReportCommand) parse("report --parts idle,contended --peers etcd --instances 1");

        assertThat(report.plan()).extracting(Comparison::name).containsExactly("one contended lock");
        assertThat(report.idleSystems()).extracting(Contender::name).containsExactly("holdfast", "etcd");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    semaphores | Unmatched argument
                    --speed=7 | Unknown option
                    --clients=0 | --clients must be from 1
                    --rounds=0 | --rounds must be from 1
                    --measure=10ms | at least 1s
                    --warmup=-1s | not a duration
                    --peers=etcd | only zookeeper, redis, rabbitmq
                    --url=https://n1 | not a plain HTTP address
                    --pids=1 | requires --url
                    --first-port=80 | --first-port must be from 1024
                    --jar=pom.xml --url=http://127.0.0.1:8081 | omit --url
                    --jar=none.jar | there is no none.jar
                    client --parts=idle | there is no part idle
                    client --instances=257 | --instances must be from 1 to 256
                    client --parts=everyday --instances=16 | nothing to measure
                    client --clusters=2 --url=http://127.0.0.1:8081 | omit --url
                    workers --warmup=1s | omit --warmup
                    workers --messages=1 | --messages must be from 1000
                    features --rows=sleep | Invalid value for option '--rows'
                    features --interfaces=go | Invalid value for option '--interfaces'
                    features --rounds=0 | --rounds must be from 1
                    features --peers=etcd | only redis, rabbitmq
                    failover --url=http://127.0.0.1:8081 | Unknown option
                    failover --rounds=0 | --rounds must be from 1
                    regression | --baseline
                    regression --baseline=none.jar | there is no none.jar
                    report --parts=sleep | workers, failover, idle
                    report --background-max=0 | --background-max must be from 1
                    """)
    void invalidArgumentsAreRefusedWithTheirCause(String line, String cause) {
        var errors = new StringWriter();

        int status = Bench.commandLine().setErr(new PrintWriter(errors)).execute(arguments(line));

        assertThat(errors.toString().lines().findFirst()).get().asString().contains(cause);
        assertThat(status).isEqualTo(2);
    }

    /** The documented commands take minutes, so they are only checked. */
    @Test
    void documentedCommandsAreValid() throws IOException {
        var pages = new StringBuilder();
        for (var page : List.of("benchmark.md", "measurements.md")) {
            pages.append(Files.readString(ROOT.resolve("docs/internals").resolve(page)));
        }
        var lines = Pattern.compile("\\./holdfast bench([^#`\\n]*)")
                .matcher(pages.toString().replace("\\\n", ""))
                .results()
                .map(found -> found.group(1))
                .filter(line -> !line.contains("--help"));

        assertThat(lines).hasSizeGreaterThan(8).allSatisfy(line -> {
            if (parse(line) instanceof ComparisonCommand command) {
                command.plan();
            }
        });
    }

    @Test
    void nodesHaveTheTuningOfTheImage() throws IOException {
        var tuning = Pattern.compile("-XX:\\w+=\\w+");
        var image = tuning.matcher(Files.readString(ROOT.resolve("docker/start")))
                .results()
                .map(MatchResult::group);

        assertThat(Stream.of(new NodeOptions().javaOptions.split(" ")).filter(tuning.asMatchPredicate()))
                .containsExactlyInAnyOrderElementsOf(image.toList());
    }

    @Test
    void instancesTakeTheNodesInTurnStartingWithAFollower() {
        var nodes = List.of(Endpoint.loopback(1), Endpoint.loopback(2), Endpoint.loopback(3));

        assertThat(IntStream.range(0, 6)
                        .map(instance -> new Driver.Settings(nodes, instance)
                                .node(nodes.getFirst())
                                .port()))
                .containsExactly(2, 3, 1, 2, 3, 1);
    }
}
