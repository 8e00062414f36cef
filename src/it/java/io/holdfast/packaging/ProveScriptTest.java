package io.holdfast.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a copy of {@code prove/run} without a container engine, and with a Maven that only writes a report. */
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
        repository = new ScratchRepository(home, "prove/run prove/*.sh");
        repository.output("""
                stub() { printf '#!/bin/sh\\n%s\\n' "$2" >"$1"; chmod +x "$1"; }
                mkdir ~/bin
                stub ~/bin/javac 'echo javac 25'
                stub ~/bin/docker 'exit 1'
                stub prove/kubernetes 'echo "$*" >>~/calls'
                stub mvnw 'case "$*" in *package*) exit ;; esac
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
    void messagesAreShownWithoutXmlEscapes() throws Exception {
        var report = SKIPPED.replace("System property", "Can&apos;t read &quot;&lt;a&amp;lt;&gt;&quot;");

        assertThat(prove("faults", report).output()).contains("Can't read \"<a&lt;>\"");
    }

    private ScratchRepository.Outcome prove(String arguments, String report) throws Exception {
        Files.writeString(home.resolve("report"), report);
        return repository.run("JAVA_HOME=~ prove/run " + arguments);
    }
}
