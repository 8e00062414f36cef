package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of {@code tools/prove/run} without a container engine, and with a Maven that only writes a report. */
@EnabledOnOs(OS.LINUX)
class ProveScriptTest {

    private static final String PASSED = """
            <testcase name="holds" classname="io.holdfast.process.PauseIT" time="1"/>
            """;
    private static final String SKIPPED = """
            <testcase name="waits" classname="io.holdfast.process.PauseIT" time="0">
              <skipped message="System property [holdfast.soak] does not exist"/>
            </testcase>
            """;

    @TempDir
    private Path home;

    private ScratchRepository repository;

    @BeforeEach
    void copy() throws Exception {
        repository = new ScratchRepository(home, "tools/prove/run tools/prove/*.sh");
        repository.output("""
                stub() { printf '#!/bin/sh\\n%s\\n' "$2" >"$1"; chmod +x "$1"; }
                mkdir -p ~/bin .ci tools/packages
                stub ~/bin/docker 'exit 1'
                stub tools/prove/build-release true
                stub tools/prove/find-bugs true
                stub tools/packages/build-image true
                stub .ci/check-image true
                stub tools/prove/kubernetes 'echo "$*" >>~/calls'
                stub mvnw 'case "$*" in *package*) exit ;; esac
                  echo "$*" >>~/maven-calls
                  [ ! -f ~/hook ] || . ~/hook
                  echo "[INFO] Running io.holdfast.process.PauseIT"
                  echo "an expected stack trace" >&2
                  mkdir -p target/failsafe-reports
                  sleep 0.05
                  cp ~/report target/failsafe-reports/TEST-PauseIT.xml
                  ! grep -q "<failure" ~/report'
                """);
    }

    @Test
    void progressGoesToTheTerminalAndOtherOutputToTheLog() throws Exception {
        var run = prove("faults", PASSED);

        assertThat(run.output())
                .containsSubsequence("[1/1] faults", "PauseIT", "passed  faults")
                .doesNotContain("stack trace");
        assertThat(run.exitCode()).isZero();
        assertThat(repository.output("cat target/prove.log")).contains("stack trace");
    }

    @Test
    void missingPrerequisiteIsReportedBeforeTheBuildAndInTheSummary() throws Exception {
        assertThat(prove("faults containers", PASSED).output())
                .containsSubsequence(
                        "will skip containers: start a",
                        "building",
                        "processors",
                        "SKIPPED containers: start a",
                        "1 passed, 0 failed, 1 skipped");
    }

    @Test
    void missingPrerequisiteFailsIfCheckedOrRequired() throws Exception {
        for (var option : List.of("--check", "-Dholdfast.containers=required")) {
            var run = prove("faults containers " + option, PASSED);

            assertThat(run.output()).contains("start a container engine").doesNotContain("building");
            assertThat(run.exitCode()).isOne();
        }
    }

    @Test
    void stepWithASkippedTestHasNotPassed() throws Exception {
        assertThat(prove("faults", PASSED + SKIPPED).output())
                .contains("PARTIAL faults", "skipped PauseIT#waits", "run the night tier", "0 passed");
        assertThat(prove("faults", SKIPPED).output()).contains("SKIPPED faults", "0 passed");
    }

    @Test
    void failureIsNamedAndLaterStepsStillRun() throws Exception {
        var run = prove("faults kubernetes -Dholdfast.kubeconfig=/kind", SKIPPED.replace("<skipped", "<failure"));

        assertThat(run.output()).contains("FAILED  faults", "failed PauseIT#waits", "passed  Kubernetes");
        assertThat(run.exitCode()).isOne();
        assertThat(home.resolve("calls"))
                .hasContent("--check -Dholdfast.kubeconfig=/kind\n-Dholdfast.kubeconfig=/kind");
    }

    @Test
    void oneCauseOfManyFailuresDoesNotFloodTheTerminal() throws Exception {
        var failure = SKIPPED.replace("<skipped", "<error").replace("System property", "x".repeat(2_000));
        var report = IntStream.range(0, 50)
                .mapToObj(number -> failure.replace("waits", "waits" + number))
                .collect(Collectors.joining());

        assertThat(prove("faults", report + failure.replace("PauseIT", "StaleReadIT"))
                        .output())
                .contains("failed PauseIT#waits0", "47 more in PauseIT", "failed StaleReadIT#waits")
                .hasSizeLessThan(5_000);
    }

