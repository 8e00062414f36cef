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
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.util.FileSystemUtils;

/** Runs a copy of {@code .ci/run} whose stages only write reports. */
@EnabledOnOs(OS.LINUX)
class CiScriptTest {

    private static final List<String> STAGES =
            List.of("static", "unit", "clients", "conformance", "system", "recovery", "delivery", "kubernetes");

    @TempDir
    private Path home;

    private Launcher launcher;

    @BeforeEach
    void copy() throws IOException {
        launcher = new Launcher(home);
        FileSystemUtils.copyRecursively(Path.of(".ci"), home.resolve(".ci"));
        for (var stage : STAGES) {
            define(stage, report(stage, 0));
        }
    }

    @Test
    void withoutArgumentsEveryStageRunsInOrder() {
        var run = run(".ci/run");

        assertThat(Path.of(".ci/stages").toFile().list()).containsExactlyInAnyOrderElementsOf(STAGES);
        assertThat(run.output())
                .containsSubsequence(STAGES.stream().map(stage -> "] " + stage).toList())
                .endsWith("\n16 passed, 0 failed, 8 skipped\n");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    void namedStageRunsAloneAndDoesNotCountEarlierReports() {
        run(".ci/run unit");

        assertThat(run(".ci/run system").output()).doesNotContain("unit").endsWith("\n2 passed, 0 failed, 1 skipped\n");
    }

    @Test
    void failedTestEndsTheRunAndPrintsHowToRepeatIt() throws IOException {
        define("unit", report("LockTest", 1) + "start tests false; await_steps");

        var run = run(".ci/run");

        assertThat(run.output())
                .doesNotContain("] clients")
                .contains("./mvnw test -Pfull -Dtest=LockTest", ".ci/run unit")
                .endsWith("\n3 passed, 1 failed, 2 skipped\n");
        assertThat(run.exitCode()).isOne();
    }

    @Test
    void failureOfOneConcurrentStepFailsTheStage() throws IOException {
        define("unit", "start first sh -c 'echo cause; exit 3'; start second sleep 0.3; await_steps");

        var run = run(".ci/run");

        assertThat(run.output())
                .contains("cause", "first: FAILED with exit code 3", "second: passed")
                .endsWith("\n2 passed, 1 failed, 1 skipped\n");
        assertThat(run.exitCode()).isOne();
    }

    @Test
    void unknownStageIsRefusedBeforeAnyStageRuns() {
        var run = run(".ci/run static units");

        assertThat(run.output()).contains("unknown stage 'units'", String.join(" ", STAGES));
        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(home.resolve("target")).doesNotExist();
    }

    @Test
    void terminatingTheRunTerminatesItsSteps() throws IOException {
        define("unit", "start long sh -c 'echo $$ >pid; exec sleep 300'; await_steps");

        run(".ci/run unit & until [ -s pid ]; do sleep 0.1; done; kill $!");

        long pid = Long.parseLong(Files.readString(home.resolve("pid")).strip());
        Eventually.until(() -> ProcessHandle.of(pid).isEmpty(), "the step is still running");
    }

    @Test
    void everyLaneRunsInExactlyOneStage() throws IOException, IllegalAccessException {
        var scripts = new StringBuilder();
        for (var stage : STAGES) {
            scripts.append(Files.readString(Path.of(".ci/stages", stage)));
        }
        for (var field : Lane.class.getFields()) {
            assertThat(scripts.toString()).containsOnlyOnce("start_lane " + field.get(null));
            assertThat(Path.of(".ci/steps.sh")).content().containsPattern("tags='!.*\\b" + field.get(null) + "\\b");
        }
    }

    @ParameterizedTest
    @CsvSource({"up, 0, SKIPPED Kubernetes", "load, 1, FAILED with exit code"})
    void kubernetesIsStoppedWhenItsSetupFails(String failing, int exitCode, String message) throws IOException {
        var stage = Path.of(".ci/stages/kubernetes");
        Files.writeString(home.resolve(stage), Files.readString(stage));
        define("unit", report("unit", 0) + "require containers; require upgrade");
        install(".ci/provide", "true");
        install("prove/build-release-image", "true");
        install("cluster", "echo $1 >>calls; [ $1 != " + failing + " ]");

        var run = run("CI_KUBERNETES=./cluster .ci/run unit kubernetes");

        assertThat(run.output()).contains(message);
        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(home.resolve("calls")).content().endsWith(failing + "\ndown\n");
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

    private void define(String stage, String commands) throws IOException {
        Files.writeString(
                home.resolve(".ci/stages").resolve(stage),
                "#!/usr/bin/env bash\nset -euo pipefail\nsource .ci/steps.sh\n" + commands);
    }

    private static String report(String name, int failures) {
        return """
                mkdir -p target/surefire-reports
                echo '<testsuite name="io.%s" time="1.5" tests="3" errors="0" skipped="1" failures="%d">' \\
                  >target/surefire-reports/TEST-io.%s.xml
                """.formatted(name, failures, name);
    }
}
