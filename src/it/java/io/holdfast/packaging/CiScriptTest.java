package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.fixture.Lane;
import io.holdfast.fixture.Launcher;
import io.holdfast.fixture.Launcher.Outcome;
import io.holdfast.testing.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.util.FileSystemUtils;

/** Runs a copy of {@code .ci/run} whose jobs only write reports. */
@EnabledOnOs(OS.LINUX)
class CiScriptTest {

    private static final List<String> STAGES =
            List.of("static", "unit", "clients", "conformance", "system", "recovery", "delivery", "kubernetes");

    private static final int STARTS_MAX = 200;

    @TempDir
    private Path home;

    private Launcher launcher;

    /** The rows of the job table, by job. */
    private final Map<String, String> table = new LinkedHashMap<>();

    @BeforeEach
    void copy() throws IOException {
        launcher = new Launcher(home);
        FileSystemUtils.copyRecursively(Path.of(".ci"), home.resolve(".ci"));
        install(".ci/job", "exec commands/$1 $2");
        for (var stage : STAGES) {
            define(stage, stage + " 1 -", report(stage, 0));
        }
    }

    @Test
    void withoutArgumentsEveryStageRuns() {
        var run = run(".ci/run");

        assertThat(run.output())
                .contains(STAGES.stream().map(stage -> "= " + stage).toList())
                .endsWith("\n16 passed, 0 failed, 8 skipped\n");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void namedStageRunsAfterWhatItNeedsAndDoesNotCountEarlierReports() throws IOException {
        define("input", "setup 1 -", "sleep 0.5; touch input");
        define("system", "system 1 - input", report("system", 0) + "test -e input");
        run(".ci/run unit");

        assertThat(run(".ci/run system").output()).doesNotContain("unit").endsWith("\n2 passed, 0 failed, 1 skipped\n");
    }

    @Test
    void failedTestBlocksOnlyTheDependentJobsAndPrintsHowToRepeatIt() throws IOException {
        define("unit", "unit 1 -", report("LockTest", 1) + "false");
        define("clients", "clients 1 - unit", report("clients", 0));

        var run = run(".ci/run");

        assertThat(run.output())
                .contains("clients: NOT RUN", "./mvnw test -Pfull -Dtest=LockTest", ".ci/run unit")
                .endsWith("\n13 passed, 1 failed, 7 skipped\n");
        assertThat(run.exitCode()).isOne();
    }

    @Test
    void failureOutsideTheTestsFailsTheRun() throws IOException {
        define("first", "unit 1 -", "echo cause; exit 3");

        var run = run(".ci/run unit");

        assertThat(run.output())
                .contains("cause", "first: FAILED with exit code 3", "unit: passed")
                .endsWith("\n2 passed, 1 failed, 1 skipped\n");
        assertThat(run.exitCode()).isOne();
    }

    @Test
    void narrowJobsOverlapOnSeparatePortsAndWideJobsDoNot() throws IOException {
        var awaitOtherPorts = "touch port-$1; until [ $(ls port-* | wc -l) -ge 4 ]; do sleep 0.1; done";
        for (var job : List.of("a", "b", "c")) {
            define(job, "unit 2 -", awaitOtherPorts);
        }
        define("waiting", "unit 1 -", awaitOtherPorts);
        for (var job : List.of("d", "e")) {
            define(job, "unit 4 -", "mkdir busy && sleep 0.5 && rmdir busy");
        }

        assertThat(run(".ci/run unit").output()).contains("e: passed").endsWith("\n2 passed, 0 failed, 1 skipped\n");
    }

    @Test
    void backgroundJobTakesNoSlotAndHasALowerPriority() throws IOException {
        var awaitAll = "; until [ $(ls niceness-* | wc -l) = 4 ]; do sleep 0.1; done";
        for (var job : List.of("a", "b", "c")) {
            define(job, job.equals("c") ? "unit 3 -" : "unit 2 -", "nice >niceness-" + job + awaitAll);
        }
        define("d", "unit 0 -", "nice >niceness-d" + awaitAll);

        assertThat(run(".ci/run unit").exitCode()).isZero();
        assertThat(nicenessOf("d")).isGreaterThan(nicenessOf("a"));
    }

    private int nicenessOf(String job) throws IOException {
        var text = Files.readString(home.resolve("niceness-" + job));
        return Integer.parseInt(text.strip());
    }

    @Test
    void jobsWithTheSameLockDoNotOverlap() throws IOException {
        for (var job : List.of("a", "b")) {
            define(job, "unit 1 network", "mkdir busy && sleep 0.5 && rmdir busy");
        }

        assertThat(run(".ci/run unit").output()).contains("a: passed", "b: passed");
    }

    @Test
    void tooManyNodeProcessesFailTheRun() throws IOException {
        define("wasteful", "system 1 -", """
                mkdir bin; cp /bin/sh bin/java
                for i in $(seq 100); do
                  "$PWD/bin/java" -c 'until [ -e done ]; do sleep 1; done' -jar holdfast.jar --server.port=0 &
                done
                until [ $(ls target/ci/wasteful.nodes | wc -l) -ge 100 ]; do sleep 0.2; done
                touch done; wait
                """);

        var run = run(".ci/run system");

        assertThat(run.output()).contains("wasteful: passed", "FAILED: the limit is");
        assertThat(run.exitCode()).isOne();
    }

    @Test
    void embeddedNodesCountOnlyTowardsTheBudgetOfTheirJob() throws IOException {
        var start = "cd target/ci/%s.nodes && touch $(seq -f embedded-%%g %d)";
        define("within", "system 1 -", start.formatted("within", STARTS_MAX));
        define("beyond", "system 1 -", start.formatted("beyond", STARTS_MAX + 1));

        var run = run(".ci/run system");

        assertThat(run.output())
                .contains("within: passed", "beyond: FAILED", "201 nodes have started", "0 node processes");
        assertThat(run.exitCode()).isOne();
    }

    @Test
    void unknownStageIsRefusedBeforeAnyStageRuns() {
        var run = run(".ci/run static units");

        assertThat(run.output()).contains("unknown stage or job 'units'", String.join(" ", STAGES));
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(home.resolve("target")).doesNotExist();
    }

    @Test
    void terminatingTheRunTerminatesItsJobs() throws IOException {
        define("unit", "unit 1 -", "echo $$ >pid; exec sleep 300");

        run(".ci/run unit & until [ -s pid ]; do sleep 0.1; done; kill $!");

        long pid = Long.parseLong(Files.readString(home.resolve("pid")).strip());
        Eventually.until(() -> ProcessHandle.of(pid).isEmpty(), "the job is still running");
    }

    @Test
    void everyLaneHasAJobAndEveryJobFollowsItsNeeds() throws IOException, IllegalAccessException {
        var stages = new LinkedHashMap<String, String>();
        for (var line : Files.readAllLines(Path.of(".ci/jobs"))) {
            if (!line.startsWith("#")) {
                var row = List.of(line.split(" +"));
                assertThat(row.subList(5, row.size())).allMatch(stages::containsKey);
                assertThat(stages.put(row.get(0), row.get(2))).isNull();
            }
        }

        assertThat(stages.values()).allMatch(stage -> STAGES.contains(stage) || stage.equals("setup"));
        assertThat(stages.get("untagged")).isIn(STAGES);
        for (var lane : Lane.class.getFields()) {
            assertThat(stages.get((String) lane.get(null))).as(lane.getName()).isIn(STAGES);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', up, 0, SKIPPED Kubernetes",
        "kubernetes, up, 1, UNAVAILABLE Kubernetes",
        "'', load, 1, FAILED with exit code"
    })
    void kubernetesIsStoppedWhenItsSetupFails(String stages, String failing, int exitCode, String message)
            throws IOException {
        Files.copy(Path.of(".ci/job"), home.resolve("real-job"));
        define("kubernetes", "kubernetes 1 -", """
                printf -- '-Dholdfast.%s=required\\n' containers upgrade >>target/ci/required
                exec bash real-job kubernetes $1
                """);
        install("cluster", "echo $1 >>calls; [ $1 != " + failing + " ]");

        var run = run("CI_KUBERNETES=./cluster .ci/run " + stages);

        assertThat(run.output()).contains(message);
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(home.resolve("calls")).content().endsWith(failing + "\ndown\n");
    }

    @ParameterizedTest
    @CsvSource({"'', 0, SKIPPED chart: no helm", "unit, 1, UNAVAILABLE chart: no helm"})
    void missingProgramIsRequiredOnlyByANamedStage(String stages, int exitCode, String message) throws IOException {
        define("chart", "unit 1 -", "bash -c '. .ci/environment.sh; skip helm chart \"no helm\"; ! is_required helm'");

        var run = run(".ci/run " + stages);

        assertThat(run.output()).contains(message);
        assertThat(run.exitCode()).isEqualTo(exitCode);
    }

    private void install(String program, String commands) throws IOException {
        var file = home.resolve(program);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, "#!/bin/sh\n" + commands).toFile().setExecutable(true))
                .isTrue();
    }

    private Outcome run(String command) {
        return launcher.shell(Duration.ofMinutes(1), command);
    }

    /** @param row the stage, the slots, the lock and the needs */
    private void define(String job, String row, String commands) throws IOException {
        table.put(job, job + " " + STARTS_MAX + " " + row);
        Files.write(home.resolve(".ci/jobs"), table.values());
        install("commands/" + job, commands);
    }

    private static String report(String name, int failures) {
        return """
                mkdir -p target/surefire-reports
                echo '<testsuite name="io.%s" time="1.5" tests="3" errors="0" skipped="1" failures="%d">' \\
                  >target/surefire-reports/TEST-io.%s.xml
                """.formatted(name, failures, name);
    }
}