    @Test
    void messagesAreShownWithoutXmlEscapes() throws Exception {
        var report = SKIPPED.replace("System property", "Can&apos;t read &quot;&lt;a&amp;lt;&gt;&quot;");

        assertThat(prove("faults", report).output()).contains("Can't read \"<a&lt;>\"");
    }

    @Test
    void everyTierHasADeadlineIncludesLifeAndUsesProcesses() throws Exception {
        meetAllPrerequisites();
        for (var tier : Map.of("minutes", 900, "hour", 3_600, "night", 28_800).entrySet()) {
            assertThat(prove(tier.getKey() + " -Dseed=1", PASSED).output())
                    .contains("deadline: " + tier.getValue() + " s", "passed  operator actions", " 0 failed");
        }
        assertThat(Files.readAllLines(home.resolve("maven-calls")))
                .allMatch(call -> call.contains("-Dtest.nodes=processes"));
    }

    @Test
    void overrunIsStoppedWithItsProcessesAndMountsAndLaterStepsStillRun() throws Exception {
        repository.output("""
                printf '#!/bin/sh\\ncat ~/mounts\\n' >~/bin/findmnt
                printf '#!/bin/sh\\necho "$*" >>~/cleanup\\n' | tee ~/bin/umount >~/bin/fsfreeze
                chmod +x ~/bin/*
                echo "$(pwd -P)/target/older" >~/mounts
                """);
        Files.writeString(home.resolve("hook"), """
                printf '%s\\n' "$(pwd -P)/target/disk" "$HOME/other" >>~/mounts
                trap '' TERM
                sleep 100 &
                echo $! >~/child
                wait
                """);

        var run = prove("faults kubernetes --deadline=80", PASSED);

        assertThat(run.output()).contains("TIMEOUT faults", "passed  Kubernetes", "1 passed, 1 failed");
        assertThat(run.exitCode()).isOne();
        assertThat(repository.output("child=$(cat ~/child); cat /proc/$child/cmdline 2>/dev/null || true"))
                .isEmpty();
        var disk = home.toRealPath().resolve("repository/target/disk");
        assertThat(home.resolve("cleanup")).hasContent("--unfreeze " + disk + "\n--lazy " + disk);
    }

    @Test
    void roundsUseNewSeedsUntilOneFails() throws Exception {
        meetAllPrerequisites();
        Files.writeString(home.resolve("hook"), "case $* in *first-seed=3*) exit 1 ;; esac\n");

        assertThat(prove("life", PASSED).output()).containsPattern("FAILED  operator actions, \\d+ s, 3 rounds");
    }

    /** Each round advances the script's clock by 100 s. By its weight alone, the step would get less than 300 s. */
    @Test
    void roundsFillTheTimeThatEarlierStepsLeaveAndEndBeforeTheDeadline() throws Exception {
        meetAllPrerequisites();
        repository.output("""
                echo 'run_until() { "${@:2}"; [ "$3" != life_seed ] || SECONDS=$((SECONDS + 100)); }' >>tools/prove/deadline.sh
                """);

        assertThat(prove("bugs life --deadline=720", PASSED).output())
                .containsPattern("passed  operator actions, \\d+ s, 5 rounds");
    }

    @Test
    void deadlineIncludesTheBuild() throws Exception {
        repository.output("printf '#!/bin/sh\\nsleep 100\\n' >mvnw");

        var run = prove("faults --deadline=3", PASSED);

        assertThat(run.output()).contains("the build was stopped").doesNotContain("passed");
        assertThat(run.exitCode()).isOne();
    }

    @Test
    void malformedDeadlineIsRejected() throws Exception {
        assertThat(prove("--deadline=1h", PASSED).exitCode()).isEqualTo(2);
    }

    private void meetAllPrerequisites() throws Exception {
        repository.output("echo 'remedy_if_missing() { :; }' >>tools/prove/prerequisites.sh");
    }

    private ScratchRepository.Outcome prove(String arguments, String report) throws Exception {
        Files.writeString(home.resolve("report"), report);
        return repository.run("tools/prove/run " + arguments);
    }
}
